import { expect, test } from "vitest";
import type { JobResult } from "../../../results/nightly/index.ts";
import { type Job, dimensionsOfJob, optionOfJob } from "../plan/job.ts";
import { jobsOf, specOfJob } from "../plan/jobs-of-plan.ts";
import { parsePlan } from "../plan/parse-plan.ts";
import { openGoals } from "../summary/undecided.ts";
import { notRun } from "./job-result.ts";
import { retriesOf } from "./retries.ts";

const holds = { status: "done", verdict: "holds" } as const;
const unknown = { status: "done", verdict: "unknown" } as const;

/** The jobs of these runs end in this way, each in its turn. */
async function after(runs: readonly object[], ...endings: readonly Partial<JobResult>[]) {
  const plan = await parsePlan({ runs }, "plan.json");
  const jobs = jobsOf(plan, 1);
  const results = new Map(jobs.map((job, at) => [job.id, { ...notRun(job, ""), ...endings[at] }]));
  return { plan, jobs, results, retries: retriesOf(plan, jobs, results) };
}

const kills = { workloads: ["register"], faults: ["kill"], seeds: [1, 2] };

test("of the jobs that have left a fault undecided, one is retried, and only once", async () => {
  const { plan, jobs, results, retries } = await after([kills], unknown, unknown);
  expect(retries).toMatchObject([{ retryOf: jobs[0]!.id, words: jobs[0]!.words }]);
  results.set(retries[0]!.id, results.get(jobs[0]!.id)!);
  expect(retriesOf(plan, [...jobs, ...retries], results)).toEqual([]);
});

test.each<[string, Partial<JobResult>[]]>([
  ["another job has decided its fault", [unknown, holds]],
  ["it has found a violation", [{ status: "hung", verdict: "violated" }]],
  ["it has had its attempts to start", [{ status: "could not start" }]],
])("a job is not retried if %s", async (_, endings) => {
  expect((await after([kills], ...endings)).retries).toEqual([]);
});

const misfit = { title: "answers-peers", verdict: "unknown", summary: "a rule does not fit" } as const;

test.each([
  ["15s", [], 1],
  ["15s", [misfit], 0],
  ["48m", [], 0],
])("an undecided job of %s among peers with the failures %j gets %i retries", async (time, failed, count) => {
  expect((await after([{ cluster: "peers", time }], { ...unknown, failed })).retries).toHaveLength(count);
});

const varied = { workloads: ["api"], cluster: "docker", vary: true, patches: "all" };

test("a flood that has not exercised its check is retried alone, with another seed and with patches", async () => {
  const run = { ...varied, faults: ["partition"], dimensions: "throttling,floods" };
  const { plan, jobs, retries } = await after([run], holds);
  expect(retries.map((job) => specOfJob(plan, job))).toMatchObject([
    { workload: "api", faults: "none", dimensions: "floods", patches: "all" },
  ]);
  expect(retries[0]!.topic.seed).not.toBe(jobs[0]!.topic.seed);
});

test("a retry keeps what an undecided dimension needs, and has no patches if that is undecided", async () => {
  const run = { ...varied, faults: ["kill"], dimensions: "netty,flow-control" };
  const decided = { ...varied, faults: ["kill"], dimensions: "netty" };
  const [retry] = (await after([run, decided], { status: "hung" }, holds)).retries as [Job];
  expect([dimensionsOfJob(retry), optionOfJob(retry, "--patches")]).toEqual([
    ["netty", "flow-control"],
    "none",
  ]);
});

test.each([
  [{ program: "sh a.sh" }, { program: "sh b.sh" }, ["workload", "fault"]],
  [{}, { servers: 5 }, ["workload", "fault"]],
  [{ time: "5s" }, { time: "9s" }, []],
])("a job with %j leaves open for one with %j: %j", async (one, other, kinds) => {
  const lock = { workloads: ["lock"], faults: ["kill"], seeds: 1 };
  const runs = [one, other].map((options) => ({ ...lock, ...options }));
  const { plan, jobs, results, retries } = await after(runs, holds, unknown);
  expect(openGoals(plan, jobs, results).map(({ kind }) => kind)).toEqual(kinds);
  for (const retry of retries) results.set(retry.id, results.get(jobs[0]!.id)!);
  expect(openGoals(plan, [...jobs, ...retries], results)).toEqual([]);
});

test("a workload is not decided by another module with its name", async () => {
  const { plan, jobs, results } = await after([kills], holds, unknown);
  expect(openGoals(plan, jobs, results)).toEqual([]);
  const ofModules = jobs.map((job, at) => ({ ...job, words: job.words.with(1, `./${at}/mine.ts`) }));
  expect(openGoals(plan, ofModules, results)).toMatchObject([{ kind: "workload", name: "./1/mine.ts" }]);
});
