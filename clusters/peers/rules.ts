import { readFileSync } from "node:fs";
import { includesChange } from "../../model/index.ts";
import { packagePath } from "../host-tools/package-path.ts";
import { formatRule } from "../builds/byteman.ts";

/** A method of Java's library with which a server changes its files. */
interface DiskStep {
  readonly className: string;
  readonly method: string;
  /** An expression for the file's path. */
  readonly path: string;
  /** What it throws for a disk error, if it can. */
  readonly error?: string;
  /** An expression for what is reported before the path, where the step changes what a power cut leaves. */
  readonly report?: string;
}

const ioError = "java.io.IOException";
const streamPath = { className: "java.io.FileOutputStream", path: "$0.path", error: ioError };
const syncedToEnd = '"@synced " + (new java.io.File(path)).length()';

// Up to Java 18, `FileDescriptor.sync` is native, and takes no rule. But a server asks for a descriptor only to sync it.
const diskSteps: readonly DiskStep[] = [
  {
    ...streamPath,
    method: "open",
    path: "$1",
    error: "java.io.FileNotFoundException",
    report: '"@synced 0"',
  },
  { ...streamPath, method: "write(byte[], int, int)" },
  { ...streamPath, method: "getFD", report: syncedToEnd },
  { ...streamPath, className: "java.io.FileInputStream", method: "getFD", report: syncedToEnd },
  {
    ...streamPath,
    className: "sun.nio.ch.FileChannelImpl",
    method: "force",
    report: '"@synced " + $0.position()',
  },
  {
    className: "java.io.RandomAccessFile",
    method: "open",
    path: "$1",
    error: "java.io.FileNotFoundException",
  },
  { className: "java.io.File", method: "delete", path: "$0.getPath()" },
  {
    className: "java.io.File",
    method: "renameTo",
    path: "$0.getPath()",
    report: '"@renamed " + $1.getName()',
  },
  {
    className: "java.nio.file.Files",
    method: "move",
    path: "$1.toString()",
    report: '"@renamed " + $2.getFileName()',
  },
];

/** Each step counts towards an armed fault. For a crash, the thread waits until its files are copied. */
function rulesOfStep({ className, method, path, error, report }: DiskStep): readonly string[] {
  const rule = (purpose: string, condition: string, actions: readonly string[]): string =>
    formatRule({
      name: `${purpose} at ${className}.${method}`,
      className,
      method,
      location: "AT ENTRY",
      bindings: [
        `path : String = ${path}`,
        'data : String = linked("data")',
        'pause : java.util.concurrent.Semaphore = linked("pause")',
      ],
      condition: `path != null && data != null && path.startsWith(data)${condition}`,
      actions,
    });
  const isDue = (fault: string, test: string): string =>
    ` && "${fault}".equals(linked("fault")) && incrementCounter("disk steps") ${test}`;
  const struck = 'traceln("@struck")';
  return [
    rule("a crash", isDue("crash", ">= 0"), [struck, "pause.acquireUninterruptibly()"]),
    ...(error === undefined
      ? []
      : [
          rule("an error", isDue("error", "== 0"), [struck, `throw new ${error}("No space left on device")`]),
        ]),
    ...(report === undefined
      ? []
      : [rule("a report", "", [`traceln(${report} + " " + (new java.io.File(path)).getName())`])]),
  ];
}

/** A power cut is simulated, so a real sync would only take time. */
const skippedSyncs = [
  ["sun.nio.ch.FileChannelImpl", "force"],
  ["sun.nio.ch.SimpleAsynchronousFileChannelImpl", "force"],
  ["java.io.FileDescriptor", "sync"],
].map(([className, method]) =>
  formatRule({
    name: `skip ${className}.${method}`,
    className: className!,
    method: method!,
    location: "AT ENTRY",
    condition: "true",
    actions: ["return"],
  }),
);

const quorumWaits = { getEpochToPropose: "epochs", waitForEpochAck: "promises", waitForNewLeaderAck: "acks" };

