import { describe, test } from "vitest";
import { testSeed } from "../../model/testing/index.ts";
import { passingRun } from "../testing/passing-run.ts";

describe("every fault of the embedded ensemble", () => {
  for (const workload of ["register", "leader-election"]) {
    for (const shape of [
      ["--servers", "1"],
      ["--servers", "3"],
      ["--servers", "5", "--observers", "2"],
    ]) {
      test(`${workload} on ${shape.join(" ")}, 15 seeds: every guarantee holds`, async () => {
        for (let seed = testSeed; seed < testSeed + 15; seed++) {
          await passingRun(seed, workload, ...shape, "--faults", "all", "--time", "60s");
        }
      });
    }
  }
});
