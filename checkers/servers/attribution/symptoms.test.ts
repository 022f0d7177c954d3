import { describe, expect, test } from "vitest";
import {
  type Fault,
  type Finding,
  type TransactionBody,
  faultEventDraft,
  parseZxid,
  sessionEventDraft,
} from "../../../model/index.ts";
import { disk, record } from "../transaction-logs/testing/server-disks.ts";
import { attribute } from "./index.ts";
import { type Scene, causeOfLast, evidenceOf, found, logs, repaired, verdictOn } from "./testing/scene.ts";

/*
 * A defect explains a symptom only after its own trigger, on the same server. Each table varies one thing in
 * a row.
 */

type Row = readonly [what: string, cause: string, scene: Scene, ...findings: readonly Finding[]];

function table(title: string, rows: readonly Row[]): void {
  describe(title, () => {
    test.for(rows)("%s: %s", async ([, cause, scene, ...findings]) => {
      expect(await causeOfLast(scene, ...findings)).toBe(cause);
    });
  });
}

const { starts, looks, leads, joined, wroteEpoch, logFails, syncFails, epochFails, diff, snap, votes } = logs;
const applied = (fault: Fault) => faultEventDraft({ family: fault.kind, id: 0, action: "apply", fault });
const served = (server: string, zxid: string) =>
  ({ process: 0, type: "ok", f: "exists", value: null, server, zxid: parseZxid(zxid) }) as const;

const full: Scene = { s3: { 20: logFails } };
const hole = (zxids = "1:7", on = "s3"): Finding => found("hole-in-log", on, { zxids });
const forgets = (at: number, on = "s3"): Finding => found("history-changed", on, { at });
const skewed = { 1: applied({ kind: "clock", servers: ["s3"], offsetMs: 60_000 } as Fault) };
const restarted: Scene = {
  s3: { 20: logFails, 21: looks, 30: starts },
  history: {
    40: served("s1", "1:5"),
    41: served("s1", "1:5"),
    42: served("s1", "1:7"),
    43: served("s1", "1:9"),
  },
};

table("a disk error", [
  ["a hole on that server", "4882", full, hole()],
  ["a hole without it", "new", {}, hole()],
  [
    "a fault that the server never met",
    "new",
    { history: { 1: applied({ kind: "disk-full", servers: ["s3"] }) } },
    hole(),
  ],
  ["a hole on another server", "new", full, { ...hole("1:7", "s1"), witnesses: ["s3"] }],
  ["another symptom", "new", full, found("uncommitted-kept", "s3")],
  ["a symptom before it", "new", full, forgets(19)],
  ["a symptom at once", "4882", full, forgets(20)],
  ["a symptom that seems earlier by a wrong clock", "4882", { ...full, history: skewed }, forgets(19)],
  ["a symptom of one of two servers", "4882", full, forgets(21, "s1 or s3")],
  ["a symptom of an unknown server", "new", full, forgets(21, "")],
  ["what is legal anyway", "new", full, found("logged-twice", "s3", { severity: "warning" })],
  ["a hole in what it served long before", "new", { ...full, history: { 9: served("s3", "1:7") } }, hole()],
  ["a hole after that", "4882", { ...full, history: { 9: served("s3", "1:6") } }, hole()],
  ["a hole in what it served just before", "4882", { ...full, history: { 10: served("s3", "1:7") } }, hole()],
  ["a hole in what others served", "4882", { ...full, history: { 9: served("s1", "1:7") } }, hole()],
  ["a hole from before its restart", "4882", restarted, hole("1:6-1:7")],
  ["a hole from long after its restart", "new", restarted, hole("1:6-1:8")],
  ["a second error after that", "4882", { ...restarted, s3: { ...restarted.s3, 42: logFails } }, hole("1:8")],
  ["without a release", "4882", { ...full, release: null }, hole()],
]);

const loss = found("write-not-on-quorum", "s1 and s3", { zxids: "1:7" });
const ledLater: Scene = { s3: { 20: logFails, 30: looks, 31: leads } };

