import { createHash } from "node:crypto";
import { parseZooCfg } from "../../../model/zoo-cfg.ts";
import { InputError } from "../../../model/errors.ts";
import type { EnsembleTimeouts } from "../../../model/index.ts";
import type { ServerBuild, ServerTiming } from "../../cluster-parts.ts";
import type { Grouping } from "./deployment.ts";
import { weightLines } from "./weights.ts";

/** The ports of every server, as in the official image. */
export const clientPort = 2181;
const learnerPort = 2888;
const electionPort = 3888;

/** Settings under their names in zoo.cfg. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

/**
 * Settings for tests. A deposed leader is noticed within `syncLimit` ticks (2 s) and replaced within about
 * 1.4 s. A leader remembers 5000 transactions instead of 500. So a server that was away for a few seconds
 * gets a DIFF, as it would with fewer writes, and not always a SNAP of a small tree. In every release, names
 * that zoo.cfg does not know become system properties with the prefix "zookeeper.".
 */
const forTests: Settings = {
  tickTime: 200,
  initLimit: 25,
  syncLimit: 10,
  minSessionTimeout: 400,
  maxSessionTimeout: 60_000,
  "admin.enableServer": false,
  commitLogCount: 5000,
  extendedTypesEnabled: true,
  enforceQuota: true,
  cnxTimeout: 1000,
  "fastleader.maxNotificationInterval": 1000,
};

/**
 * Servers that wait for a message that a fault holds must not give up on each other, so both limits are 30 s.
 *
 * A follower tries five times to reach its new leader, usually within half a second. On a busy machine the
 * leader may listen only after that, and would have no followers until `initLimit`. So the delay is longer.
 */
const forHeldMessages: Settings = {
  initLimit: 150,
  syncLimit: 150,
  leaderConnectDelayDuringRetryMs: 500,
};

/** Files are preallocated by only 64 KiB, so that a run's data can be kept. */
const forSmallFiles: Settings = { preAllocSize: 64 };

/** Without these, zabcheck cannot reach, ask or collect the servers. */
const requiredSettings: Settings = {
  dataDir: "/data",
  dataLogDir: "/datalog",
  clientPort,
  maxClientCnxns: 0,
  "4lw.commands.whitelist": "*",
};
/** Where the servers have the keys that zabcheck makes, if their deployment asks for them. */
export const ownStores = { keys: "/conf/zabcheck-keys.pem", trusted: "/conf/zabcheck-authority.pem" };
/** Our clients have no certificates that a user's trust store accepts. */
const forClientTls: Settings = { "ssl.clientAuth": "none" };
/** A user's certificates do not name the containers. */
const forQuorumTls: Settings = { "ssl.quorum.hostnameVerification": false };

/** The names of settings that describe the hosts of the user's own ensemble. They are dropped. */
const ofOtherHosts =
  /^(server\.\d+|group\.\d+|weight\.\d+|dynamicConfigFile|peerType|(secure)?[cC]lientPortAddress)$/;

/** The settings of an ensemble. */
export interface ResolvedSettings {
  readonly inForce: Settings;
  /** Where they differ from what the user asked for: "dataDir=/data instead of /var/lib/zookeeper". */
  readonly overridden: readonly string[];
}

/**
 * Combines a user's own zoo.cfg, or else our settings for tests, with single settings. Throws InputError for
 * a time that ZooKeeper would refuse. Each of these layers wins over those above it:
 *
 *     forSmallFiles   always
 *     defaults        our settings for tests, only without a `zooCfg`
 *     kept            `zooCfg` and then `single`, without `ofOtherHosts`
 *     forced          what zabcheck cannot work without
 */
export function ensembleSettings(
  zooCfg: Settings | undefined,
  single: Settings = {},
  { holdsMessages = false }: { readonly holdsMessages?: boolean } = {},
): ResolvedSettings {
  const requested = { ...zooCfg, ...single };
  validateTimes(requested);
  const forced = forcedSettings(requested);
  const testDefaults = holdsMessages ? { ...forTests, ...forHeldMessages } : forTests;
  const defaults = zooCfg === undefined ? testDefaults : {};
  const kept = Object.fromEntries(Object.entries(requested).filter(([name]) => !ofOtherHosts.test(name)));
  return {
    inForce: { ...forSmallFiles, ...defaults, ...kept, ...forced },
    overridden: describeOverrides(requested, forced),
  };
}

