import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { nightlyFiles } from "../../../results/nightly/index.ts";
import {
  type ReachingJob,
  methodsToTest,
  readJobCoverage,
  writeJobCoverage,
} from "../coverage/job-coverage.ts";
import { type Job, recipeOf } from "../plan/job.ts";
import { jobsOf, specOfJob } from "../plan/jobs-of-plan.ts";
import { parsePlan } from "../plan/parse-plan.ts";
import { nextReachingJob } from "./reaching-jobs.ts";

function night(jobs: readonly ReachingJob[], untested: readonly string[] = []): { directory: string } {
  const directory = mkdtempSync(join(tmpdir(), "zabcheck-job-coverage-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeJobCoverage(directory, jobs, untested);
  return { directory };
}

const planOn = (image: string, seeds: number) =>
  parsePlan({ runs: [{ cluster: "docker", vary: true, faults: ["kill"], image, seeds }] }, "plan.json");

/** Yesterday's jobs have reached these methods, on another build. Returns the numbers of those that are repeated. */
async function repeated(reached: readonly (readonly string[])[], untested: readonly string[], seeds = 20) {
  const old = jobsOf(await planOn("yesterday", reached.length), 1);
  const stored = night(old.map((job, at) => ({ recipe: recipeOf(job), holds: true, reached: reached[at]! })));
  const { jobs: known } = readJobCoverage([stored], expect.unreachable);
  const plan = await planOn("today", seeds);
  const added: Job[] = [];
  const planned = jobsOf(plan, 2);
  for (;;) {
    const request = { plan, where: "zookeeper today", untested, known, jobs: [...planned, ...added] };
    const job = nextReachingJob({ ...request, hasEnded: (each) => added.includes(each) });
    if (job === undefined) break;
    expect(specOfJob(plan, job)?.image).toBe("today");
    added.push(job);
  }
  return added.map((job) => old.findIndex(({ topic }) => topic.seed === job.topic.seed));
}

test("the job that has reached most of the untested methods runs first, on tonight's build", async () => {
  expect(await repeated([["a", "x"], ["x"], ["a", "b"]], ["a", "b"])).toEqual([2, 0]);
});

test("a method that still does not run gets two jobs", async () => {
  expect(await repeated([["a"], ["a"], ["a"]], ["a"])).toEqual([0, 1]);
});

test("such jobs get a quarter of the time", async () => {
  expect(await repeated([["a"], ["b"], ["c"]], ["a", "b", "c"], 4)).toEqual([0]);
});

test("a stored job that the plan does not allow is not repeated", async () => {
  const plan = await planOn("today", 4);
  const jobs = jobsOf(plan, 1);
  const known = [{ recipe: { ...recipeOf(jobs[0]!), faults: "pause" }, holds: true, reaches: () => true }];
  const request = { plan, where: "zookeeper today", untested: ["a"], known, jobs, hasEnded: () => false };
  expect(nextReachingJob(request)).toBeUndefined();
});

test("a change that the last night has left untested still counts, and a damaged file is left out", () => {
  const methods = ["a", "b", "c"].map((name) => ({ className: "Tree", name, descriptor: "()V" }));
  const nights = [night([], ["Tree.a()V"]), night([], ["Tree.b()V"]), night([])];
  writeFileSync(join(nights[2]!.directory, nightlyFiles.jobCoverage), "torn");
  const notes: string[] = [];
  const remembered = readJobCoverage(nights, (line) => notes.push(line));
  expect(methodsToTest(methods, [methods[2]!], remembered)).toEqual(methods.slice(1));
  expect(notes).toHaveLength(1);
});