table("a write that several servers lack after a disk error", [
  ["that server has led since", "4882", ledLater, loss],
  ["it never led", "new", full, loss],
  [
    "it got an empty disk before it led",
    "new",
    { ...ledLater, history: { 25: repaired("s3", { timeNs: 25e9 }) } },
    loss,
  ],
  ["it has the write", "new", ledLater, found("write-not-on-quorum", "s1 and s2")],
]);

const behind = found("records-behind-end", "s3", { zxids: "1:8" });
const inSync = { 1: diff("1:7"), 2: syncFails };
const forgetsEpoch = found("accepted-epoch-forgotten", "s3", { at: 30 });

table("the place of a disk error names the defect", [
  ["records behind a torn one", "torn-record", full, behind],
  ["the hole that they leave", "torn-record", full, behind, hole()],
  ["such records without an error", "new", { s3: { 1: looks, 2: starts } }, behind],
  ["such records on another server", "4882", full, found("records-behind-end", "s1"), hole()],
  ["such records that are not lost", "4882", full, { ...behind, severity: "warning" }, hole()],
  ["such records from another time", "4882", restarted, behind, hole()],
  ["in a synchronization", "sync-disk-error", { s3: inSync }, hole()],
  ["the same before 3.9.3", "4882", { s3: inSync, release: "3.9.2" }, hole()],
  ["the log thread during a synchronization", "4882", { s3: { ...inSync, 2: logFails } }, hole()],
  ["after the synchronization", "4882", { s3: { ...inSync, 2: joined, 3: syncFails } }, hole()],
  ["an epoch file and a hole", "new", { s3: { 1: epochFails } }, hole()],
  ["an epoch file and an old epoch", "unwritten-epoch", { s3: { 1: epochFails } }, forgetsEpoch],
  ["a log and an old epoch", "new", full, forgetsEpoch],
]);

const oldEpoch = found("refuses-current-epoch", "s3", { at: 9 });
const died = { 1: diff("2:1"), 8: starts };
const cut = (server: string): Scene => ({
  history: { 5: applied({ kind: "power-cut", servers: [server] }) },
});
const noSnapshot = found("refuses-without-snapshot", "s3", { at: 9 });
const down = found("server-down", "s3", { at: 30 });
const emptyLog = found("refuses-empty-log", "s3", { at: 9 });

table("a refusal to start", [
  ["it died in a synchronization", "1653", { s3: died }, oldEpoch],
  ["it died after it wrote the epoch", "new", { s3: { ...died, 2: wroteEpoch } }, oldEpoch],
  ["it died after it had joined", "new", { s3: { ...died, 2: joined } }, oldEpoch],
  ["it never synchronized", "new", { s3: { 1: looks, 8: starts } }, oldEpoch],
  ["it has joined since that crash", "new", { s3: { ...died, 3: starts, 4: joined, 20: joined } }, oldEpoch],
  ["it joins only later", "1653", { s3: { ...died, 20: joined } }, oldEpoch],
  ["it lost power", "unsynced-epoch", { ...cut("s3"), release: "3.6.2" }, oldEpoch],
  ["it lost power, and its release reads currentEpoch.tmp", "new", cut("s3"), oldEpoch],
  ["no snapshot after a power cut", "2310", cut("s3"), noSnapshot],
  ["no snapshot after another server's power cut", "new", cut("s1"), noSnapshot],
  [
    "no snapshot after a kill",
    "new",
    { history: { 5: applied({ kind: "kill", servers: ["s3"] }) } },
    noSnapshot,
  ],
  ["an empty log after a crash", "2332", { s3: { 1: starts, 8: starts }, release: "3.9.2" }, emptyLog],
  ["an empty log at its first start", "new", { s3: { 8: starts }, release: "3.9.2" }, emptyLog],
  ["that it stays down is no direct sighting", "new", { s3: died }, oldEpoch, down],
]);

const afterDiff = (release: string, then: Scene["s3"]): Scene => ({
  release,
  s3: { 1: votes("1:5"), 2: diff("1:7"), ...then },
});
const onFollower = (zxids: string, witness = "s3"): Finding => ({
  ...hole(zxids, "s1"),
  witnesses: [witness],
});
const led = { 3: joined, 5: looks, 7: leads };
/** At 9 s, s3 says that its history ends with this zxid. */
const reports = (epoch: number, counter: number): Finding => ({
  ...forgets(9),
  details: { sender: { server: 3, timeMs: 9000 }, zxid: [epoch, counter], known: [1, 7] },
});
const becomes = (release: string): string => `Server environment:zookeeper.version=${release}`;
const twice = found("logged-twice", "s3");
const kept = found("uncommitted-kept", "s3");