function forcedSettings(requested: Settings): Settings {
  const hasClientTls = "secureClientPort" in requested;
  const hasQuorumTls = String(requested["sslQuorum"]) === "true";
  const clientTls = hasClientTls && requested["ssl.trustStore.location"] !== ownStores.trusted;
  const quorumTls = hasQuorumTls && requested["ssl.quorum.keyStore.location"] !== ownStores.keys;
  return { ...requiredSettings, ...(clientTls && forClientTls), ...(quorumTls && forQuorumTls) };
}

/** A time is a positive Java int, or -1 for ZooKeeper's default. */
function validateTimes(settings: Settings): void {
  for (const name of ["tickTime", "initLimit", "syncLimit", "minSessionTimeout", "maxSessionTimeout"]) {
    if (name in settings && !/^(\+?[1-9]\d{0,8}|-1)$/.test(String(settings[name])))
      throw new InputError(`the setting ${name} is '${settings[name]}'`, "expected a whole number above 0");
  }
}

function describeOverrides(requested: Settings, forced: Settings): readonly string[] {
  return Object.entries(requested).flatMap(([name, value]) => {
    if (ofOtherHosts.test(name)) return [`without ${name}`];
    // If the user has set ssl.clientAuth, the general case below reports it.
    if (name === "secureClientPort" && "ssl.clientAuth" in forced && !("ssl.clientAuth" in requested))
      return ["ssl.clientAuth=none, because its clients have no certificates"];
    const isOverridden = name in forced && String(forced[name]) !== String(value);
    return isOverridden ? [`${name}=${forced[name]} instead of ${value}`] : [];
  });
}

/** Reads a setting that is a positive number. */
function numbersIn(settings: Settings): (name: string, defaultValue: number) => number {
  return (name, defaultValue) =>
    Number(settings[name]) > 0 ? Math.ceil(Number(settings[name])) : defaultValue;
}

/** How long servers can wait. A name in zoo.cfg replaces the system property that a flag has set. */
export function timeoutsOf(build: ServerBuild): Omit<EnsembleTimeouts, "servers" | "voters"> {
  const properties = build.jvmFlags.flatMap((flag) => {
    const [, name, value] = /^-Dzookeeper\.([^=]+)=(.*)$/.exec(flag) ?? [];
    return name === undefined ? [] : [[name, value!] as const];
  });
  const number = numbersIn({ ...Object.fromEntries(properties), ...build.settings });
  const tickMs = number("tickTime", 3000);
  return {
    initLimitMs: tickMs * Math.max(number("initLimit", 10), number("connectToLearnerMasterLimit", 0)),
    syncLimitMs: tickMs * number("syncLimit", 5),
    cnxTimeoutMs: number("cnxTimeout", 5000),
    maxNotificationIntervalMs: number("fastleader.maxNotificationInterval", 60_000),
    observerDelayMs: number("observer.reconnectDelayMs", 0) + number("observer.election.DelayMs", 200),
    flushDelayMs: number("flushDelay", 0),
  };
}

/** The times that follow from these settings. The defaults are those of QuorumPeerConfig. */
export function timingOf(settings: Settings): ServerTiming {
  const number = numbersIn(settings);
  const tickMs = number("tickTime", 3000);
  return {
    electionMs: tickMs * (number("initLimit", 10) + number("syncLimit", 5)),
    detectionMs: tickMs * number("syncLimit", 5),
    // A leader hears of sessions twice in a tick, so it cannot keep shorter ones alive.
    sessionMs: [
      Math.max(2 * tickMs, number("minSessionTimeout", 0)),
      number("maxSessionTimeout", 20 * tickMs),
    ],
  };
}

/** Reads a zoo.cfg. The values can be written into another one as they are. Throws InputError with `where`. */
export function parseSettings(text: string, where: string): Settings {
  const entries = [...parseZooCfg(text)].map(([name, value]) => {
    if (!/^[\w.-]+$/.test(name))
      throw new InputError(
        `${where}: ${JSON.stringify(name.slice(0, 60))} is not the name of a setting`,
        "is this a zoo.cfg?",
      );
    return [name, value.replaceAll("\\", "\\\\").replaceAll("\n", "\\n").replaceAll("\r", "\\r")] as const;
  });
  return Object.fromEntries(entries);
}

