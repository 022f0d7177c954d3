import { describe, expect, test } from "vitest";
import { type LogFindingKind, logKinds } from "../../../model/index.ts";
import { expectDetails, type RowFindings } from "../../testing/details.ts";
import { expectReadable } from "../../testing/readable.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { analyzeServerLogs } from "./check.ts";
import type { Explains } from "./complaints.ts";
import { stateOf } from "./incarnations.ts";
import { type Cause, causeOf } from "./lines/cause-table.ts";
import { readServerLines } from "./read-server-log.ts";
import { closedAt, diskFull, hole, read, thrown } from "./testing/entries.ts";

const nullAt = (frame: string): string => thrown("lang.NullPointerException", frame);
const failedLookUp = (caller: string): string =>
  thrown("lang.RuntimeException: Failed to fetch acls for 4") +
  ["A.a", "B.b", "C.c", "D.d", caller]
    .map((frame) => `\n\tat org.apache.zookeeper.${frame}(X.java:1)`)
    .join("");
const differs = (zxid: number): string => `Digests are not matching. Value:${zxid}`;
const snap = "Getting a snapshot from leader 0x10";
const diff = "Getting a diff from the leader 0x10";
const trunc = "Truncating log to get in sync with the leader 0x10";
const refuses = (own: string, seen = "20"): string =>
  `Refusing session request as it has seen zxid 0x${seen} our last zxid is 0x${own}`;
const cannotTruncate = "!Not able to truncate the log 0x10";
/** An entry of the server's main thread. */
const ofPeer = (entry: string): string => entry.replace(/$/m, " [QuorumPeer[myid=1]]");
const exits = "!Exiting JVM with code 13";
const commits = "Configuring CommitProcessor with 2 worker threads";
const termEnds = "shutdown of request processor complete";
const skipsTo = (counter: number): string =>
  `!Committed proposal cached out of order: 0x40000000${counter} is not the next proposal of 0x400000001`;
const attemptsWith = (...counters: readonly number[]): readonly string[] =>
  counters.flatMap((counter) => ["New election. My id = 1", skipsTo(counter), skipsTo(counter)]);
const race = [commits, termEnds, skipsTo(3)];
const idle = (count: number): readonly string[] => Array.from({ length: count }, () => "x");

/** The findings, each with its severity unless it is an anomaly, and the entries. */
type Row = readonly [findings: string, ...entries: readonly string[]];

const unknown = "unknown-error undecided";
const jvmError = "jvm-error undecided";
const mismatch = "digest-mismatch undecided";

/**
 * For each rule: first the smallest log that breaks it, then a neighbour that passes, then its other edges.
 */
