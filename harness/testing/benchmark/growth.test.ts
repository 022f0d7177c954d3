import { expect, test } from "vitest";
import { excessesOf } from "./growth.ts";

const cost = (cpuSeconds: number, peakMiB: number, inputBytes = 0) => ({
  cpuSeconds,
  peakMiB,
  inputBytes,
  exit: 0,
});

test.for([
  ["linear", cost(11, 600, 1000), []],
  ["twice as fast as its input", cost(21, 1100, 1000), []],
  ["faster in time", cost(21.5, 600, 1000), ["time"]],
  ["faster in memory", cost(11, 1150, 1000), ["memory"]],
  ["quadratic, but so is its input", cost(101, 5100, 10_000), []],
] as const)("a cost that is %s", ([, large, flags]) =>
  expect(excessesOf(cost(1, 100), cost(2, 150, 100), large)).toEqual(flags),
);