table("after a DIFF", [
  ["it dies, and lacks that DIFF", "4646 or 4643", afterDiff("3.8.4", { 5: starts }), hole("1:6-1:7")],
  ["it dies, and lacks an older transaction", "new", afterDiff("3.8.4", { 5: starts }), hole("1:5")],
  ["it dies, and lacks a later one", "new", afterDiff("3.8.4", { 5: starts }), hole("1:8")],
  ["it dies after a SNAP", "new", afterDiff("3.8.4", { 3: snap("1:7"), 5: starts }), hole()],
  ["it dies after it has led", "new", afterDiff("3.8.4", { ...led, 9: starts }), hole()],
  ["it dies in a release with the fix", "new", afterDiff("3.8.5", { 5: starts }), hole()],
  [
    "it dies, and is then upgraded",
    "4646 or 4643",
    afterDiff("3.8.4", { 5: starts, 6: becomes("3.8.5") }),
    hole("1:6-1:7"),
  ],
  [
    "it was upgraded before",
    "new",
    { release: "3.8.4", s3: { 1: becomes("3.8.5"), 2: votes("1:5"), 3: diff("1:7"), 5: starts } },
    hole("1:6-1:7"),
  ],
  [
    "it was upgraded before, and rolled back",
    "4646 or 4643",
    {
      release: "3.8.4",
      s3: { 1: becomes("3.8.5"), 2: becomes("3.8.4"), 3: votes("1:5"), 4: diff("1:7"), 5: starts },
    },
    hole("1:6-1:7"),
  ],
  ["it dies in an unknown release", "new", { ...afterDiff("", { 5: starts }), release: null }, hole()],
  ["it leads, and a follower lacks that DIFF", "4925", afterDiff("3.9.3", led), onFollower("1:9")],
  [
    "it leaves that DIFF out before it has its quorum",
    "4925",
    afterDiff("3.9.3", led),
    found("sync-omits-transactions", "s3", { at: 6 }),
  ],
  ["it leads, and a follower lacks a later epoch", "new", afterDiff("3.9.3", led), onFollower("2:1")],
  ["it leads after a restart", "new", afterDiff("3.9.3", { ...led, 4: starts }), onFollower("1:7")],
  ["it loses its leader in the middle", "4394", afterDiff("3.8.6", { 3: logs.cutOff }), twice],
  ["it loses its leader afterwards", "new", afterDiff("3.8.6", { 4: looks }), twice],
  ["it loses its leader in a SNAP", "3642", afterDiff("3.6.2", { 3: snap("1:7"), 4: logs.cutOff }), hole()],
  ["it loses its leader in the DIFF", "new", afterDiff("3.6.2", { 4: logs.cutOff }), hole()],
  [
    "it loses its leader in the DIFF, and forgets it",
    "3911",
    afterDiff("3.6.2", { 4: logs.cutOff }),
    reports(1, 5),
  ],
  [
    "it forgets an interrupted DIFF despite the fix",
    "new",
    afterDiff("3.9.6", { 4: logs.cutOff }),
    reports(1, 5),
  ],
  [
    "it forgets something after its next synchronization",
    "new",
    afterDiff("3.6.2", { 4: logs.cutOff, 5: snap("1:9") }),
    reports(1, 5),
  ],
  ["it also forgets what it had before", "new", afterDiff("3.6.2", { 4: logs.cutOff }), reports(1, 2)],
  ["it reports more than it got", "new", afterDiff("3.6.2", { 4: logs.cutOff }), reports(1, 9)],
  ["it forgets a DIFF that nothing has interrupted", "new", afterDiff("3.6.2", {}), reports(1, 5)],
  [
    "it loses its next leader before that has sent anything",
    "new",
    afterDiff("3.8.6", { 3: starts, 4: logs.cutOff }),
    twice,
  ],
  ["its term ends", "2845", afterDiff("3.4.11", { 8: looks }), kept],
  ["its term ends by a restart", "new", afterDiff("3.4.11", { 7: starts, 8: looks }), kept],
]);