const rules: { readonly [kind in LogFindingKind]: readonly [Row, Row, ...Row[]] } = {
  "repeated-error": [
    ["repeated-error undecided", ...Array<string>(31).fill(closedAt("X.run"))],
    ["", ...Array<string>(30).fill(closedAt("X.run"))],
  ],
  "unread-layout": [
    ["unread-layout undecided", "[main] New election. My id = 1, zxid=0x5"],
    ["", "New election. My id = 1, proposed zxid=0x5"],
    ["unread-layout undecided", "Snapshotting: 0x{} to {}"],
    ["", "path /Snapshotting: 0x{}"],
  ],
  "unknown-error": [
    [unknown, "!It Failed"],
    ["", "It Failed"],
    [unknown, "!Failed to connect"],
    ["", "!Exception handling connection, addr: /10.0.0.2:4711, closing server connection"],
    ["", `!${closedAt("X.run")}`],
    [unknown, "!at 0xa1b of 7", "!at 0xffc2 of 123"],
    [`${unknown}, ${unknown}`, "!one", "!two"],
    [unknown, "# A fatal error has been detected by the Java Runtime Environment:"],
    [unknown, closedAt("X.run"), exits],
    ["", diskFull, exits],
    [unknown, "!one", ...idle(59), exits],
    [`${unknown}, ${unknown}`, "!one", ...idle(60), exits],
  ],
  "jvm-error": [
    [jvmError, thrown("lang.OutOfMemoryError: Java heap space")],
    ["", "path /java.lang.OutOfMemoryError"],
    [unknown, "Unable to load jetty, not starting JettyAdminServer\njava.lang.NoClassDefFoundError"],
    [jvmError, "Terminating due to java.lang.OutOfMemoryError"],
    [jvmError, "# java.lang.OutOfMemoryError: Metaspace"],
    [jvmError, `${closedAt("X.run")}\nCaused by: java.lang.NoSuchMethodError: x`],
    [jvmError, thrown("io.IOError: java.io.IOException: No space left on device"), exits],
  ],
  "user-pattern": [
    ["user-pattern violation", "forbidden 1", "forbidden 2", exits],
    ["", "allowed"],
    ["user-pattern violation, user-pattern violation", "forbidden one", "forbidden two"],
    ["user-pattern violation, user-pattern undecided", "!odd one", "odd two", "forbidden"],
  ],
  "digest-mismatch": [
    [mismatch, differs(16)],
    ["", snap, ...idle(9), differs(16)],
    ["", snap, ...idle(4), differs(1016)],
    [mismatch, snap, differs(1017)],
    [mismatch, snap, ...idle(5), differs(17)],
    ["", snap, "First digest mismatch on txn: -12,-34,16,"],
    [mismatch, "First digest mismatch on txn: 12,34,16,"],
    [mismatch, diskFull, differs(16)],
  ],
  // Only a server that has reported another digest can show it.
  "commit-failed": [
    [`${mismatch}, commit-failed undecided`, differs(1), nullAt("SetDataResponse.serialize")],
    ["", closedAt("SetDataResponse.serialize")],
    [`${mismatch}, ${unknown}`, differs(1), nullAt("X.run")],
  ],
  "zxid-order-warning": [
    ["zxid-order-warning undecided", "Current zxid 11 is <= 12 for x"],
    ["", diskFull, "!Current zxid 11 is <= 12 for x"],
    ["zxid-order-warning undecided", "12(higestZxid) > 11(next log)"],
    ["zxid-order-warning undecided", "12(highestZxid) > 11(next log)"],
  ],
  "snapshot-survives-truncation": [
    [
      "snapshot-survives-truncation",
      trunc,
      "Reading snapshot /d/snapshot.11",
      trunc,
      "Reading snapshot /d/snapshot.11",
    ],
    ["", trunc, "Reading snapshot /d/snapshot.10", "Reading snapshot /d/snapshot.11"],
  ],
  "serves-too-early": [
    ["serves-too-early warning", diff, refuses("f")],
    ["", diff, refuses("10")],
    ["", diff, "LOOKING", refuses("f")],
  ],
  "log-thread-outlives-term": [
    ["log-thread-outlives-term", nullAt("SendAckRequestProcessor.flush")],
    ["", closedAt("SendAckRequestProcessor.flush")],
  ],
  "commit-without-proposal": [
    ["commit-without-proposal", nullAt("Learner.syncWithLeader")],
    ["", closedAt("Learner.syncWithLeader")],
  ],
  "commit-skips-proposal": [
    ["commit-skips-proposal", "Committing zxid 0x200000001 but next pending txn 0x100000008"],
    ["", "Committing global session 0x1"],
  ],
  "unexpected-ack": [
    ["unexpected-ack", "NEWLEADER ACK from sid: 2 is from a different epoch"],
    ["", "NEWLEADER ACK from sid: 2"],
  ],
  "acl-missing": [
    ["acl-missing", "ACL not available for long 3", "LOOKING", "Failed to fetch acls for 4"],
    ["", "ACL 3"],
  ],
  "unreadable-check": [
    ["unreadable-check", "Unsupported Txn with type=13"],
    ["", "Txn with type=13"],
  ],
  "known-exception": [
    ["known-exception undecided", nullAt("server.ZooKeeperServer.removeCnxn")],
    ["", nullAt("server.ServerCnxnFactory.registerConnection")],
  ],
  "monitor-without-server": [
    [
      "monitor-without-server",
      `${nullAt("Commands$MonitorCommand.runGet")}\n\tat org.apache.zookeeper.Commands.runCommand(X.java:1)`,
    ],
    ["", "MonitorCommand"],
  ],
  "refuses-missing-acl": [
    ["refuses-missing-acl", failedLookUp("ZKDatabase.loadDataBase")],
    ["acl-missing", failedLookUp("FinalRequestProcessor.processRequest")],
  ],
  "refuses-zeroed-log": [
    ["refuses-zeroed-log", "Transaction log: log.1 has invalid magic number 0 != 1514884167"],
    ["", "Transaction log: log.1 has invalid magic number 7 != 1514884167"],
  ],
  "refuses-hole": [
    ["refuses-hole", hole, exits, hole],
    ["", "Committed proposal"],
    ["refuses-hole, refuses-hole", hole, "New election. My id = 1", hole],
    ["refuses-hole", hole, "LOOKING", hole],
    ["refuses-hole, refuses-hole", ...attemptsWith(5, 5, 5, 5)],
    ["refuses-hole, refuses-hole, refuses-hole", ...attemptsWith(5, 6, 7)],
  ],
  "replay-overtakes-commit": [
    ["replay-overtakes-commit", ...race],
    ["", commits, termEnds],
    ["replay-overtakes-commit", ...race, termEnds, skipsTo(4)],
    ["replay-overtakes-commit, refuses-hole", ...race, "Reading configuration from: zoo.cfg", skipsTo(3)],
    ["refuses-hole", commits, termEnds, skipsTo(4)],
    ["refuses-hole", commits, skipsTo(3)],
    ["refuses-hole", termEnds, skipsTo(3)],
    ["refuses-hole", commits, termEnds, "CommitProcessor exited loop!", skipsTo(3)],
    ["refuses-hole", commits, termEnds, "New election. My id = 1", skipsTo(3)],
    ["refuses-hole", diskFull, ...race],
  ],
  "request-too-long": [
    [
      "request-too-long undecided",
      "Close of session 0x1000043918b0001\njava.io.IOException: Len error 1500051",
    ],
    ["", "Close of session 0x0\njava.io.IOException: Len error 1195725856"],
  ],
  "cannot-truncate": [
    ["cannot-truncate undecided", trunc, cannotTruncate, exits],
    ["", trunc],
    ["", trunc, ofPeer(diskFull), ofPeer(cannotTruncate), exits],
    ["cannot-truncate undecided", ofPeer(diskFull), ofPeer(trunc), ofPeer(cannotTruncate), exits],
    ["cannot-truncate undecided", ofPeer(trunc), diskFull, ofPeer(cannotTruncate), exits],
  ],
  "refuses-empty-log": [
    [
      "refuses-empty-log",
      `${thrown("lang.RuntimeException: Unable to run quorum server")}\nCaused by: java.io.EOFException`,
    ],
    ["", thrown("io.EOFException")],
  ],
  "refuses-without-snapshot": [
    ["refuses-without-snapshot", thrown("io.IOException: No snapshot found, but there are log entries")],
    // The warning of a server that starts, thanks to snapshot.trust.empty.
    ["", "No snapshot found, but there are log entries"],
  ],
  "refuses-accepted-epoch": [
    ["refuses-accepted-epoch", "The accepted epoch, 1 is less than the current epoch"],
    ["", "Leaders epoch, 1 is less than accepted epoch"],
  ],
  "refuses-current-epoch": [
    ["refuses-current-epoch", "The current epoch, 1, is older than the last zxid"],
    ["", "Set the current epoch to 1"],
  ],
};

