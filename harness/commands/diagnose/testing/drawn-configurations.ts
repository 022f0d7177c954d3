import { type Random, compareReleases } from "../../../../model/index.ts";

/*
 * Configurations of the server 1: a sound one, with options and unusual spellings, and perhaps with a mistake.
 * Nothing here says whether a release accepts the result. Only a real start does.
 */

/** The contents by name. The data belong into the folder "data" beside them. */
export type DrawnFiles = Readonly<Record<string, string>>;

const net = "127.83.0";
export const hostsFile: string = `127.0.0.1 localhost\n${[1, 2, 3, 4].map((id) => `${net}.${id} zk${id}\n`).join("")}`;

/** Below the ports that the system hands out. They depend on the process, so that two tests can run at once. */
const firstPort = 20_000 + (process.pid % 1000) * 10;
const [client, secure, quorum, election, spare] = [0, 1, 2, 3, 4].map((offset) => firstPort + offset);

const dynamicName = "zoo.cfg.dynamic.100000000";
const netty = "org.apache.zookeeper.server.NettyServerCnxnFactory";

interface Draft {
  settings: string[];
  members: string[];
  isDynamic: boolean;
  scripts: Record<string, string>;
  /** Changes of the whole text of a file. */
  savings: ((text: string) => string)[];
}

/** It says what it has changed. */
type Edit = (draft: Draft, random: Random) => string;

/** Adds one of these texts. A later line replaces an earlier one with its name. */
const adding =
  (part: "settings" | "members", ...texts: readonly string[]): Edit =>
  (draft, random) => {
    const text = random.pick(texts);
    draft[part].push(...text.split("\n"));
    return text;
  };

/** Changes one line in one of these ways. */
const changing =
  (part: "settings" | "members", ...changes: readonly ((line: string) => string)[]): Edit =>
  (draft, random) => {
    const lines = draft[part];
    const line = random.pick([...lines, ...(lines.length === 0 ? [""] : [])]);
    const changed = random.pick(changes)(line);
    draft[part] = lines.map((each) => (each === line ? changed : each));
    return `${line} -> ${changed}`;
  };

const saving =
  (how: string, change: (text: string) => string): Edit =>
  (draft) => (draft.savings.push(change), how);

/** Sets one of these flags, in one of the ways of a shell. In some ways, the server does not get it. */
const flagging =
  (...flags: readonly string[]): Edit =>
  (draft, random) => {
    const flag = random.pick(flags);
    const [first, second] = random.pick([
      [`SERVER_JVMFLAGS="${flag}"`, ""],
      ["", `export JVMFLAGS='-Xmx256m ${flag}' # tuned`],
      [`MORE="${flag}"`, 'SERVER_JVMFLAGS="$SERVER_JVMFLAGS ${MORE}"'],
      [`export SERVER_JVMFLAGS="-Xms64m \\\n  ${flag}"`, 'SERVER_JVMFLAGS+=" -Dother=1"'],
      [`JVMFLAGS="\${EXTRA:-${flag}} -Dhost=$(echo zk1)"; export JVMFLAGS`, ""],
      ["", `export JAVA_TOOL_OPTIONS="${flag}"`],
      [`SERVER_JVMFLAGS="${flag}"`, 'SERVER_JVMFLAGS="-Xmx256m"'],
      [`# SERVER_JVMFLAGS="${flag}"`, `CLIENT_JVMFLAGS="${flag}"`],
    ] as const);
    for (const [name, line] of [
      ["zookeeper-env.sh", first],
      ["java.env", second],
    ] as const)
      if (line !== "") draft.scripts[name] = `${draft.scripts[name] ?? ""}${line}\n`;
    return `${first} / ${second}`;
  };

const scripting =
  (...texts: readonly string[]): Edit =>
  (draft, random) =>
    (draft.scripts["java.env"] = random.pick(texts));

const withValue = (change: (value: string) => string) => (line: string) =>
  line.replace(/(?<==).*/, (value) => change(value));