const fromFiles = {
  2: "Synchronizing with Learner sid: 1 x peerLastZxid=0x100000005",
  3: "Use txnlog and committedLog for peer sid: 1",
};
const across = { 1: snap("1:9"), ...fromFiles };
const gap = "Detected gap between end of txnlog";

table("a DIFF from log files", [
  ["across a snapshot", "2846", { s3: across }, onFollower("1:6-1:9")],
  ["without a snapshot", "new", { s3: fromFiles }, onFollower("1:6")],
  ["a hole on another learner", "new", { s3: across }, hole("1:6", "s2")],
  ["a hole after the snapshot", "new", { s3: across }, onFollower("1:10")],
  ["the sender found the gap", "new", { s3: { ...across, 4: gap } }, onFollower("1:6")],
  [
    "it found it only the second time",
    "2846",
    { s3: { ...across, 4: fromFiles[3], 5: gap, 6: gap } },
    onFollower("1:6"),
  ],
]);

const notified = (id: number, epoch: number): string =>
  `Notification: x n.sid:${id}, n.leader:${id}, n.peerEpoch:0x${epoch},`;
const voted = (changes: Scene["s3"] = {}): Scene => ({
  release: "3.8.7",
  s3: {
    1: "Learner received NEWLEADER",
    2: "1 txns have been persisted",
    3: votes("4:9"),
    4: notified(1, 6),
    5: notified(3, 5),
    ...changes,
  },
});

table("a vote between NEWLEADER and UPTODATE", [
  ["others lack what it logged", "4394", voted(), onFollower("5:1")],
  ["others lack what it voted with", "new", voted(), onFollower("4:9")],
  ["others lack more than it logged", "new", voted(), onFollower("5:2")],
  ["the release does not say how much", "4394", voted({ 2: "x" }), onFollower("5:2")],
  ["in one epoch", "4394", voted({ 3: votes("5:9") }), onFollower("5:10")],
  ["in one epoch, and too far", "new", voted({ 3: votes("5:9") }), onFollower("5:11")],
  ["two other servers differ", "new", voted(), onFollower("5:1", "s2")],
  ["after UPTODATE", "new", voted({ 2: joined }), onFollower("5:1")],
  ["after a restart", "new", voted({ 2: "Reading configuration from" }), onFollower("5:1")],
  ["it died in that election", "new", voted({ 6: "Reading configuration from" }), onFollower("5:1")],
  ["it died later", "4394", voted({ 6: "LEADING", 7: "Reading configuration from" }), onFollower("5:1")],
  ["it logged nothing", "new", voted({ 2: "0 txns have been persisted" }), onFollower("4:10")],
]);

/**
 * s3 skipped a request of a session, and answered the next at `zxid`. The leader logged `body` for request 4
 * as 1:2.
 */
function unanswered(body: TransactionBody, zxid = "1:2", skippedXid = 4): Scene {
  const logged = record(parseZxid("1:2"), { body, session: "0x1", cxid: 4 });
  const breach = { kind: "skipped", skippedXid, answeredXid: 5, zxid: parseZxid(zxid) } as const;
  const end = { session: "0x1", process: 1, server: "s3", reason: "x", breach };
  return { disks: [disk("s1", [logged])], history: { 6: sessionEventDraft({ f: "disconnect", ...end }) } };
}
const refusal = { type: "error", error: "SessionMoved" } as const;
const moved = unanswered(refusal);
const skipped = (at: number, on = "s3", session = "0x1"): Finding =>
  found("skipped-response", on, { at, session });