/** The rows are logs of a run, except for the rules that count only outside of runs. */
async function verdictOn(rule: string, entries: readonly string[]): Promise<Verdict> {
  const log = await read(entries, rule === "request-too-long" ? {} : { isQuiet: () => true });
  return analyzeServerLogs([log], { hasOnlySignatures: rule === "known-exception" });
}

test("every kind of finding has its rows", () => {
  expect(Object.keys(rules).toSorted()).toEqual(Object.keys(logKinds).toSorted());
});

describe.each(Object.entries(rules))("%s", (rule, rows) => {
  test.for(rows)("row %$ finds '%s'", async ([expected, ...entries]) => {
    const verdict = await verdictOn(rule, entries);
    const { findings = [] } = verdict;
    expectReadable([verdict]);
    expect(verdict.evidence === undefined).toBe(findings.every(({ severity }) => severity === "warning"));
    expect(
      findings
        .map(({ kind, severity }) => (severity === "anomaly" ? kind : `${kind} ${severity}`))
        .join(", "),
    ).toBe(expected);
  });
});

test("the verdict begins with the earliest of the worst findings, and counts the rest", async () => {
  const logs = [
    await read(["!one   two ", diskFull, "x", hole, hole]),
    await read([diskFull, "x", hole], { server: "s2" }),
  ];
  expect(analyzeServerLogs(logs, { zeroMs: 1000, unread: 1 })).toMatchObject({
    verdict: "violated",
    findings: [{ blame: { all: ["s2"] }, timeNs: 2e9, events: [] }, { timeNs: 3e9 }, { timeNs: 0 }],
    coverage: { examined: 2, skipped: 1 },
    violation: { time: 2e9, events: [] },
    counts: { disk: 2, unexplained: 4 },
    evidence: [{ server: "s1", line: 1, text: "one two", count: 1 }, { line: 6, count: 2 }, { server: "s2" }],
  });
  expect(analyzeServerLogs(logs).violation).not.toHaveProperty("time");
  expect(analyzeServerLogs([await read(["!one"])])).not.toHaveProperty("violation");
});

