import { expect, test } from "vitest";
import { type LogEnd, type ServerDisk, parseZxid } from "../../../model/index.ts";
import { checkTransactionLogs } from "./check.ts";
import { runsOf } from "./log-runs.ts";
import { countOfRecords } from "./skimmed.ts";
import { fieldsIn, findingsOn, s1, s2, s3, zx } from "./testing/rows.ts";

/** The disk with an older log of these runs, such as "1:1-1:9". Each record adds `weight` to the checksum. */
function after(runs: string, disk: ServerDisk, weight = 1, kind: LogEnd["kind"] = "clean"): ServerDisk {
  const parsed = runs.split(" ").map((run) => {
    const [from = 0, to = from] = run.split("-").map(parseZxid);
    return { from, to, sum: weight * (to - from + 1) };
  });
  return {
    ...disk,
    skimmed: [
      { path: "log.1", firstZxid: parsed[0]!.from, runs: parsed, end: { kind, offset: 16, reason: "" } },
    ],
  };
}

const taken = (...digits: readonly number[]): ServerDisk => s1([21], { snapshots: digits.map(zx) });
const [one, two] = [s1([21]), s2([21])];

test.each([
  ["no gap", "", [after("1:1-1:4 1:5", one)]],
  ["a late beginning", "", [after("1:5", one)]],
  ["a hole", "hole-in-log s1 1:2-1:4", [after("1:1 1:5", one)]],
  ["a hole at the seam", "hole-in-log s1 2:1", [after("1:1", s1([22]))]],
  ["a hole after the seam, once", "hole-in-log s1 2:2", [after("1:1", s1([21, 23]))]],
  ["records that repeat", "", [after("1:1-1:4 1:2 1:5", one)]],
  ["a snapshot in the hole", "", [after("1:1 1:3", taken(0, 12))]],
  ["snapshots around it", "hole-in-log s1 1:2", [after("1:1 1:3", taken(11, 13))]],
  ["a purge after it", "", [after("1:1 1:3", taken(13))]],
  ["no snapshots", "", [after("1:1 1:3", taken())]],
  ["damage", "damaged-log s1 (warning)", [after("1:1", one, 1, "damaged")]],
  ["a file that we cannot read", "unread-log s1 (undecided)", [after("1:1", one, 1, "unread")]],
  ["equal blocks in different files", "", [after("1:1-1:4095", one), after("1:1-1:7 1:8-1:4095", two)]],
  [
    "different first blocks",
    "conflicting-transactions s1|s2 1:1",
    [after("1:1-1:4095", one), after("1:1-1:7 1:8-1:4095", two, 2)],
  ],
  [
    "different later blocks",
    "conflicting-transactions s1|s2 1:4096",
    [after("1:4096-1:8191", one), after("1:4096-1:8191", two, 2)],
  ],
  [
    "different ends of an epoch",
    "conflicting-transactions s1|s2 1:1",
    [after("1:1-1:7", one), after("1:1-1:7", two, 2)],
  ],
  [
    "an end of an epoch that one of three lacks",
    "epoch-end-missing s1 1:8-1:5000",
    [after("1:1-1:7", one), after("1:1-1:4095 1:4096-1:5000", two), after("1:1-1:5000", s3([21]))],
  ],
  [
    "that end, and a later snapshot",
    "epoch-end-missing s1 1:8-1:9",
    [after("1:1-1:7", taken(0, 21)), after("1:1-1:9", two), after("1:1-1:9", s3([21]))],
  ],
  [
    "that end in a snapshot",
    "",
    [after("1:1-1:7", taken(0, 19)), after("1:1-1:9", two), after("1:1-1:9", s3([21]))],
  ],
  [
    "an end that only one of three keeps",
    "uncommitted-kept s1 1:8-1:9",
    [after("1:1-1:9", one), after("1:1-1:7", two), after("1:1-1:7", s3([21]))],
  ],
  [
    "a block that one has in part",
    "",
    [after("1:1-1:4095", one), after("1:2-1:4095", s2([21], { snapshots: [zx(11)] }))],
  ],
  ["a block with a repeated record", "", [after("1:1-1:4095", one), after("1:1-1:7 1:7-1:4095", two, 2)]],
])("skimmed logs with %s", (_, expected, disks) => {
  expect(findingsOn(disks).map(fieldsIn).join(", ")).toBe(expected);
});

test("runs and records are counted across both kinds of logs", () => {
  const disk = after("1:1-1:4", s1([21, 22, 24, 31, 32]));
  expect(runsOf(disk).map(({ runs }) => runs.map(({ from, to }) => to - from + 1))).toEqual([[4], [2, 1, 2]]);
  expect([countOfRecords(disk), countOfRecords(one)]).toEqual([9, 0]);
});

test("logs-readable says how many records were only skimmed", () => {
  const [readable] = checkTransactionLogs([after("1:1-1:4000", s1([21, 22]))]);
  expect(readable?.detail).toMatch(/^2 records .*; of 4,000 older ones, only the headers were read$/);
});