table("a skipped response", [
  ["the leader refused the request because the session had moved", "skipped-answer", moved, skipped(6)],
  [
    "the leader refused it for another reason",
    "new",
    unanswered({ type: "error", error: "BadVersion" }),
    skipped(6),
  ],
  ["the session moved only afterwards, as with mutant m04", "new", unanswered(refusal, "1:1"), skipped(6)],
  ["the leader refused another request", "new", unanswered(refusal, "1:2", 3), skipped(6)],
  ["on an earlier connection", "new", moved, skipped(4)],
  ["on a later connection", "new", moved, skipped(8)],
  ["on another server", "new", moved, skipped(6, "s1")],
  ["in another session", "new", moved, skipped(6, "s3", "0x2")],
]);

/** s3 logs the lines of its `term`, and refuses session 0x1 at 6 s. That session was opened as `zxid`. */
function refusing(term: Scene["s3"], zxid = "3:1"): Scene {
  const opened = record(parseZxid(zxid), {
    body: { type: "createSession", timeoutMs: 2000 },
    session: "0x1",
  });
  return {
    s3: { ...term, 6: "Invalid session 0x1 for client /10.0.0.5:56894, probably expired" },
    disks: [disk("s1", [opened])],
    history: { 6: sessionEventDraft({ f: "session-expired", session: "0x1", process: 1 }) },
  };
}
const leadsEpoch2 = { 1: `${leads} and setting last processed zxid: 0x200000000` };
const deposed = refusing(leadsEpoch2);
const early = found("early-expiry", "", { at: 6, session: "0x1", events: [0] });

const newerRead = {
  process: 1,
  type: "ok",
  f: "getData",
  value: null,
  session: "0x1",
  zxid: parseZxid("3:2"),
} as const;

table("an early expiry", [
  ["a deposed leader refused the session", "stale-expiry", deposed, early],
  ["its follower did", "stale-expiry", refusing({ 1: "Set the current epoch to 2" }), early],
  ["the client read that before it was logged", "stale-expiry", deposed, { ...early, timeNs: 5.9e9 }],
  ["long before it was logged", "new", deposed, { ...early, timeNs: 4e9 }],
  ["the session is of the server's own epoch", "new", refusing(leadsEpoch2, "2:1"), early],
  ["the server has begun another term", "new", refusing({ ...leadsEpoch2, 2: looks }), early],
  [
    "the client had seen a zxid of the later epoch",
    "new",
    { ...deposed, history: { ...deposed.history, 5: newerRead } },
    { ...early, events: [1] },
  ],
  ["no disk shows the opening", "new", { ...deposed, disks: [] }, early],
  ["in another session", "new", deposed, { ...early, session: "0x2" }],
  ["the session has really ended", "new", deposed, { ...early, events: [] }],
  ["it excuses no wrong data", "new", deposed, early, found("wrong-read", "s3", { at: 7, session: "0x1" })],
]);

const outlives = found("log-thread-outlives-term", "s3", { at: 9 });
const inTerm: Scene = { release: "3.8.6", s3: { 2: looks, 5: looks, 7: leads, 12: looks } };
const optimized: Scene = { s3: { 1: "Using org.WatchManagerOptimized as watch manager" } };
const watch = { at: 5, path: "/a", session: "0x1" };
const wrongWatch = found("wrong-child-watch", "s3", watch);
const returned = found("late-write-after-return", "s3", { events: [1, 2] });
const own = (id: string): Finding => found("user-pattern", "s3", { causes: [id] });

table("a finding that shows the faulty code", [
  ["in a release with the defect", "4026", { release: "3.8.0" }, found("multi-without-stat", "")],
  ["in an unknown release", "4026", { release: null }, found("multi-without-stat", "")],
  ["in a release with the fix", "new", {}, found("multi-without-stat", "")],
  [
    "on a server that was upgraded",
    "4712",
    { s3: { 1: "Server environment:zookeeper.version=3.8.6" } },
    outlives,
  ],
  [
    "beside a server with the defect",
    "new",
    { s1: { 0: "Server environment:zookeeper.version=3.8.6" } },
    outlives,
  ],
  ["another symptom in that term", "4712", inTerm, outlives, forgets(6)],
  ["another symptom in an earlier term", "new", inTerm, outlives, forgets(4)],
  [
    "a missing ACL after a SNAP",
    "4846",
    { release: "3.9.3", s3: { 1: snap("1:1") } },
    found("acl-missing", "s3"),
  ],
  [
    "a missing ACL after a DIFF",
    "new",
    { release: "3.9.3", s3: { 1: diff("1:1") } },
    found("acl-missing", "s3"),
  ],
  ["the optimized watch manager", "optimized-watches", optimized, wrongWatch],
  ["the usual watch manager", "new", {}, wrongWatch],
  ["a wrong read of that znode", "new", optimized, wrongWatch, found("wrong-read", "s3", watch)],
  ["another late write", "new", {}, returned, found("late-write", "s3", { events: [3] })],
  ["a user's pattern", "OPS-7", {}, own("OPS-7")],
  ["a user's pattern for a fixed defect", "new", {}, own("ZOOKEEPER-4394")],
  ["a check that names its own cause", "new", {}, found("other", "s3", { causes: ["OPS-7"] })],
]);

