import { describe, expect, test } from "vitest";
import type { Finding } from "../../../model/index.ts";
import { attribute } from "./index.ts";
import { type Scene, causeOfLast, evidenceOf, found, logs, verdictOn } from "./testing/scene.ts";

/* The first row of each table has the defect's trigger. Each other row lacks one part of the evidence. */

type Row = readonly [what: string, scene: Scene, ...findings: readonly Finding[]];

function table(cause: string, rows: readonly Row[]): void {
  describe(cause, () => {
    test.for(rows)("%s", async ([what, scene, ...findings]) => {
      expect(await causeOfLast(scene, ...findings)).toBe(what === rows[0]![0] ? cause : "new");
    });
  });
}

const { looks, votes, snap, diff, logFails, syncFails, epochFails } = logs;
/** s3 logs these lines, one in each second from 1 on. */
const log = (...lines: readonly string[]): Scene => ({
  s3: Object.fromEntries(lines.map((line, i) => [i + 1, line])),
});
const trunc = (zxid: string): string => `Truncating log to get in sync with the leader 0x${zxid}`;
const hole = (zxids: string): Finding => found("hole-in-log", "s3", { zxids });
const cut = trunc("100000005");

const exits = found("cannot-truncate", "s3", { at: 4 });
table("truncated-snapshot", [
  ["TRUNC into what a SNAP brought", log(votes("1:2"), snap("1:7"), cut), exits],
  ["into its own log", log(votes("1:5"), snap("1:7"), cut), exits],
  ["behind the snapshot", log(votes("1:2"), snap("1:4"), cut), exits],
]);

const forces = { 2: "Forcing snapshot sync - should not see this in production" };
const kept = (zxids: string): Finding => found("uncommitted-kept", "s3", { zxids });
const atEpochStart = log(votes("2:0"), snap("1:7"));
table("snap-keeps-log", [
  ["a write beyond a SNAP to the start of an epoch", atEpochStart, kept("1:8")],
  ["a write that the snapshot covers", atEpochStart, kept("1:7")],
  ["a write of a later epoch", atEpochStart, kept("2:1")],
  ["a finding that names no write", atEpochStart, found("uncommitted-kept", "s3")],
  ["a SNAP that leads forward", log(votes("1:8"), snap("2:0")), kept("1:8")],
]);
table("snap-keeps-log", [
  ["a write beyond a forced SNAP", { ...log(votes("1:8"), snap("1:7")), s1: forces }, kept("1:8")],
  ["a SNAP where a stock leader sends TRUNC", log(votes("1:8"), snap("1:7")), kept("1:8")],
]);

const { starts } = logs;
const skipsFrom = (zxid: string): string =>
  `Committed proposal cached out of order: 0x100000008 is not the next proposal of 0x${zxid}`;
const reloads = "Reading snapshot /data/version-2/snapshot.100000002";
const [holeAtCut, holeElsewhere] = [skipsFrom("100000005"), skipsFrom("100000003")];
const crashed = log(cut, starts, reloads, holeAtCut);
const refusal = (at: number, on = "s3"): Finding => found("refuses-hole", on, { at });
table("crash-in-truncate", [
  ["a hole where an unfinished truncation has cut the log", crashed, refusal(4)],
  ["a hole elsewhere", log(cut, starts, reloads, holeElsewhere), refusal(4)],
  ["the truncation had finished", log(cut, reloads, starts, holeAtCut), refusal(4)],
  ["a truncation that leaves a hole without a crash", log(cut, holeAtCut), refusal(2)],
  ["the server has started well since", log(cut, starts, looks, starts, holeAtCut), refusal(5)],
  ["no truncation", log(starts, reloads, holeAtCut), refusal(3)],
  ["another server", crashed, refusal(4, "s1")],
  ["a later hole, on a new disk", log(cut, starts, holeAtCut, starts, looks, holeElsewhere), refusal(6)],
  ["servers with the patch", { ...crashed, fixed: ["crash-in-truncate"] }, refusal(4)],
  ["another exception in a crash state", crashed, found("crash-prevents-start", "s3", { at: 4 })],
]);
table("crash-in-truncate", [
  ["that hole on the disk", crashed, hole("1:6-1:7")],
  ["an earlier hole", crashed, hole("1:3")],
  ["a later hole", crashed, hole("1:9")],
]);

// A leader does not log what it discards, so nothing tells this defect from a bug that skips a COMMIT.
test.for(["commit-skips-proposal", "commit-out-of-order"] as const)(
  "%s is not blamed on cleared-queue, even when the leader has just dropped that follower",
  async (kind) => {
    const evidence = await evidenceOf({
      s1: { 3: "Closing connection to peer due to transaction timeout." },
    });
    const [verdict] = attribute([verdictOn(found(kind, "s3", { at: 3 }))], evidence);
    expect(verdict).toMatchObject({ verdict: "violated" });
    expect(verdict!.findings![0]!.causes).toBeUndefined();
    expect(verdict!.resembles).toBeUndefined();
  },
);

