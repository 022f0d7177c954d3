import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { attribute } from "../attribution/index.ts";
import { analyzeServerLogs } from "./check.ts";
import { readServerLog, type ServerLogOptions } from "./read-server-log.ts";
import type { Verdict } from "../../verdicts/verdict.ts";

let folder = "";
beforeAll(() => (folder = mkdtempSync(join(tmpdir(), "zabcheck-logs-"))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function verdictsOn(log: string, options: Partial<ServerLogOptions> = {}): Promise<readonly Verdict[]> {
  const path = join(folder, "server.log");
  writeFileSync(path, log);
  const read = await readServerLog(path, { server: "s3", explains: () => true, ...options });
  const logs = read === undefined ? [] : [read];
  return attribute([analyzeServerLogs(logs)], { logs });
}

/** The outcome, and then the known defects. */
async function outcomesOn(log: string, options: Partial<ServerLogOptions> = {}): Promise<readonly string[]> {
  const { name, verdict, issues = [] } = (await verdictsOn(log, options))[0]!;
  return [`${name} ${verdict}`, ...issues.map(({ issue }) => issue)];
}

async function kindsIn(log: string, options: Partial<ServerLogOptions> = {}): Promise<readonly string[]> {
  return (await verdictsOn(log, options))[0]!.findings!.map(({ kind }) => kind);
}

const started = (release: string): string =>
  `2026-12-18 03:51:20,000 [myid:3] - INFO  [main:o.a.z.Environment@98] - Server environment:zookeeper.version=${release}-6ad6d364c7c0bcf0de452d54ebefa3058098ab56, built on 2024-02-12 22:16 UTC\n`;

/** From s3 in a run of 3.8.4 under faults. */
const nullPointers = `2026-12-18 03:51:28,389 [myid:] - INFO  [QuorumPeer[myid=3](plain=0.0.0.0:2181)(secure=disabled):o.a.z.s.q.Learner@565] - Getting a diff from the leader 0x50000026f
2026-12-18 03:51:29,023 [myid:] - WARN  [QuorumPeer[myid=3](plain=0.0.0.0:2181)(secure=disabled):o.a.z.s.q.Follower@128] - Exception when following the leader
java.lang.NullPointerException: Cannot read field "hdr" because "pif" is null
	at org.apache.zookeeper.server.quorum.Learner.syncWithLeader(Learner.java:655)
	at org.apache.zookeeper.server.quorum.Follower.followLeader(Follower.java:108)
2026-12-18 03:51:29,224 [myid:] - ERROR [SyncThread:3:o.a.z.s.ZooKeeperCriticalThread@49] - Severe unrecoverable error, from thread : SyncThread:3
java.lang.NullPointerException: Cannot invoke "java.net.Socket.isClosed()" because "this.learner.sock" is null
	at org.apache.zookeeper.server.quorum.SendAckRequestProcessor.processRequest(SendAckRequestProcessor.java:50)
	at org.apache.zookeeper.server.SyncRequestProcessor.flush(SyncRequestProcessor.java:245)
`;

const consequences = `2026-12-18 03:51:34,219 [myid:3] - ERROR [main:o.a.z.s.p.FileTxnSnapLog@345] - 21474837107(highestZxid) > 17179870741(next log) for type 5
2026-12-18 03:51:34,225 [myid:3] - WARN  [main:o.a.z.s.RateLogger@87] - Message:Digests are not matching. Value is Zxid. Value:17179870741
2026-12-18 03:51:34,226 [myid:3] - ERROR [main:o.a.z.s.DataTree@1819] - First digest mismatch on txn: 216172959447711746,815,17179870741,1797565876300,5
, '/zabcheck/register-1,#322e323733,364
, expected digest is 2,21641783109
, actual digest is 17942630927, 
`;

/** From s1 in a run of 3.9.5 whose disk was full. */
const sessionInShutdown = `2026-12-23 13:47:12,166 [CommitProcessor:1] WARN org.apache.zookeeper.server.ZooKeeperServer - Failed to register with JMX
java.lang.NullPointerException: Cannot read field "jmxServerBean" because "this.zkServer" is null
	at org.apache.zookeeper.server.ServerCnxnFactory.registerConnection(ServerCnxnFactory.java:220)
	at org.apache.zookeeper.server.ZooKeeperServer.finishSessionInit(ZooKeeperServer.java:1142)
	at org.apache.zookeeper.server.FinalRequestProcessor.processRequest(FinalRequestProcessor.java:225)
`;

describe("defects that a server's log shows", () => {
  test("exceptions of ZOOKEEPER-4394 and 4712 are known defects, with their consequences", async () => {
    expect(await outcomesOn(started("3.8.4") + nullPointers + consequences)).toEqual([
      "server-logs known-defect",
      "ZOOKEEPER-4394",
      "ZOOKEEPER-4712",
    ]);
    const [first] = await verdictsOn(nullPointers);
    expect(first?.findings?.[0]).toMatchObject({
      kind: "commit-without-proposal",
      blame: { all: ["s3"] },
      timeNs: Date.UTC(2026, 11, 18, 3, 51, 29, 23) * 1e6,
    });
  });

  test("Java 8 does not say what was null", async () => {
    const log = nullPointers.replaceAll(/NullPointerException: .*/g, "NullPointerException");
    expect(await outcomesOn(log)).toEqual(["server-logs known-defect", "ZOOKEEPER-4394", "ZOOKEEPER-4712"]);
  });

  test("a release that has the fix has a regression", async () => {
    const [only, ...more] = await verdictsOn(started("3.9.5") + nullPointers);
    expect(more).toEqual([]);
    expect(only).toMatchObject({ name: "server-logs", verdict: "violated" });
    expect(only?.resembles).toMatchObject([{ issue: "ZOOKEEPER-4394" }, { issue: "ZOOKEEPER-4712" }]);
  });

  test("consequences alone are undecided", async () => {
    expect(await outcomesOn(started("3.8.4") + consequences)).toEqual(["server-logs unknown"]);
  });

  test("a follower of 3.8 that logs its synchronization twice, as it lost its leader in the middle, shows ZOOKEEPER-4394", async () => {
    const log = `2026-12-18 08:22:37,273 [x] INFO Learner - Getting a diff from the leader 0x1000001a7
java.io.EOFException
	at org.apache.zookeeper.server.quorum.Learner.syncWithLeader(Learner.java:1)
2026-12-18 08:22:47,369 [x] INFO QuorumPeer - LOOKING
2026-12-18 08:22:48,940 [x] WARN FileTxnLog - Current zxid 4294967714 is <= 4294967719 for delete
`;
    expect(await outcomesOn(started("3.8.6") + log)).toEqual(["server-logs known-defect", "ZOOKEEPER-4394"]);
    expect(await outcomesOn(started("3.9.5") + log)).toEqual(["server-logs unknown"]);
  });

  test.each([
    [
      "refuses-hole",
      "Committed proposal cached out of order: 0x1000005c3 is not the next proposal of 0x1000005c1",
    ],
    [
      "refuses-without-snapshot",
      "java.io.IOException: No snapshot found, but there are log entries. Something is broken!",
    ],
    [
      "refuses-current-epoch",
      "java.io.IOException: The current epoch, 1, is older than the last zxid, 8589934807",
    ],
    [
      "refuses-accepted-epoch",
      "java.io.IOException: The accepted epoch, 1 is less than the current epoch, 2",
    ],
    [
      "unexpected-ack",
      "NEWLEADER ACK from sid: 2 is from a different epoch - current 0x700000000 received 0x600000031",
    ],
  ])("%s is recognised by: %s", async (kind, text) => {
    const isException = text.startsWith("java.");
    const line = `2026-12-18 03:51:29,023 [main] ERROR org.apache.zookeeper.server.X - ${isException ? `Unexpected exception, exiting abnormally\n${text}` : text}`;
    const exit =
      "2026-12-18 03:51:29,024 [main] ERROR org.apache.zookeeper.util.ServiceUtils - Exiting JVM with code 1";
    expect(await kindsIn(`${line}\n${exit}\n`)).toEqual([kind]);
  });

  test.each([
    ["01,200", "[5 times] Message: Digests are not matching. Value is Zxid. Last value:4294967317", "holds"],
    ["01,200", "Message:Digests are not matching. Value is Zxid. Value:4294967330", "holds"],
    ["31,200", "Message:Digests are not matching. Value is Zxid. Value:4294967330", "unknown"],
    ["01,200", "Message:Digests are not matching. Value is Zxid. Value:8589934593", "unknown"],
  ])("after a snapshot at second 1, at second %s: %s is %s", async (second, message, verdict) => {
    const log = `2026-01-01 10:00:01,000 [x] INFO Learner - Getting a snapshot from leader 0x100000020\n2026-01-01 10:00:${second} [x] WARN DataTree - ${message}\n`;
    expect(await outcomesOn(log)).toEqual([`server-logs ${verdict}`]);
  });

  // From an observer of 3.9.6 whose leader began to serve while it sent the snapshot.
  test.each([
    ["synchronization - snap", "holds"],
    ["broadcast", "unknown"],
  ])("in the phase %s, another digest at the start of an epoch is %s", async (phase, verdict) => {
    const log = [
      "INFO Learner - Getting a snapshot from leader 0x30000033a",
      `INFO QuorumPeer - Peer state changed: observing - ${phase}`,
      "WARN DataTree - Message:Digests are not matching. Value is Zxid. Value:17179869185",
    ].map((line) => `2026-12-29 05:03:39,900 [x] ${line}\n`);
    expect(await outcomesOn(log.join(""))).toEqual([`server-logs ${verdict}`]);
  });

  // From a server of 3.9.6 that took the snapshot while it applied a multi.
  test.each([
    [0x1_0000_01ea, "holds"],
    [0x1_0000_01eb, "unknown"],
    [0x1_0000_01e9, "unknown"],
  ])("after a start from a fuzzy snapshot, another digest at %i is %s", async (zxid, verdict) => {
    const log = [
      "INFO DataTree - The digest in the snapshot has digest version of 2, with zxid as 0x1000001ea, and digest value as 2278600429527",
      `WARN DataTree - Message:Digests are not matching. Value is Zxid. Value:${zxid}`,
    ].map((line) => `2026-12-27 21:01:38,937 [main] ${line}\n`);
    const counts = verdict === "holds" ? { "fuzzy snapshots": 1 } : { unexplained: 1 };
    expect(await verdictsOn(log.join(""))).toMatchObject([{ name: "server-logs", verdict, counts }]);
  });

  // From a server of 3.6.4 that restarted with repeated records in its log.
  test("the finding about wrong digests has the zxid of each warning", async () => {
    const entries = [
      "WARN DataTree - Message:Digests are not matching. Value is Zxid. Value:12884902014",
      "ERROR DataTree - First digest mismatch on txn: 72058096415342593,22,12884902014,1798705006768,5",
      "WARN DataTree - [5 times] Message: Digests are not matching. Value is Zxid. Last value:12884902019",
    ];
    const log = entries.map((entry) => `2026-12-31 08:16:56,444 [main] ${entry}\n`).join("");
    const details = { count: 3, zxids: [12884902014, 12884902014, 12884902019] };
    expect(await verdictsOn(log)).toMatchObject([{ findings: [{ kind: "digest-mismatch", details }] }]);
  });

  // From an observer of 3.8.7 that had received a wrong DIFF.
  test("a response without a Stat is a symptom of wrong data only while that server's tree differs", async () => {
    const differs = "WARN RateLogger - Message:Digests are not matching. Value is Zxid. Value:12884901889";
    const snapshot = "INFO Learner - Getting a snapshot from leader 0x300000020";
    const crash = `ERROR ZooKeeperCriticalThread - Severe unrecoverable error, from thread : CommitProcessor:4
java.lang.NullPointerException: Cannot invoke "org.apache.jute.Record.serialize(org.apache.jute.OutputArchive, String)" because "r" is null
\tat org.apache.jute.BinaryOutputArchive.writeRecord(BinaryOutputArchive.java:126)
\tat org.apache.zookeeper.proto.Create2Response.serialize(Create2Response.java:52)`;
    const kindsOf = (...entries: readonly string[]): Promise<readonly string[]> =>
      kindsIn(entries.map((entry) => `2026-12-27 22:13:40,587 [x] ${entry}\n`).join(""));
    expect(await kindsOf(differs, crash)).toEqual(["digest-mismatch", "commit-failed"]);
    expect(await kindsOf(crash, differs)).toEqual(["unknown-error", "digest-mismatch"]);
    expect(await kindsOf(differs, snapshot, crash)).toEqual(["digest-mismatch", "unknown-error"]);
  });

  test("a server that continues from a snapshot of what it had to truncate shows ZOOKEEPER-1549", async () => {
    const log = (snapshot: string, between = ""): string =>
      `2026-11-28 17:08:10,622 [x] INFO Learner - Truncating log to get in sync with the leader 0x1000018d0
${between}2026-11-28 17:08:10,700 [x] INFO FileSnap - Reading snapshot /data/version-2/snapshot.${snapshot}\n`;
    expect(await outcomesOn(log("1000018d4"))).toEqual(["server-logs known-defect", "ZOOKEEPER-1549"]);
    expect(await outcomesOn(log("1000018d0"))).toEqual(["server-logs holds"]);
    // It had no snapshot when it truncated, and took one afterwards.
    const taken =
      "2026-11-28 17:08:10,650 [x] INFO FileTxnSnapLog - Snapshotting: 0x200000141 to /data/version-2/snapshot.200000141\n";
    expect(await outcomesOn(log("200000141", taken))).toEqual(["server-logs holds"]);
  });
});

test("a follower that refuses a client for what its DIFF brought shows ZOOKEEPER-3023, if its release has it", async () => {
  const log = (release: string, own: string): string =>
    [
      `Server environment:zookeeper.version=${release}-0, built on 2024-01-01`,
      "Getting a diff from the leader 0x100000009",
      `Refusing session request for client /10.0.0.9:1 as it has seen zxid 0x10000000a our last zxid is 0x${own} client must try another server`,
    ]
      .map((text) => `2026-11-28 17:08:10,622 [x] INFO X - ${text}\n`)
      .join("");
  const shown = ["server-logs known-defect", "ZOOKEEPER-3023"];
  expect(await outcomesOn(log("3.8.6", "100000005"))).toEqual(shown);
  const with39 = log("3.9.2", "100000005").replace("session request", "session(0x1000031cd230000) request");
  expect(await outcomesOn(with39)).toEqual(shown);
  expect(await outcomesOn(log("3.8.6", "100000009"))).toEqual(["server-logs holds"]);
  expect(await outcomesOn(log("3.9.4", "100000005"))).toEqual(["server-logs holds"]);
});

describe("other errors", () => {
  const exception = (text: string, frame = "org.apache.zookeeper.server.X.run(X.java:1)"): string =>
    `2026-12-18 03:51:29,023 [x] WARN org.apache.zookeeper.server.X - Unexpected exception\n${text}\n\tat ${frame}\n`;

  test("one that nothing explains is unknown, with its text and where it comes from", async () => {
    const [only] = await verdictsOn(exception("java.lang.IllegalStateException: impossible"));
    expect(only).toMatchObject({ name: "server-logs", verdict: "unknown" });
    expect(only?.findings).toMatchObject([{ kind: "unknown-error", blame: { all: ["s3"] } }]);
    for (const quoted of ["java.lang.IllegalStateException: impossible", "X.run"])
      expect(only?.findings?.[0]?.details?.["quote"]).toContain(quoted);
  });

  test.each([
    "java.lang.AssertionError",
    "java.lang.OutOfMemoryError: Java heap space",
    "java.util.ConcurrentModificationException",
    "# A fatal error has been detected by the Java Runtime Environment:",
    "2026-12-18 03:51:29,023 [x] ERROR ServiceUtils - Exiting JVM with code 13",
    "2026-12-18 03:51:29,023 [x] ERROR Follower - Unexpected packet type 99",
  ])("unknown: %s", async (text) => {
    const before = "2026-12-18 03:51:20,000 [x] INFO X - something\n";
    expect(await outcomesOn(`${before}${text}\n`)).toEqual(["server-logs unknown"]);
  });

  test("an error is as ordinary as its exception, even if another thread logs between the two", async () => {
    const announced = "2026-12-18 03:51:29,023 [x] ERROR LearnerHandler - Unexpected exception in handler\n";
    const between = "2026-12-18 03:51:29,023 [y] INFO X - something\n";
    const thrown = "java.net.SocketException: Connection reset\n";
    expect(await outcomesOn(announced + between + thrown)).toEqual(["server-logs holds"]);
    expect(await outcomesOn(announced + announced + thrown + thrown)).toEqual(["server-logs holds"]);
    expect(await outcomesOn(announced + announced + thrown)).toEqual(["server-logs unknown"]);

    const warning = "2026-12-18 03:51:29,023 [y] WARN X - Exception causing close of session 0x0\n";
    expect(await outcomesOn(announced + warning + thrown)).toEqual(["server-logs holds"]);
    const muchLater = between.replace(":29,", ":31,");
    expect(await outcomesOn(announced + muchLater + thrown)).toEqual(["server-logs unknown"]);
  });

  test("connections that break, and threads that are interrupted, are ordinary", async () => {
    const log = [
      "java.net.SocketException: Connection reset",
      "java.net.SocketTimeoutException: Read timed out",
      "java.io.EOFException: null",
      "java.lang.InterruptedException",
      "java.io.IOException: ZooKeeperServer not running",
    ].map((text) => exception(text));
    const [only] = await verdictsOn(log.join(""));
    expect(only).toMatchObject({ verdict: "holds", counts: { connections: 4, shutdown: 1 } });
  });

  test("a session that begins while its server stops is ordinary", async () => {
    const [only] = await verdictsOn(sessionInShutdown);
    expect(only).toMatchObject({
      name: "server-logs",
      verdict: "holds",
      tolerated: { "exceptions of session-bean": 1 },
    });
  });

  test("a standalone server may be asked for its status, or for a session, before it has a database", async () => {
    const log = `2026-12-26 11:46:01,000 [NIOWorkerThread-1] ERROR ServerCnxn - Error closing a command socket
java.lang.NullPointerException: Cannot invoke "org.apache.zookeeper.server.ZKDatabase.removeCnxn(org.apache.zookeeper.server.ServerCnxn)" because "this.zkDb" is null
\tat org.apache.zookeeper.server.ZooKeeperServer.removeCnxn(ZooKeeperServer.java:332)
\tat org.apache.zookeeper.server.NIOServerCnxn.close(NIOServerCnxn.java:616)
\tat org.apache.zookeeper.server.NIOServerCnxn.close(NIOServerCnxn.java:606)
\tat org.apache.zookeeper.server.ServerCnxn.cleanupWriterSocket(ServerCnxn.java:545)
`;
    expect(await outcomesOn(log)).toEqual(["server-logs holds"]);
    expect(await outcomesOn(log.replaceAll("NIO", "Netty"))).toEqual(["server-logs holds"]);
    const from = (caller: string): string => log.replace("ServerCnxn.cleanupWriterSocket", caller);
    expect(await outcomesOn(from("NIOServerCnxn.doIO"))).toEqual(["server-logs holds"]);
    expect(await outcomesOn(from("NIOServerCnxnFactory.closeSession"))).toEqual(["server-logs unknown"]);
  });

  test("a log without a header at the end of a term shows a late log thread, unless the release has the fix", async () => {
    // From stock 3.6.4, whose log thread was held right after it had created a file.
    const log = (release: string, message = "Error updating DB"): string =>
      `2026-12-31 00:43:10,000 [x] INFO X - Server environment:zookeeper.version=${release}-abc, built on 2022
2026-12-31 00:43:32,238 [x] ERROR org.apache.zookeeper.server.ZooKeeperServer - ${message}
java.io.EOFException
\tat org.apache.zookeeper.server.persistence.FileHeader.deserialize(FileHeader.java:67)
`;
    const withoutFaults = { explains: () => false };
    const known = ["server-logs known-defect", "ZOOKEEPER-4712"];
    expect(await outcomesOn(log("3.6.4"), withoutFaults)).toEqual(known);
    expect(await outcomesOn(log("3.9.6"), withoutFaults)).toEqual(["server-logs violated"]);
    expect(await outcomesOn(log("3.6.4", "Other"), withoutFaults)).toEqual(["server-logs unknown"]);
    const afterFullDisk = exception("java.io.IOException: No space left on device") + log("3.9.6");
    expect(await kindsIn(afterFullDisk, withoutFaults)).toEqual(["unknown-error", "unknown-error"]);
  });

  test("a transaction that repeats after a snapshot with it may have another digest, but much later ones may not", async () => {
    const log = (zxid: number): string =>
      `2026-12-23 14:29:12,770 [x] INFO Learner - Getting a snapshot from leader 0x20000003b
2026-12-23 14:29:12,793 [x] WARN DataTree - Message:Digests are not matching. Value is Zxid. Value:${zxid}
2026-12-23 14:29:12,793 [x] ERROR DataTree - First digest mismatch on txn: 72058065198055424,94,${zxid},1798036152753,5
, expected digest is 2,114375734310\n`;
    expect(await outcomesOn(log(0x20000003a))).toEqual(["server-logs holds"]);
    expect(await outcomesOn(log(0x20000093c))).toEqual(["server-logs unknown"]);
  });

  test("a leader that refuses a follower with more transactions, or of a later epoch, is ordinary", async () => {
    const log = [
      "java.io.IOException: Follower is ahead of the leader, leader summary: 1 (current epoch), 4294967508 (last zxid)",
      "java.io.IOException: Leaders epoch, 3 is less than accepted epoch, 4",
      "java.io.IOException: Error: Epoch of leader is lower",
    ].map((text) => exception(text));
    const [only] = await verdictsOn(log.join(""));
    expect(only).toMatchObject({ verdict: "holds", counts: { elections: 3 } });
  });

  test.each([
    "java.io.IOException: No space left on device",
    "org.apache.zookeeper.server.persistence.FileTxnSnapLog$DatadirException: Unable to create data directory /data/version-2",
  ])("a full disk is explained by a fault that has begun, and by nothing else: %s", async (text) => {
    const log = exception(text);
    const began = Date.UTC(2026, 11, 18, 3, 51, 29);
    const since = (ms: number) => ({
      explains: (cause: string, timeMs = 0) => cause === "disk" && timeMs >= ms,
    });
    expect(await outcomesOn(log, since(began))).toEqual(["server-logs holds"]);
    expect(await outcomesOn(log, since(began + 1000))).toEqual(["server-logs unknown"]);
  });

  test("an exception is checked even if another thread's line separates it from its own", async () => {
    const log = `2026-12-18 03:51:29,023 [a] ERROR X - Severe unrecoverable error, from thread : a
2026-12-18 03:51:29,023 [b] INFO Y - Peer state changed: looking
java.lang.IllegalStateException: torn
	at java.base/java.lang.Thread.run(Thread.java:840)
`;
    const [only] = await verdictsOn(log);
    expect(only?.findings?.[0]?.details?.["quote"]).toContain("java.lang.IllegalStateException: torn");
  });

  test("without a log the verdict is unknown", () => {
    expect(analyzeServerLogs([], { unread: 3 })).toMatchObject({
      verdict: "unknown",
      coverage: { examined: 0, skipped: 3 },
    });
  });

  test("distinct errors are bounded, and none is dropped silently", async () => {
    const letters = "abcdefghijklmnopqrstuvwxyz";
    const log = Array.from({ length: 150 }, (_, i) =>
      exception(`java.lang.IllegalStateException: ${letters[i % 26]}${letters[Math.floor(i / 26)]}`),
    );
    const [only] = await verdictsOn(log.join(""));
    expect(only?.counts?.["unexplained"]).toBe(150);
  });
});

describe("a user's patterns", () => {
  const log = "2026-12-18 03:51:29,023 [x] WARN FileTxnLog - fsync-ing the write ahead log took 2000ms\n";

  test("have the outcome that they ask for, and say so", async () => {
    const patterns = [
      { pattern: /fsync-ing .* took \d{4,}ms/, verdict: "violated", summary: "A slow disk." },
    ] as const;
    const [only] = await verdictsOn(log, { patterns });
    expect(only).toMatchObject({
      name: "server-logs",
      verdict: "violated",
      findings: [
        { details: { server: "s3", timeMs: Date.parse("2026-12-18T03:51:29.023Z"), quote: "A slow disk." } },
      ],
    });
  });

  test("take precedence over the built-in ones", async () => {
    const patterns = [{ pattern: /SendAckRequestProcessor/, verdict: "holds" }] as const;
    expect(await outcomesOn(nullPointers, { patterns })).toEqual([
      "server-logs known-defect",
      "ZOOKEEPER-4394",
    ]);
    const own = [
      { pattern: /fsync-ing/, verdict: "known-defect", issue: "OPS-7", summary: "Slow." },
    ] as const;
    expect(await outcomesOn(log, { patterns: own })).toEqual(["server-logs known-defect", "OPS-7"]);
  });
});

/** From a leader of 3.9.6 that had lost its quorum. */
const proposalAfterTerm = `2026-12-26 23:49:25,968 [ProcessThread(sid:2 cport:-1):] ERROR org.apache.zookeeper.server.ZooKeeperCriticalThread - Severe unrecoverable error, from thread : ProcessThread(sid:2 cport:-1):
java.lang.NullPointerException: Cannot invoke "org.apache.zookeeper.server.quorum.Leader.propose(org.apache.zookeeper.server.Request)" because the return value of "org.apache.zookeeper.server.quorum.LeaderZooKeeperServer.getLeader()" is null
	at org.apache.zookeeper.server.quorum.ProposalRequestProcessor.processRequest(ProposalRequestProcessor.java:85)
	at org.apache.zookeeper.server.PrepRequestProcessor.pRequest(PrepRequestProcessor.java:761)
`;

test("a request that outlives its server's term is routine, and another null in the same place is not", async () => {
  expect(await outcomesOn(started("3.9.6") + proposalAfterTerm)).toEqual(["server-logs holds"]);
  const other = proposalAfterTerm.replace("getLeader()", "getZKDatabase()");
  expect(await outcomesOn(started("3.9.6") + other)).toEqual(["server-logs unknown"]);
});

/** From a leader of 3.4.14 that was closing its clients' connections. */
const acceptWithoutClient = `2026-12-30 02:58:04,644 [myid:2] - WARN  [NIOServerCxn.Factory:0.0.0.0/0.0.0.0:2181:NIOServerCnxnFactory@243] - Ignoring unexpected runtime exception
java.lang.NullPointerException: Cannot invoke "java.nio.channels.SocketChannel.socket()" because "sc" is null
	at org.apache.zookeeper.server.NIOServerCnxnFactory.run(NIOServerCnxnFactory.java:215)
	at java.base/java.lang.Thread.run(Thread.java:840)
`;

test("an accept that finds no client is routine, and another null in that loop is not", async () => {
  expect(await outcomesOn(acceptWithoutClient)).toEqual(["server-logs holds"]);
  expect(await outcomesOn(acceptWithoutClient.replace('"sc"', '"c"'))).toEqual(["server-logs unknown"]);
});

/** From a server of 3.9.6 with a secure client port. */
const brokenHandshakes = `2026-12-27 00:24:08,423 [zkNetty-EpollEventLoopGroup-7-4] ERROR org.apache.zookeeper.server.NettyServerCnxnFactory - Unsuccessful handshake with session 0x0
2026-12-27 00:24:24,532 [zkNetty-EpollEventLoopGroup-5-4] WARN io.netty.util.concurrent.DefaultPromise - An exception was thrown by org.apache.zookeeper.server.NettyServerCnxnFactory$CertificateVerifier.operationComplete()
java.lang.NullPointerException: Cannot invoke "org.apache.zookeeper.server.ZooKeeperServer.serverStats()" because "this.this$0.zkServer" is null
	at org.apache.zookeeper.server.NettyServerCnxnFactory$CertificateVerifier.operationComplete(NettyServerCnxnFactory.java:468)
`;

test("a TLS handshake that breaks off is routine", async () => {
  expect(await verdictsOn(brokenHandshakes)).toMatchObject([
    { verdict: "holds", counts: { connections: 1 }, tolerated: { "exceptions of handshake-count": 1 } },
  ]);
});

test("a peer that sends nothing on a TLS port is routine", async () => {
  const thread = "[myid:] - WARN  [ListenerHandler-/10.0.0.2:3888:o.a.z.s.q";
  const log = `2027-01-04 02:05:00,896 ${thread}.UnifiedServerSocket$UnifiedSocket@243] - Socket mode detection timed out after 5000 ms, assuming PLAINTEXT
2027-01-04 02:05:00,900 ${thread}.QuorumCnxManager@627] - Exception reading or writing challenge
java.io.IOException: Blocked insecure connection attempt
	at org.apache.zookeeper.server.quorum.UnifiedServerSocket$UnifiedSocket.detectMode(UnifiedServerSocket.java:278)
`;
  expect(await verdictsOn(log)).toMatchObject([{ verdict: "holds", counts: { connections: 1 } }]);
});

test("an observer that is too far behind its observer master is routine", async () => {
  const log = `2026-12-27 04:48:14,350 [myid:] - ERROR [LearnerHandler-/10.0.0.4:40622:o.a.z.s.q.ObserverMaster@298] - LearnerHandler is too far behind (0x4000002ce < 0x500000001), disconnecting 4 at /10.0.0.4:40622\n`;
  expect(await verdictsOn(log)).toMatchObject([{ verdict: "holds", counts: { elections: 1 } }]);
});

test("an observer master that refuses an observer after its term is routine", async () => {
  const log = `2026-12-31 23:53:39,999 [LearnerHandler-/10.0.0.4:57932] ERROR org.apache.zookeeper.server.quorum.LearnerHandler - Unexpected exception in LearnerHandler.
java.lang.RuntimeException: ObserverMaster is not running
	at org.apache.zookeeper.server.quorum.ObserverMaster.addLearnerHandler(ObserverMaster.java:157)
	at org.apache.zookeeper.server.quorum.LearnerHandler.run(LearnerHandler.java:465)
`;
  expect(await verdictsOn(log)).toMatchObject([{ verdict: "holds", counts: { shutdown: 1 } }]);
});

test("the dump of a request belongs to the exception with which the request failed", async () => {
  const error = "2026-12-28 13:20:01,000 [myid:3] - ERROR [ProcessThread:PrepRequestProcessor@1] -";
  const dump = `${error} Dumping request buffer: 0x00022f61ffffffff\n`;
  const failed = `${error} Failed to process sessionid:0x1 type:delete
java.lang.RuntimeException: Failed to fetch acls for 7
`;
  expect(await kindsIn(failed + dump + failed + dump)).toEqual(["acl-missing"]);
  expect(await kindsIn(failed + dump + dump)).toEqual(["acl-missing", "unknown-error"]);
  expect(await kindsIn(dump)).toEqual(["unknown-error"]);
});
