import { expect, test } from "vitest";
import { dimensions } from "../../run/dimensions/index.ts";
import { settingDimensions } from "../../run/dimensions/settings.ts";
import { type Job, dimensionsOfJob } from "./job.ts";
import { jobsOf } from "./jobs-of-plan.ts";
import { pairsOf } from "./pairwise.ts";
import { parsePlan } from "./parse-plan.ts";

async function jobsWith(seeds: number | number[], nightlySeed: number): Promise<readonly Job[]> {
  const runs = [{ workloads: ["api"], faults: ["failpoints"], cluster: "docker", vary: true, seeds }];
  return jobsOf(await parsePlan({ runs }, "test"), nightlySeed);
}

/** A setting without a share comes only with its family of faults. */
const settingNames = settingDimensions.filter(({ share }) => share > 0).map(({ name }) => name);

test("a nightly run meets every setting in 8 runs, and four of five pairs in 20", async () => {
  const met = (await jobsWith(20, 1)).map(dimensionsOfJob);
  expect(met.slice(0, 8).flat()).toEqual(expect.arrayContaining(settingNames));
  const metPairs = new Set(met.flatMap(pairsOf));
  const pairs = pairsOf(settingNames);
  expect(pairs.filter((pair) => metPairs.has(pair)).length).toBeGreaterThan(0.8 * pairs.length);
});

// Heavy dimensions are rare, so a chooser that only counts would give two to 14 of these 20 runs.
test("the choice of seeds does not favour heavy dimensions", async () => {
  const runs = [{ workloads: ["api"], faults: ["none"], cluster: "docker", vary: true, seeds: 4 }];
  const plan = await parsePlan({ runs }, "test");
  const heavyNames = dimensions.filter(({ isHeavy }) => isHeavy).map(({ name }) => name);
  const heavyCounts = [1, 2, 3, 4, 5]
    .flatMap((seed) => jobsOf(plan, seed))
    .map((job) => dimensionsOfJob(job).filter((name) => heavyNames.includes(name)).length);
  expect(heavyCounts.filter((count) => count === 2).length).toBeLessThanOrEqual(11);
});

test("keeps the seeds that a plan lists", async () => {
  expect((await jobsWith([7, 8], 1)).map(({ topic }) => topic.seed)).toEqual([7, 8]);
});