/** A thread that waits for a quorum says so. The leader's own is interrupted when its time is up. */
function rulesOfWait([method, what]: readonly [string, string]): readonly string[] {
  const place = { className: "org.apache.zookeeper.server.quorum.Leader", method };
  const isLeader = 'Thread.currentThread() == linked("peer")';
  const rules = [
    {
      location: "AT INVOKE wait",
      condition: isLeader,
      actions: ['link("waiting leader", Thread.currentThread())'],
    },
    {
      location: "AT INVOKE wait",
      condition: `${isLeader} && flagged("leader's time is up")`,
      actions: ["Thread.currentThread().interrupt()"],
    },
    { location: "AT INVOKE wait", condition: "true", actions: [`traceln("@waits ${what} " + $1)`] },
    { location: "AT EXIT", condition: isLeader, actions: ['unlink("waiting leader")'] },
    { location: "AT EXCEPTION EXIT", condition: isLeader, actions: ['unlink("waiting leader")'] },
  ];
  return rules.map((rule, number) =>
    formatRule({ name: `the wait for ${what} ${number}`, ...place, ...rule }),
  );
}

/** ZooKeeper refuses a commitLogCount below 500, and a snapshotSizeFactor above 1. Episodes are tiny, and need both. */
function ruleOfSetting(name: string, parse: string): string {
  return formatRule({
    name: `the episode's ${name}`,
    className: "org.apache.zookeeper.server.ZKDatabase",
    method: "<init>",
    location: "AT EXIT",
    bindings: [`value : String = linked("${name}")`],
    condition: "value != null",
    actions: [`$0.${name} = java.lang.${parse}(value)`],
  });
}

/** In both libraries. */
const errorLevel = 40_000;

/** The log takes a third of a search's time, so only errors are logged until the command `set log on`. */
const skippedLogLines = [
  ["ch.qos.logback.classic.Logger", "buildLoggingEventAndAppend", "$3"],
  ["org.apache.log4j.Category", "forcedLog", "$2"],
].map(([className, method, level]) =>
  formatRule({
    name: `skip ${className}.${method}`,
    className: className!,
    method: method!,
    location: "AT ENTRY",
    condition: `linked("log") == null && ${level}.toInt() < ${errorLevel}`,
    actions: ["return"],
  }),
);

/** The rules that let zabcheck drive a server of this release: in ZooKeeper's classes, and in those that it uses. */
export function drivingRules(release: string): string {
  return [
    readFileSync(packagePath("clusters/peers/server.btm"), "utf8"),
    ...Object.entries(quorumWaits).flatMap(rulesOfWait),
    ruleOfSetting("snapshotSizeFactor", "Double.parseDouble"),
    // Before, it is a constant.
    ...(includesChange(release, ["3.6.0"]) ? [ruleOfSetting("commitLogCount", "Integer.parseInt")] : []),
    // These run often. Compiled rules fail on classes that are not public, so the others stay interpreted.
    "COMPILE",
    ...diskSteps.flatMap(rulesOfStep),
    ...skippedSyncs,
    ...skippedLogLines,
    "NOCOMPILE",
  ].join("\n");
}

/**
 * Lets the peers at these ports tell the server's connections from a stranger's, and by the name of its folder from
 * those of an earlier start. Only our user can read the rules.
 */
export function tokenRule(token: string, peerPorts: readonly number[]): string {
  return formatRule({
    name: "a connection to a peer begins with the token",
    className: "java.net.Socket",
    method: "connect(java.net.SocketAddress, int)",
    location: "AT EXIT",
    bindings: ['start : java.lang.ThreadLocal = linked("start")'],
    condition: `$0.getInetAddress().isLoopbackAddress() && $0.getPort() >= ${Math.min(...peerPorts)} && $0.getPort() <= ${Math.max(...peerPorts)}`,
    actions: [
      `$0.getOutputStream().write(("${token}" + (new java.io.File("" + start.get())).getName() + ";").getBytes())`,
    ],
  });
}

/** The same rules, which act only after the command `set NAME on`. */
export function switchable(name: string, rules: string): string {
  return rules.replaceAll(/^IF (.*?)\nDO /gms, `IF linked("${name}") != null && ($1)\nDO `);
}