const options: readonly Edit[] = [
  adding(
    "settings",
    ...["maxClientCnxns=0", "autopurge.snapRetainCount=1\nautopurge.purgeInterval=0", "electionAlg=3"],
    ...["minSessionTimeout=4000\nmaxSessionTimeout=4000", "maxSessionTimeout=+60000", "peerType=OBSERVER"],
    ...["syncEnabled=FALSE", "reconfigEnabled=True", "cnxTimeout=0500", "quorum.auth.enableSasl=false"],
    ...["snapCount=many", "preAllocSize=64M", "snapshot.compression.method=zip", "forceSync=no # risky"],
    ...["! a remark", "maxClientCnxn=ten", "4lw.commands.whitelist=srvr, mntr", "sslQuorum=true"],
    ...[`serverCnxnFactory=${netty}`, "dataLogDir=data/", "metricsProvider.httpPort=none"],
    "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
    `secureClientPort=${secure}\nsecureClientPortAddress=${net}.1\nserverCnxnFactory=${netty}`,
  ),
  changing(
    "settings",
    (line) => line.replace("=", " = "),
    (line) => line.replace("=", ": "),
    (line) => line.replace("=", "\t"),
    (line) => line.replace("=", "=\\\n    "),
    (line) => `  ${line} \t`,
  ),
  changing(
    "members",
    (line) => line.replace(/:\d+$/, "$&:Participant"),
    (line) => line.replace(`${net}.`, "zk"),
    (line) => line.replace(/^(server\.[23]=)[^:]*/, "$1[::1]"),
    (line) => line.replace(".", ".0"),
    (line) => line.replace("=", " = "),
  ),
  adding(
    "members",
    `server.4=zk4:${quorum}:${election}:observer`,
    "group.1=1:2:3\nweight.1=2",
    "# zk4 is gone",
  ),
  saving("CRLF", (text) => text.replaceAll(/\r?\n/g, "\r\n")),
  saving("no last newline", (text) => text.trimEnd()),
  flagging("-Djute.maxbuffer=0x400000", "-Dzookeeper.cnxTimeout=4000", "-Dzookeeper.tickTime=fast"),
];

const mistakes: readonly Edit[] = [
  changing(
    "settings",
    (line) => `#${line}`,
    (line) => line.toLowerCase(),
    (line) => `${line} # as advised`,
    withValue((value) => `"${value}"`),
    withValue((value) => value.replace(/^\d+$/, "$&s")),
    withValue((value) => value.replace(/^\d+$/, "$&.0")),
    withValue((value) => value.replace(/^\d+$/, "$&0000000000")),
    withValue((value) => value.replace(/^\d+$/, "")),
    withValue((value) => value.replace(/^\d+$/, "0")),
    withValue((value) => value.replace(/^\d+$/, "${VALUE}")),
    withValue((value) => value.replace(/^\d+$/, "$&\u00A0")),
  ),
  changing(
    "members",
    (line) => line.replace(`:${election}`, ""),
    (line) => line.replace(`:${election}`, `:${quorum}`),
    (line) => line.replace(`:${election}`, ":88888"),
    (line) => line.replace(`:${election}`, `$&:${client}`),
    (line) => line.replace(`:${election}`, "$&:follower"),
    (line) => line.replace(`:${election}`, "$&:observer"),
    (line) => line.replace(`:${quorum}`, ";$&"),
    (line) => line.replace(/=[^:]*/, "=::1"),
    (line) => line.replace(/=[^:]*/, "=[::1"),
    (line) => line.replace(/=([^:]*)/, "=tcp://$1"),
    (line) => line.replace(".", ".zk"),
    (line) => line.replace(".", ""),
    (line) => `${line} `,
    (line) => `${line}:participant `,
    (line) => `${line} # rack 1`,
    (line) => `#${line}`,
  ),
  adding(
    "members",
    ...[
      `;${spare}`,
      `;${client}`,
      `;${net}.1:${client}`,
      `;127.0.0.1:${client}`,
      ";",
      `;;${secure}`,
      ";a:b:c",
    ].map((clients) => `server.1=${net}.1:${quorum}:${election}${clients}`),
    `server.1=${net}.1:${quorum}:${election}|127.0.0.1:${quorum}:${election}`,
    ...["version=100000000", "version=1.0", "maxClientCnxns=60", "weight.1=2", "groupId=kafka"],
    ...["group.1=1:2", "group.1=1:2:3:4", "group.1=1,2,3", "group.1=1:2\ngroup.2=2:3", "group.1=1:2:3 "],
    ...[
      "group.1=1:2:3\nweight.2=0.5",
      "group.1=1:2:3:4\nweight.4=0",
      `server.4=zk4:${quorum}:${election}:observer`,
    ],
  ),
  adding(
    "settings",
    ...["electionAlg=0", "peerType=follower", "standaloneEnabled=no", "standaloneEnabled=false"],
    ...[
      "reconfigEnabled=1",
      "syncEnabled=yes",
      "quorumListenOnAllIPs=on",
      "sslQuorum=",
      "jvm.pause.sleep.time.ms=1s",
    ],
    ...[
      "minSessionTimeout=4000",
      "minSessionTimeout=90000",
      "maxSessionTimeout=1000",
      "maxClientCnxns=unlimited",
    ],
    ...["autopurge.purgeInterval=24h", "autopurge.purgeInterval=0.5", "autopurge.snapRetainCount=three"],
    ...[
      "quorum.auth.serverRequireSasl=true",
      "quorum.auth.learnerRequireSasl=true",
      "quorum.auth.enableSasl=true",
    ],
    ...[
      `secureClientPort=${secure}`,
      `secureClientPortAddress=${net}.1`,
      `clientPortAddress=${net}.1:${client}`,
    ],
    ...["clientPort=99999", "observerMasterPort=none", "quorum.cnxn.threads.size=auto", "cnxTimeout=5s"],
    ...["serverCnxnFactory=NettyServerCnxnFactory", `serverCnxnFactory=${netty.replace("Cnxn", "Cnx")}`],
    ...["metricsProvider.className=org.apache.zookeeper.metrics.PrometheusMetricsProvider", "tickTime=-2000"],
    ...[
      "watchManagerName=WatchManagerOptimized",
      "intBufferStartingSizeBytes=16",
      "nio.numSelectorThreads=0",
    ],
    ...[String.raw`ssl.keyStore.location=C:\users\zk.jks`, `server.2=zk2:${quorum}:${election}`],
    ...["enforce.auth.enabled=true", "pathStats.sampleRate=10%", "dynamicConfigFile=zoo.cfg.dynamic"],
    `secureClientPort=${secure}\nserverCnxnFactory=${netty}\nssl.authProvider=mine`,
  ),
  flagging(
    ...[
      "-Dzookeeper.cnxTimeout=5s",
      "-Dzookeeper.serverCnxnFactory=netty",
      "-Dzookeeper.digest.enabled=false",
    ],
    ...[
      "-Dzookeeper.multiAddress.reachabilityCheckTimeoutMs=1s",
      "-Dzookeeper.intBufferStartingSizeBytes=010",
    ],
  ),
  scripting(
    ...[
      "ZK_SERVER_HEAP=2g\n",
      'JVMFLAGS="-Xmx1gb"\n',
      'JVMFLAGS="-Xms512m -Xmx256m"\n',
      'JVMFLAGS="-Xmx256m"\r\n',
    ],
    ...['JVMFLAGS="Dzookeeper.skipACL=yes"\n', 'JVMFLAGS = "-Xmx1gb"\n', "JVMFLAGS=-Xmx1gb -Xms64m\n"],
    ...["JVMFLAGS=-dzookeeper.skipACL=yes\n", "JVMFLAGS=-Xms1200m\n"],
    'if [ -d data ]; then\n  JVMFLAGS="-Dzookeeper.cnxTimeout=5s"\nfi\n',
  ),
  saving("a byte order mark", (text) => `\uFEFF${text}`),
];