test("a flood of unknown errors is bounded, and does not push out a symptom", async () => {
  const flood = idle(150).map((_, at) => `!${"y".repeat(at)} ${"z".repeat(400)}`);
  const { complaints } = await read([...flood, flood[0]!, hole]);
  expect(complaints[0]).toMatchObject({ count: 2, text: `${"z".repeat(300)}…` });
  expect(complaints.slice(100)).toMatchObject([
    { kind: "unknown-error", severity: "undecided", count: 50 },
    { kind: "refuses-hole" },
  ]);
});

/** True if the text counts only at the start of a line. Elsewhere it is the cause of some other error. */
test.each<readonly [Cause, string, boolean]>([
  ["disk", "Input/output error", false],
  ["disk", "Unable to create snap directory", false],
  ["disk", "Could not delete empty snapshot file: /data/version-2/snapshot.1a", true],
  [
    "purges",
    "java.io.FileNotFoundException: /data/snapshot.1a (gone) at Util.get, SnapStream.isValidSnapshot",
    true,
  ],
  ["damaged files", "java.io.EOFException: null at FileHeader.deserialize", true],
  ["damaged files", "Last transaction was partial", true],
  ["damaged files", "Read incorrect number of bytes from snapshot", true],
  ["corrupt files", "CRC check failed", false],
  ["reconfiguration", "My id 12 not in the peer list", false],
  ["reconfiguration", "/conf/zoo.cfg.tmp (Permission denied)", false],
  ["reconfiguration", "setLastSeenQuorumVerifier called with stale config", true],
  ["shutdown", "java.lang.Exception: shutdown Follower", true],
  ["shutdown", "java.lang.InterruptedException", true],
  ["shutdown", "java.util.concurrent.RejectedExecutionException", true],
  ["shutdown", "javax.management.InstanceNotFoundException", true],
  ["connections", "Unsuccessful handshake with session 0x0", true],
  ["connections", "org.eclipse.jetty.io.EofException", true],
  [
    "shutdown",
    "java.lang.RuntimeException: java.net.SocketException: Socket closed at ExecutionDataWriter.visitClassExecution",
    true,
  ],
  ["connections", "io.netty.DecoderException", true],
  ["connections", "java.io.InterruptedIOException", true],
  ["connections", "java.io.IOException: Broken pipe", true],
  ["connections", "org.apache.zookeeper.KeeperException", true],
  ["connections", "Unhandled scenario for peer sid: 12 fall back to use snapshot", true],
  ["elections", "LearnerHandler is too far behind (", true],
  ["elections", "java.io.IOException: Follower is ahead of the leader", true],
])("%s explain: %s", async (cause, text, isAnchored) => {
  expect([causeOf(text), causeOf(`a.Error; caused by ${text}`)]).toEqual([
    cause,
    isAnchored ? undefined : cause,
  ]);
  const entry = text.startsWith("Unable") ? thrown(`io.IOException: ${text}`) : `!${text}`;
  const needsFault = ["disk", "damaged files", "corrupt files", "reconfiguration"].includes(cause);
  expect((await read([entry], { explains: () => false })).complaints).toHaveLength(needsFault ? 1 : 0);
});

