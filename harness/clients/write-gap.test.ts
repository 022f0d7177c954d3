import { expect, test } from "vitest";
import { HistoryBuilder } from "../../model/index.ts";
import { longestWriteGap } from "./write-gap.ts";

/** Writes with their beginning and end in ms, answered or not. */
function history(...writes: readonly (readonly [from: number, to: number, type?: "ok" | "fail" | "info"])[]) {
  const builder = new HistoryBuilder();
  for (const [i, [from, to, type = "ok"]] of writes.entries()) {
    builder.at(from * 1e6).invoke(i, "setData", { path: "/a" });
    builder.at(to * 1e6)[type](i, { path: "/a" });
  }
  return builder.events;
}

test("finds the longest time between two acknowledged writes, or before the end", () => {
  const events = history([100, 110], [200, 210], [300, 3_500, "info"], [3_600, 3_610], [4_000, 4_010]);
  expect(longestWriteGap(events, 4_100e6)).toEqual({ ms: 3_400, fromMs: 210 });
  expect(longestWriteGap(events, 9_010e6)).toEqual({ ms: 5_000, fromMs: 4_010 });
});

test("begins with an unanswered first write, and ignores writes after the workload", () => {
  const events = history([50, 900, "fail"], [1_000, 1_050], [8_000, 8_010]);
  expect(longestWriteGap(events, 1_100e6)).toEqual({ ms: 1_000, fromMs: 50 });
});

test("is undefined without writes", () => {
  expect(longestWriteGap([], 1e9)).toBeUndefined();
});
