import { describe, expect, test } from "vitest";
import { testSeed } from "../../model/testing/index.ts";
import { passingRun, unexercised } from "../testing/passing-run.ts";
import { workloadNames } from "./index.ts";

describe("every workload under every fault of the embedded ensemble", () => {
  for (const name of workloadNames) {
    test(`${name}, 5 seeds: every guarantee holds, and every check of its own has something to check`, async () => {
      for (let seed = testSeed; seed < testSeed + 5; seed++) {
        const verdicts = await passingRun(seed, name, "--faults", "all", "--time", "20s");
        expect(unexercised(verdicts)).toEqual([]);
      }
    });
  }
});