test("a refused write in the audit log is no error, but a failure to log it is", async () => {
  const refused = "!session=0x3a\tuser=client\tip=10.0.0.5\toperation=setData\tznode=/a\tresult=failure";
  expect((await read([refused], { explains: () => false })).complaints).toEqual([]);
  const failure = `!${thrown("lang.NullPointerException", "audit.AuditHelper.addAuditLog")}`;
  expect((await read([refused, failure], { explains: () => false })).complaints).toHaveLength(1);
});

test("a failed start in the audit log counts only if no error has come before it", async () => {
  const audit = "!user=zookeeper\toperation=serverStart\tresult=failure";
  const removed = "!My id 2 not in the peer list";
  expect((await read([removed, audit], { explains: () => true })).complaints).toEqual([]);
  expect((await read([audit], { explains: () => true })).complaints).toHaveLength(1);
});

// The exceptions are those of 3.9.6 and 3.4.14 on a log whose record has a wrong length.
describe("a start that fails on a record's length", () => {
  const badLength = "io.IOException: Unreasonable length = 1489899381";
  const cannotLoad = `!${thrown(badLength, "server.persistence.Util.readTxnBytes")}`;
  const cannotRun = (cause: string): string =>
    `!${thrown("lang.RuntimeException: Unable to run quorum server ", "QuorumPeer.loadDataBase")}\nCaused by: java.${cause}`;
  const complaintsAbout = async (entries: readonly string[], explains: Explains = () => true) =>
    (await read([...entries, exits], { explains })).complaints.map(({ kind }) => kind);

  test("is explained after an injected disk error", async () => {
    expect(await complaintsAbout([diskFull, cannotLoad, cannotRun(badLength)])).toEqual([]);
  });

  test.for<readonly [string, ...string[]]>([
    ["without a disk error", cannotLoad, cannotRun(badLength)],
    ["if the disk error comes later", cannotLoad, diskFull, cannotRun(badLength)],
    ["if it has another cause", diskFull, cannotLoad, cannotRun("io.IOException: Found x in currentEpoch")],
  ])("is reported %s", async ([, ...entries]) => {
    expect(await complaintsAbout(entries)).toEqual(["unknown-error"]);
  });

  test("is reported if no fault explains the damage", async () => {
    const entries = [diskFull, cannotLoad, cannotRun(badLength)];
    expect(await complaintsAbout(entries, (cause) => cause === "disk")).toHaveLength(2);
  });
});

test("a snapshot may be empty only while its server writes it", async () => {
  const begins = (zxid: string): string => `Snapshotting: 0x${zxid} to /data/snapshot.${zxid}.gz`;
  const isEmpty = "!Read incorrect number of bytes from snapshot.1a.gz";
  const complaintsAfter = async (...entries: readonly string[]) =>
    (await read([...entries, isEmpty], { explains: () => false })).complaints;
  expect(await complaintsAfter(begins("1a"))).toHaveLength(0);
  expect(await complaintsAfter(begins("1b"))).toHaveLength(1);
  expect(await complaintsAfter(begins("1a"), "Snapshot taken in 5 ms")).toHaveLength(1);
});

const joined = "Learner received UPTODATE";
const cannotJoin = "Exception when observing the leader\na.Error";
const starts = "Starting quorum peer";

test("a log shows the myid and jute.maxbuffer", async () => {
  expect(await read(["My id =  12", "jute.maxbuffer is 4096"])).toMatchObject({
    id: 12,
    settings: { maxBufferBytes: 4096 },
  });
  expect(await read(["[myid:12]"])).toMatchObject({ id: 12 });
});