export type PeerType = "participant" | "observer";

/** A server in zoo.cfg. */
export interface Peer {
  readonly id: number;
  /** Its name or address on each network. */
  readonly hosts: readonly string[];
  readonly type: PeerType;
}

function withPorts(hosts: readonly string[]): string {
  return hosts.map((host) => `${host}:${learnerPort}:${electionPort}`).join("|");
}

/** The line of one server with its client port, as reconfig needs it (3.5 and later). */
export function memberLine({ id, hosts, type }: Peer): string {
  return `server.${id}=${withPorts(hosts)}:${type};0.0.0.0:${clientPort}`;
}

/** The lines that say who the members are, and which of them make a quorum. */
export function memberLines(peers: readonly Peer[], grouping: Grouping | undefined): readonly string[] {
  return [...peers.map(memberLine), ...weightLines(voterIds(peers), grouping)];
}

function voterIds(peers: readonly Peer[]): readonly number[] {
  return peers.filter(({ type }) => type === "participant").map(({ id }) => id);
}

function textOf(settings: Settings): readonly string[] {
  return Object.entries(settings).map(([name, value]) => `${name}=${value}`);
}

/**
 * The text of zoo.cfg. Observers need `peerType`. A single server is not an ensemble and gets no `server.`
 * lines.
 */
export function configurationOf(
  peers: readonly Peer[],
  settings: Settings,
  peerType: PeerType = "participant",
  grouping?: Grouping,
): string {
  const lines = [...textOf(settings)];
  if (peerType === "observer") lines.push("peerType=observer");
  if (peers.length > 1) {
    for (const { id, hosts, type } of peers) {
      const suffix = type === "observer" ? ":observer" : "";
      lines.push(`server.${id}=${withPorts(hosts)}${suffix}`);
    }
    lines.push(...weightLines(voterIds(peers), grouping));
  }
  return `${lines.join("\n")}\n`;
}

/** Only a superuser may change the members. The servers are on a private network. */
export const superuser = "super:zabcheck";

/** The file with the initial members, by path without a leading slash. */
export const membersFile = "data/members";

/**
 * The configuration files of an ensemble whose members can change, by path. The members are in a separate
 * file, which servers rewrite. It is on a volume, because it must outlive the container.
 */
export function dynamicConfigurationOf(
  peers: readonly Peer[],
  settings: Settings,
  peerType: PeerType = "participant",
  grouping?: Grouping,
): Record<string, string> {
  // The client port is left out here, because each line of the members file has it.
  const { clientPort: _, ...fixed } = settings;
  const lines = textOf({
    ...fixed,
    ...(peerType === "observer" ? { peerType } : {}),
    reconfigEnabled: true,
    standaloneEnabled: false,
    "DigestAuthenticationProvider.superDigest": `super:${createHash("sha1").update(superuser).digest("base64")}`,
    dynamicConfigFile: `/${membersFile}`,
  });
  const members = memberLines(peers, grouping);
  return { "conf/zoo.cfg": `${lines.join("\n")}\n`, [membersFile]: `${members.join("\n")}\n` };
}

/**
 * Options for the server's JVM. Here, several JVMs share few cores and run for minutes. With the serial
 * collector and only the first compiler, a quorum starts sooner and the workload gets more processor time.
 */
const jvmFlags: readonly string[] = [
  "-Xmx256m",
  "-XX:+UseSerialGC",
  "-XX:TieredStopAtLevel=1",
  "-Dznode.container.checkIntervalMs=1000",
];

/**
 * Our options for the JVM, then the given ones. Java refuses two collectors, and takes the last size of the
 * heap.
 */
export function jvmFlagsWith(given: readonly string[]): readonly string[] {
  const isCollector = (flag: string): boolean => /^-XX:\+Use\w+GC$/.test(flag);
  const ownFlags = given.some(isCollector) ? jvmFlags.filter((flag) => !isCollector(flag)) : jvmFlags;
  return [...ownFlags, ...given];
}
