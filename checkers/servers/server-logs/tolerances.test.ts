import { expect, test } from "vitest";
import type { Tolerated } from "../../verdicts/tolerances.ts";
import { analyzeServerLogs } from "./check.ts";
import { readServerLines } from "./read-server-log.ts";
import { closedAt, diskFull, read, thrown } from "./testing/entries.ts";

const idle = (seconds: number): readonly string[] => Array.from({ length: seconds }, () => "x");
const term = ["LOOKING", "Peer state changed: following - broadcast"];
const race = thrown('lang.NullPointerException: "LeaderZooKeeperServer.getLeader()" is null');
const closed = closedAt("X.run");
const tooLong = "io.IOException: Unreasonable length = 9999999";
const snap = "Getting a snapshot from leader 0x10";
const repeat = "Current zxid 11 is <= 12 for x";
const routine = { "routine errors": 1 };
const unknown = "unknown-error";

/** A row expects either what is tolerated, or the kinds of the findings. */
test.for<readonly [string, Tolerated | string, ...string[]]>([
  ["a race 60 s into a term", routine, ...term, ...idle(59), race, ...idle(61)],
  ["a race 60 s before a term's last line", routine, ...term, ...idle(60), race, ...idle(60), ...term],
  ["a race 61 s from both ends of a term", unknown, ...term, ...idle(60), race, ...idle(61), ...term],
  ["a SNAP that breaks off", routine, thrown("io.EOFException", "DataTree.deserialize")],
  ["a transaction that breaks off", unknown, thrown("io.EOFException", "SerializeUtils.deserializeTxn")],
  ["a stranger's long packet", routine, thrown(tooLong, "LearnerHandler.run")],
  ["a leader's long packet", unknown, thrown(tooLong, "Learner.readPacket")],
  ["an inconsistency", unknown, "x\norg.apache.zookeeper.KeeperException$DataInconsistencyException"],
  ["Netty without memory", unknown, "x\nio.netty.util.internal.OutOfDirectMemoryError"],
  ["a wrapped bug", unknown, `${closed}\nCaused by: java.lang.NullPointerException`],
  [
    "a bug after eight routine exceptions",
    unknown,
    `x${"\njava.io.EOFException".repeat(8)}\njava.lang.Error`,
  ],
  ["an exception 1 s after its announcement", { ...routine, "accompanying errors": 1 }, "!Failed", closed],
  ["an exception 2 s after its announcement", unknown, "!Failed", "x", closed],
  [
    "a mismatch 1,000 zxids after a SNAP",
    { "warnings about fuzzy snapshots": 1 },
    snap,
    "Digests are not matching. Value:1016",
  ],
  ["a mismatch 1,001 zxids after a SNAP", "digest-mismatch", snap, "Digests are not matching. Value:1017"],
  [
    "a repeat in the first term after a disk error, and its replay",
    { "errors after faults": 1, "warnings about repeated zxids": 2 },
    diskFull,
    ...term,
    repeat,
    ...term,
    "12(highestZxid) > 11(next log)",
  ],
  [
    "a repeat in the second term after a disk error",
    "zxid-order-warning",
    diskFull,
    ...term,
    ...term,
    repeat,
  ],
  ["an ignored line", { "lines that the user ignores": 1 }, "!ignored"],
  ["an exception below an ignored line", unknown, "!ignored\njava.lang.Error"],
])("%s", async ([, expected, ...entries]) => {
  const log = await read(entries, { patterns: [{ pattern: /ignored/, verdict: "holds" }] });
  const { findings = [], tolerated } = analyzeServerLogs([log]);
  expect(findings.map(({ kind }) => kind).join() || tolerated).toEqual(expected);
});

test.each([
  ["a warning alone", ["WARN X - x"], { verdict: "holds", tolerated: { "plain warnings": 1 } }],
  ["a warning with an exception", ["WARN X - x", "java.lang.Error"], { verdict: "unknown" }],
  ["a warning with a signature", [`WARN X - ${repeat}`], { findings: [{ kind: "zxid-order-warning" }] }],
])("%s", async (_, [first, ...rest], expected) => {
  const log = await readServerLines([`00:00:00 ${first}`, ...rest], { server: "s1" });
  expect(analyzeServerLogs([log!])).toMatchObject(expected);
});

test("by default, no fault explains an error", async () => {
  const log = await readServerLines(["00:00:00 ERROR X - Input/output error"], { server: "s1" });
  expect(log?.complaints).toHaveLength(1);
});