/** How often each entry of `mistakes` is drawn. The first four have many more forms. */
const mistakeWeights = [4, 4, 4, 6, 1, 1, 1];

function soundDraft(random: Random, release: string): Draft {
  const isModern = compareReleases(release, "3.5.0") >= 0;
  const shape = random.pick(["ensemble", "ensemble", "standalone", isModern ? "dynamic" : "ensemble"]);
  const isDynamic = shape === "dynamic";
  const clientOf = (id: number): string => (isDynamic ? `:participant;${net}.${id}:${client}` : "");
  const memberOf = (id: number): string => `server.${id}=${net}.${id}:${quorum}:${election}${clientOf(id)}`;
  const settings = [
    ...["tickTime=2000", "initLimit=10", "syncLimit=5", "dataDir=data"],
    ...(isDynamic ? [] : [`clientPort=${client}`, `clientPortAddress=${net}.1`]),
  ];
  const first = random.below(settings.length);
  return {
    settings: [...settings.slice(first), ...settings.slice(0, first)],
    members: shape === "standalone" ? [] : [1, 2, 3].map(memberOf),
    isDynamic,
    scripts: {},
    savings: [],
  };
}

export function drawConfiguration(
  random: Random,
  release: string,
  hasMistake: boolean,
): { readonly files: DrawnFiles; readonly how: string } {
  const draft = soundDraft(random, release);
  const shape = draft.isDynamic ? "dynamic" : `${draft.members.length} members`;
  const weighted = mistakes.flatMap((edit, at) => Array.from({ length: mistakeWeights[at]! }, () => edit));
  const edits = [...(hasMistake ? [random.pick(weighted)] : []), random.pick(options), random.pick(options)];
  const how = [shape, ...edits.map((edit) => edit(draft, random))].join("; ");

  const { settings, members, isDynamic, scripts, savings } = draft;
  const textOf = (lines: readonly string[]): string =>
    savings.reduce((text, change) => change(text), `${lines.join("\n")}\n`);
  const rest = isDynamic ? [`dynamicConfigFile=${dynamicName}`] : members;
  const zooCfg = textOf([...settings, "admin.enableServer=false", ...rest]);
  return {
    files: { "zoo.cfg": zooCfg, ...(isDynamic && { [dynamicName]: textOf(members) }), ...scripts },
    how,
  };
}
