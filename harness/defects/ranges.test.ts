import { expect, test } from "vitest";
import { serverDefect } from "../../model/index.ts";
import { describeRanges } from "./ranges.ts";
import type { RunTally } from "./track-record.ts";

function tally(on: string, shown: number, more: Partial<RunTally> = {}): RunTally {
  return { date: "", commit: "", on, runs: 1, shown, unfinished: 0, isControl: false, ...more };
}

test.each([
  ["measured", [tally("3.9.4", 1), tally("3.9.3", 0)]],
  ["inferred", [tally("3.9.4", 1)]],
  ["inferred", [tally("3.9.4", 0), tally("3.9.3", 0)]],
  ["inferred", [tally("3.9.4", 1), tally("3.9.3", 1)]],
  ["inferred", [tally("3.9.4", 1), tally("3.9.3", 0, { unfinished: 1 })]],
  ["inferred", [tally("3.9.4", 1), tally("3.9.3", 0, { isControl: true })]],
])("the end of a range needs runs on both of its sides: %s %#", (mark, tallies) => {
  expect(describeRanges(serverDefect("growing-snapshot")!, tallies)).toContain(`, 3.9.4 (${mark}) to `);
});
