import { expect, test } from "vitest";
import { isBundled } from "./bundled.ts";

test.for([
  ["check history.edn", true],
  ["check latest --workload=./mine.ts", false],
  ["run register --seed 1 --results /srv/results", true],
  ["run --seed 1 ./mine.ts", false],
  ["run lock --variant=./mine.ts", false],
  ["run register --schedule model:4925", false],
  ["explore zab", false],
  ["explore --json", true],
  ["defects 3.9.3", true],
  ["nightly embedded --print", true],
  ["nightly package.json --print", false],
  ["nightly embedded", false],
] as const)("the bundle serves '%s': %s", ([line, expected]) =>
  expect(isBundled(line.split(" "))).toBe(expected),
);