test.for<readonly [string, object, ...string[]]>([
  ["unknown", { lastMs: 2000, terms: [{ snapshotZxid: 26 }] }, "Snapshotting: 0x1a", "at 0x5"],
  ["unknown, starts", { loaded: 5 }, "Snapshotting: 0x1a", starts, "proposed zxid=0x5"],
  [
    "serves",
    { terms: [{ refusal: { seen: 32, own: 2 } }] },
    refuses("1"),
    refuses("2"),
    refuses("3", "1f"),
    "x as it has seen zxid 0x99",
  ],
  ["starts", {}, "Reading configuration from", starts, "currentEpoch not found"],
  ["serves, starts", {}, joined, "currentEpoch not found"],
  ["serves, starts", {}, "Starting server", "Using checkIntervalMs=60000", "Reading configuration from"],
  ["starts", { terms: [{ role: "standalone" }] }, "Starting server", "Reading snapshot /d/snapshot.1"],
  ["serves", { terms: [{ role: "standalone" }] }, "Starting server", "Creating new log file: log.1"],
  ["starts", {}, starts, "Using checkIntervalMs=60000"],
  ["has failed", {}, starts, 'x\nException in thread "main" java.lang.IllegalStateException'],
  ["serves", {}, joined, 'x\nException in thread "other" java.lang.IllegalStateException'],
  ["has failed", {}, joined, "!Thread Thread[main,5,main] died"],
  ["has failed", {}, joined, "x\n/bin/start.sh: line 7:    41 Killed                  java -cp lib"],
  [
    "has failed",
    { end: { reason: "# java.lang.OutOfMemoryError" } },
    joined,
    'x\njava.io.EOFException\n#\n# java.lang.OutOfMemoryError\n#   Executing /bin/sh -c "kill -9 41"...',
  ],
  ["serves", {}, joined, 'x\n#   Executing /bin/sh -c "notify 41"...'],
  [
    "serves",
    { terms: [{ role: "observer", service: { timeMs: 2000 } }] },
    "OBSERVING",
    "Established session",
    "LEADING soon",
    joined,
  ],
  ["serves", { terms: [{ role: "follower", epoch: 2 }] }, "FOLLOWING", "Got zxid 0x200000001 expected"],
  [
    "serves",
    { terms: [{ role: "follower" }, { role: "leader" }] },
    "FOLLOWING",
    joined,
    "LEADING",
    "Have quorum of supporters",
  ],
  ["serves", {}, "Configuring CommitProcessor with 16 worker"],
  ["joins", { terms: [{ failure: "a.Error", failedJoins: 2 }, {}] }, cannotJoin, cannotJoin, "LOOKING"],
  ["serves", { terms: [{ failedJoins: 1 }] }, cannotJoin, joined, cannotJoin],
  ["joins", {}, "exiting abnormally", "LOOKING"],
  [
    "has failed",
    { end: { reason: "a.Error" } },
    "Severe unrecoverable error\na.Error",
    "exiting abnormally",
    exits,
    "Exiting normally",
  ],
  ["has failed", { end: { reason: exits.slice(1) } }, exits],
  ["has failed", {}, joined, "zookeeper.service: Main process exited, code=killed, status=9/KILL"],
  ["has stopped", {}, joined, "zookeeper.service: Main process exited, code=exited, status=143/n/a"],
  ["has stopped", {}, "Exiting JVM with code 0", "QuorumPeer main thread exited"],
])("a log's incarnations end in: %s, and the last has %j", async ([states, last, ...entries]) => {
  const { incarnations = [] } = await read(entries);
  expect(incarnations.map(stateOf).join(", ")).toBe(states);
  expect(incarnations.at(-1)).toMatchObject(last);
});

// A client chooses its paths, and a server quotes them.
test("a line that only quotes a message shows nothing", async () => {
  const messages = [
    "LOOKING",
    "FOLLOWING",
    "OBSERVING",
    "Starting quorum peer",
    "Exiting normally",
    "Exiting JVM with code 1",
    "Have quorum of supporters, sids: 1; starting up",
    "Peer state changed: leading - broadcast",
    "Established session",
    "Got zxid 0x1 expected",
    "Configuring CommitProcessor with 2 worker",
    "Exception when following the leader",
    "Unable to load database on disk",
    "Severe unrecoverable error",
    "Terminating due to java.lang.Error",
    "# A fatal error has been detected by the Java Runtime Environment",
    "First digest mismatch on txn",
    "Current zxid 1 is <= 2 for",
    "2(highestZxid) > 1(next log)",
    "Snapshotting: 0x1",
    "Server environment:zookeeper.version=3.4.5",
    "Using a.WatchManagerOptimized as watch manager",
    diff,
    snap,
    trunc,
    joined,
  ];
  const nothing = {
    releases: [],
    events: [],
    complaints: [],
    triggers: [],
    incarnations: [{ terms: [] }],
  };
  expect(
    await read([...messages.map((each) => `path /${each}`), "LOOKING x", "FOLLOWING x", "OBSERVING x"]),
  ).toMatchObject(nothing);
});

