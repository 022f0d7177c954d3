import { expect, test } from "vitest";
import { settingNames, settingsOf } from "../../run/drawn-settings.ts";
import { jobsOf } from "./jobs-of-plan.ts";
import { pairsOf } from "./pairwise.ts";
import { parsePlan } from "./parse-plan.ts";

async function seedsOf(seeds: number | number[], nightlySeed: number): Promise<readonly number[]> {
  const runs = [{ workloads: ["api"], faults: ["failpoints"], cluster: "docker", vary: true, seeds }];
  return jobsOf(await parsePlan({ runs }, "test"), nightlySeed).map(({ topic }) => topic.seed!);
}

test.each([1, 2, 3])(
  "nightly run %i meets every setting in 5 runs, and every pair in 20",
  async (nightlySeed) => {
    const settings = (await seedsOf(20, nightlySeed)).map(settingsOf);
    expect(new Set(settings.slice(0, 5).flat())).toEqual(new Set(settingNames));
    expect(new Set(settings.flatMap(pairsOf))).toEqual(new Set(pairsOf(settingNames)));
  },
);

test("keeps the seeds that a plan lists", async () => {
  expect(await seedsOf([7, 8], 1)).toEqual([7, 8]);
});