test("a given release counts only if the logs name none", async () => {
  const causeWith = async (named: string | null, release: string): Promise<string | undefined> =>
    attribute([verdictOn(outlives)], { ...(await evidenceOf({ release: named })), release })[0]?.causedBy;
  expect(await causeWith(null, "3.9.6")).toBeUndefined();
  expect(await causeWith("3.8.6", "3.9.6")).toBe("ZOOKEEPER-4712");
});

const damaged = (isPadded: boolean): Scene => {
  const end = { kind: "damaged", offset: 9, reason: "", ...(isPadded && { isPadded }) };
  return { disks: [{ name: "s1", logs: [{ path: "log.1", records: [], end }], snapshots: [] }] as never };
};

table("a record that preallocation has overwritten", [
  ["that log", "padded-log", damaged(true), found("damaged-log", "s1", { file: "log.1" })],
  ["another log", "new", damaged(true), found("damaged-log", "s1", { file: "log.7" })],
  ["other damage", "new", damaged(false), found("damaged-log", "s1", { file: "log.1" })],
]);

const numbered = (number: string): Scene => ({
  history: { 1: { process: 0, type: "ok", f: "create", value: { path: `/q/n-${number}` } } },
});
const atLimit = numbered("2147483647");
const wrongChild = found("wrong-write-result", "", { path: "/q/n-2147483647" });

table("the last sequence number", [
  ["a wrong child of that parent", "stuck-sequence", atLimit, wrongChild],
  ["a wrong digest", "stuck-sequence", atLimit, found("digest-mismatch", "s1")],
  ["a wrong znode elsewhere", "new", atLimit, { ...wrongChild, path: "/r/n-0000000001" }],
  ["one number earlier", "new", numbered("2147483646"), wrongChild],
  ["in a release that wraps around", "new", { ...atLimit, release: "3.5.7" }, wrongChild],
]);

const ignores = "Ignoring acl 387 as it does not exist in the cache";
const lacks = (id: number): string => `ERROR: ACL not available for long ${id}`;
const fuzzySnap = { release: "3.10.0", s3: { 1: snap("1:1"), 2: ignores, 3: joined, 9: lacks(387) } };
const withLines = (lines: Scene["s3"]): Scene => ({ ...fuzzySnap, s3: { ...fuzzySnap.s3, ...lines } });
const noAcl = found("acl-missing", "s3", { at: 9 });

table("an ACL that a snapshot lacked", [
  ["is looked up after a SNAP", "4689", fuzzySnap, noAcl],
  ["is looked up after a start", "4689", withLines({ 1: "Reading snapshot /data/snapshot.3" }), noAcl],
  ["before the fix of 4846", "4846 or 4689", { ...fuzzySnap, release: "3.9.3" }, noAcl],
  ["with the patch", "new", { ...fuzzySnap, fixed: ["ZOOKEEPER-4689"] }, noAcl],
  ["another ACL is looked up", "new", withLines({ 9: lacks(388) }), noAcl],
  ["another ACL is looked up first", "new", withLines({ 9: lacks(388), 10: lacks(387) }), noAcl],
  ["a later snapshot had it", "new", withLines({ 4: snap("1:5") }), noAcl],
  ["it was lost after the SNAP", "new", withLines({ 2: joined, 3: ignores }), noAcl],
  ["on another server", "new", fuzzySnap, found("acl-missing", "s1", { at: 9 })],
]);