test("events have their epochs and zxids, and the last release comes last", async () => {
  const ran = ["3.10.12", "3.9.6", "3.10.12"].map(
    (release) => `Server environment:zookeeper.version=${release}`,
  );
  const leads = "Have quorum of supporters, sids: [1]; starting up with zxid: 0x1a00000000";
  const { events, releases } = await read([
    ...ran,
    snap,
    "New election. My id =  12, proposed zxid=0x1f",
    trunc,
    "OBSERVING",
    leads,
  ]);
  expect(releases).toEqual(["3.9.6", "3.10.12"]);
  expect(events).toEqual([
    { kind: "SNAP", timeMs: 4000, zxids: { after: 0, to: 16 } },
    { kind: "TRUNC", timeMs: 6000, zxids: { after: 31, to: 16 } },
    { kind: "observes", timeMs: 7000 },
    { kind: "leads", timeMs: 8000, epoch: 26 },
  ]);
});

test("so do the notes of an embedded server", async () => {
  const notes = [
    "10.000000 leads in epoch 12",
    "11.000000 follows s12 in epoch 13, synchronized by TRUNC",
    "12.000000 s2 starts, observes, leads in epoch 1",
  ];
  expect(await readServerLines(notes, { server: "s1", kind: "embedded" })).toMatchObject({
    releases: [],
    complaints: [],
    events: [{ kind: "leads", timeMs: 10_000, epoch: 12 }, { kind: "follows", epoch: 13 }, { kind: "TRUNC" }],
  });
});

const syncs = (zxid: string): string =>
  `Synchronizing with Learner sid: 12 maxCommittedLog=0x20 peerLastZxid=0x${zxid}`;
const fromFiles = "Use txnlog and committedLog for peer sid: 12";
const failedAppend = thrown("io.IOException: No space left on device", "FileTxnLog.append");
const cutOff = closedAt("Learner.syncWithLeader");

test.for<readonly [string, ...string[]]>([
  ["", starts, "LOOKING"],
  ["disk-error", failedAppend, "Delete empty tail log file: log.1"],
  [
    "disk-error disk-error-in-new-log open-log-deleted",
    "Creating new log file: log.1",
    failedAppend,
    "Delete empty tail log file: log.1",
  ],
  ["new-log-deleted", "Creating new log file: log.1", "Delete empty tail log file: log.1"],
  ["", "Creating new log file: log.1", "Delete empty tail log file: log.2"],
  ["", "Creating new log file: log.1", starts, "LOOKING", "Delete empty tail log file: log.1"],
  ["disk-error disk-error-in-new-log", "Creating new log file: log.1", failedAppend],
  ["", starts, "Have quorum of supporters, sids: []; starting up"],
  [
    "restart crash-before-epoch crash-after-diff",
    diff,
    starts,
    "Have quorum of supporters, sids: []; starting up",
  ],
  ["restart crash-before-epoch", trunc, starts],
  ["restart", trunc, "Peer state changed: following - broadcast", starts],
  ["sync-interrupted", trunc, cutOff],
  [
    "diff-interrupted sync-interrupted",
    diff,
    `path /${joined}`,
    "path /Peer state changed: following - broadcast",
    cutOff,
  ],
  ["", diff, closedAt("X.run")],
  ["snap diff-across-snapshot", snap, syncs("f"), fromFiles],
  ["snap", snap, syncs("10"), fromFiles],
  ["snap", snap, `path /${syncs("f")}`, fromFiles],
  ["snap", snap, syncs("f"), `path /${fromFiles}`],
  ["snap", snap, syncs("f"), fromFiles, "x", "Detected gap between end of txnlog"],
  ["snap diff-across-snapshot", snap, syncs("f"), fromFiles, "path /Detected gap between"],
  ["", `path /${snap}`, syncs("f"), fromFiles],
])("a log has the triggers '%s'", async ([kinds, ...entries]) => {
  expect((await read(entries)).triggers?.map(({ kind }) => kind).join(" ")).toBe(kinds);
});

test("the findings of all rows have their details", async () => {
  const rows = Object.entries(rules).flatMap(([rule, ofRule]) =>
    ofRule.map(async ([expected, ...entries]): Promise<RowFindings> => [
      expected,
      (await verdictOn(rule, entries)).findings!,
    ]),
  );
  await expectDetails("rules", await Promise.all(rows));
});
