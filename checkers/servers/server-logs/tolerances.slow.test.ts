import { expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import type { Tolerated } from "../../verdicts/tolerances/index.ts";
import { analyzeServerLogs } from "./check.ts";
import { readServerLines } from "./read-server-log.ts";
import { closedAt, diskFull, read, thrown } from "./testing/entries.ts";

const idle = (seconds: number): readonly string[] => Array.from({ length: seconds }, () => "x");
const term = ["LOOKING", "Peer state changed: following - broadcast"];
const race = thrown("util.concurrent.RejectedExecutionException");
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
  ["Netty without memory", "jvm-error", "x\nio.netty.util.internal.OutOfDirectMemoryError"],
  ["a wrapped bug", unknown, `${closed}\nCaused by: java.lang.NullPointerException`],
  [
    "a bug after eight routine exceptions",
    unknown,
    `x${"\njava.io.EOFException".repeat(8)}\njava.lang.Exception`,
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
  ["an exception below an ignored line", unknown, "!ignored\njava.lang.Exception"],
])("%s", async ([, expected, ...entries]) => {
  const log = await read(entries, { patterns: [{ pattern: /ignored/, verdict: "holds" }] });
  const { findings = [], tolerated } = analyzeServerLogs([log]);
  expect(findings.map(({ kind }) => kind).join() || tolerated).toEqual(expected);
});

test.each([
  ["a warning alone", ["WARN X - x"], { verdict: "holds", tolerated: { "plain warnings": 1 } }],
  ["a warning with an exception", ["WARN X - x", "java.lang.Exception"], { verdict: "unknown" }],
  ["a warning with a signature", [`WARN X - ${repeat}`], { findings: [{ kind: "zxid-order-warning" }] }],
])("%s", async (_, [first, ...rest], expected) => {
  const log = await readServerLines([`00:00:00 ${first}`, ...rest], { server: "s1" });
  expect(analyzeServerLogs([log!])).toMatchObject(expected);
});

test("by default, no fault explains an error", async () => {
  const log = await readServerLines(["00:00:00 ERROR X - Input/output error"], { server: "s1" });
  expect(log?.complaints).toHaveLength(1);
});

type TimedLine = readonly [ms: number, text: string];
const at = (ms: number, text: string, count = 1): readonly TimedLine[] =>
  Array.from({ length: count }, () => [ms, text]);
const election = "PeerState set to LOOKING";
const guess = "Incorrect password from /10.0.0.1:1 for session 0x1";
const replay = "Ignoring NoNodeException for path /a while removing ephemeral for dead session 0x1";
const torn = "Last transaction was partial.";
const repeated = "repeated-error";

test.for<readonly [string, Tolerated | string, readonly TimedLine[]]>([
  [
    "an unknown warning",
    unknown,
    at(0, "Unexpected extra paths under session [/a] which are not in txn 0x1"),
  ],
  [
    "30 equal warnings in a minute",
    { "plain warnings": 31 },
    [...at(0, election, 30), ...at(60_000, election)],
  ],
  [
    "20 and 20 equal warnings around the end of a minute",
    repeated,
    [...at(0, election), ...at(59_000, election, 20), ...at(61_000, election, 20)],
  ],
  ["31 equal warnings in a minute", repeated, [...at(0, election, 30), ...at(59_999, election)]],
  ["10,000 warnings about clients", { "plain warnings": 10_000 }, at(0, guess, 10_000)],
  ["10,001 warnings about clients", repeated, at(0, guess, 10_001)],
  ["30 broken connections", { "routine errors": 30 }, at(0, closed, 30)],
  ["31 broken connections", repeated, at(0, closed, 31)],
  ["30 reads of a torn log", { "errors after faults": 30 }, at(0, torn, 30)],
  ["31 reads of a torn log", repeated, at(0, torn, 31)],
  ["a warning of a replay 5 s into a term", { "plain warnings": 1 }, at(5000, replay)],
  ["a warning of a replay later in a term", unknown, at(5001, replay)],
])("in a quiet run: %s", async ([, expected, warnings]) => {
  const lines = [
    ...term.map((text) => `${new Date(0).toISOString()} INFO X - ${text}`),
    ...warnings.flatMap(([ms, text]) => `${new Date(ms).toISOString()} WARN X - ${text}`.split("\n")),
  ];
  const log = await readServerLines(lines, { server: "s1", explains: () => true, isQuiet: () => true });
  const { findings = [], tolerated } = analyzeServerLogs([log!]);
  expect(findings.map(({ kind }) => kind).join() || tolerated).toEqual(expected);
});

const warned = (count: number, text: string, lastMs = 0): readonly string[] =>
  Array.from(
    { length: count },
    (_, index) => `${new Date(index === count - 1 ? lastMs : 0).toISOString()} WARN X - ${text}`,
  );
const serving = term.map((text) => `${new Date(0).toISOString()} INFO X - ${text}`);
const duringFault = { isQuiet: () => false };

const repetitions: (readonly [string, Tolerated | string, readonly string[], typeof duringFault?])[] = [
  ["1,000 in production", { "plain warnings": 1000 }, [...serving, ...warned(1000, election)]],
  ["1,001 in production", repeated, [...serving, ...warned(1001, election, 59_999)]],
  [
    "1,001 in more than a minute",
    { "plain warnings": 1001 },
    [...serving, ...warned(1001, election, 60_000)],
  ],
  ["1,001 of a server that does not serve", { "plain warnings": 1001 }, warned(1001, election)],
  ["100,000 about clients", { "plain warnings": 100_000 }, [...serving, ...warned(100_000, guess)]],
  ["100,001 about clients", repeated, [...serving, ...warned(100_001, guess)]],
  ["10,000 during a fault", { "plain warnings": 10_000 }, warned(10_000, election), duringFault],
  ["10,001 during a fault", repeated, warned(10_001, election), duringFault],
];

test.for(repetitions.filter(([, , lines]) => sized(lines.length < 100_000, true)))(
  "equal warnings outside of a quiet time: %s",
  async ([, expected, lines, options]) => {
    const log = await readServerLines(lines, { server: "s1", ...options });
    const { findings = [], tolerated } = analyzeServerLogs([log!]);
    expect(findings.map(({ kind }) => kind).join() || tolerated).toEqual(expected);
  },
);