const lateWrite = found("late-write-after-end", "s3");
table("write-after-end", [
  ["a late write of a session that has ended", {}, lateWrite],
  ["servers with the patch", { fixed: ["write-after-end"] }, lateWrite],
]);

const runs = "Configuring CommitProcessor with 2 worker threads";
const overtaken = found("replay-overtakes-commit", "s3", { at: 4 });
table("3598", [
  ["a replay that overtakes that thread", {}, overtaken],
  ["a hole after it", {}, overtaken, found("refuses-hole", "s3", { at: 5 })],
  ["a wrong read after it", {}, overtaken, found("wrong-read", "s3", { at: 5 })],
]);

const refuses = "x\njava.io.IOException: Leaders epoch, 2 is less than accepted epoch, 3";
table("accepted-epoch", [
  ["a server that refuses its leader", log(refuses, refuses), found("not-serving", "s3")],
  ["it has joined since", log(refuses, diff("1:1")), found("not-serving", "s3")],
]);

const behind = found("accepted-epoch-behind", "s3");
table("unwritten-epoch", [
  ["a leader that cannot write its new epoch", log(`LearnerHandler ${epochFails}`), behind],
  ["a follower", log(epochFails), behind],
]);

const lost = (zxids: string): Finding => found("write-not-on-quorum", "s1 and s2", { zxids });
for (const [cause, kind] of [
  ["kept-ack", "counted-ack-truncated"],
  ["truncated-commit", "commit-truncated"],
] as const) {
  const truncated = found(kind, "s3", { at: 3, zxids: "1:7-1:8", severity: "anomaly" });
  table(cause, [
    ["a lost write that was truncated", {}, truncated, lost("1:7")],
    ["an earlier write", {}, truncated, lost("1:6")],
    ["a later write", {}, truncated, lost("1:9")],
  ]);
}

const rejoins = [votes("1:7"), cut, "Set the current epoch to 1"];
table("kept-ack", [
  ["a follower that truncates open proposals", log(...rejoins, looks), lost("1:6-1:7")],
  ["a write that it never had", log(...rejoins, looks), lost("1:8")],
  ["it got UPTODATE", log(...rejoins, logs.joined, looks), lost("1:7")],
  ["the leader of a later epoch", log(votes("1:7"), cut, logs.wroteEpoch, looks), lost("1:7")],
]);

table("4882", [
  ["a build with another fix", { ...log(logFails), fixed: ["kept-ack"] }, hole("1:7")],
  ["a build with its fix", { ...log(logFails), fixed: ["ZOOKEEPER-4882"] }, hole("1:7")],
  [
    "a fix of the more specific defect",
    { ...log(diff("1:7"), syncFails), fixed: ["sync-disk-error"] },
    hole("1:7"),
  ],
]);

const relays = log("Observing new leader sid=1", "Revalidating client: 0x7");
const late = (on: string, at = 3, session = "0x7"): Finding => found("late-write", on, { at, session });
table("session-returns", [
  ["a session that returns to a follower through its observer", relays, late("s1")],
  ["another follower", relays, late("s2")],
  ["another session", relays, late("s1", 3, "0x8")],
  ["much later", relays, late("s1", 9)],
  ["the master is the leader", { ...relays, s1: { 1: logs.leads } }, late("s1")],
]);

const repeats = "Current zxid 4294967302 is <= 4294967302 for create2";
const old = (...lines: readonly string[]): Scene => ({ ...log(...lines), release: "3.8.7" });
const twice = found("logged-twice", "s3", { zxids: "1:6" });
table("4712", [
  ["a log that has grown beyond the vote", old(runs, votes("1:5"), repeats), twice],
  ["the log thread had ended", old(runs, "SyncRequestProcessor exited!", votes("1:5"), repeats), twice],
  ["the vote had that transaction", old(runs, votes("1:6"), repeats), twice],
  ["a release with the fix", log(runs, votes("1:5"), repeats), twice],
]);

const observes = "New election. My id = 3, proposed zxid=0x8000000000000000";
const diffFrom = (zxid: string): string => `Got zxid 0x${zxid} expected 0x1`;
table("4712", [
  ["an observer's log had the start of its DIFF", old(runs, observes, diffFrom("100000006"), repeats), twice],
  ["its DIFF began elsewhere", old(runs, observes, diffFrom("100000005"), repeats), twice],
  ["a follower's DIFF began before its vote", old(runs, votes("1:6"), diffFrom("100000006"), repeats), twice],
]);
