import { expect, test } from "vitest";
import type { Verdict } from "../../../checkers/index.ts";
import { storedVerdict } from "../../../checkers/verdicts/verdict.ts";
import type { JobResult } from "../../../results/nightly/index.ts";
import type { Job } from "../../nightly/plan/job.ts";
import { jobsOf } from "../../nightly/plan/jobs-of-plan.ts";
import { parsePlan } from "../../nightly/plan/parse-plan.ts";
import { failuresIn, notRun } from "../../nightly/scheduler/job-result.ts";
import { Steering } from "../../nightly/steering/steering.ts";
import { junitOf } from "../../nightly/summary/junit.ts";
import { afterTriage, noTriage } from "../../nightly/summary/triage.ts";
import { manifest } from "../../nightly/testing/jobs.ts";
import { decidingOutcome, summarize } from "./summarize.ts";

const undecided = (kind: string, details: object): Verdict =>
  storedVerdict({
    name: "server-logs",
    verdict: "unknown",
    detail: "",
    findings: [{ kind, severity: "undecided", blame: { all: ["s3"] }, events: [], details }],
  });
const logged = { server: "s3", count: 1 };
const thrown = undecided("unknown-error", {
  ...logged,
  quote: "java.lang.IllegalArgumentException at Learner.connectToLeader, Follower.followLeader",
});
const title = "IllegalArgumentException in Learner.connectToLeader";
const wrongDigest = undecided("digest-mismatch", logged);
const busy = undecided("unknown-error", { ...logged, quote: "slow", doubt: "busy-machine" });

/** A night of two equal jobs, in which `sees` says what each job finds. It runs the jobs that it adds, too. */
async function night(build: object, sees: (job: Job) => Verdict | false, triage = noTriage) {
  const written = {
    runs: [{ workloads: ["register"], cluster: "docker", faults: ["kill"], seeds: [1, 2], ...build }],
  };
  const plan = await parsePlan(written, "plan");
  const startedAt = "2026-01-01T00:00:00.000Z";
  const jobs = [...jobsOf(plan, 1)];
  const nightlyRun = {
    directory: "/none",
    name: "n",
    written,
    plan,
    seed: 1,
    startedAt,
    jobs,
    zabcheck: "0",
  };
  const steering = new Steering(nightlyRun, { baseline: undefined, earlier: [], note: () => {} });
  const results = new Map<string, JobResult>();
  for (const job of jobs) {
    const verdict = sees(job);
    const verdicts = verdict === false ? [] : [verdict];
    results.set(job.id, {
      ...notRun(job, ""),
      status: "done",
      verdict: verdict === false ? "holds" : "unknown",
      held: verdict === false ? ["server-logs"] : [],
      failed: failuresIn({ directory: "", manifest: manifest({ verdicts }) }, verdicts),
      release: "3.9.5",
    });
    jobs.push(...(await steering.furtherJobs(jobs, afterTriage(triage, startedAt, jobs, results))));
  }
  const outcome = { ending: "finished", jobs, results, starts: new Map() } as const;
  const summary = summarize(nightlyRun, outcome, {
    earlier: [],
    command: "",
    knownDefects: "report",
    triage,
  });
  return { summary, outcome: decidingOutcome(summary), added: jobs.filter(({ purpose }) => purpose) };
}

const own = { image: "my/zookeeper" };
const stock = { release: "3.9.5" };
const isOwn = ({ words }: Job) => words.includes("--image");
const isSeed1 = ({ topic }: Job) => topic.seed === 1;

test("an exception that returns, and only on the build, is an incident although another job holds", async () => {
  const { summary, outcome, added } = await night(own, (job) => isOwn(job) && isSeed1(job) && thrown);
  expect(outcome).toBe("violated");
  expect(summary.failures).toMatchObject([{ title, verdict: "violated", jobs: { length: 2 } }]);
  expect(added.filter(isOwn)).toHaveLength(1);
  expect(added.filter(({ words }) => words.join(" ").includes("--release 3.9.5"))).toHaveLength(3);
  expect(added.every(isSeed1)).toBe(true);
});

test.each<[string, object, (job: Job) => Verdict | false, string]>([
  ["does not return", own, (job) => isSeed1(job) && !job.purpose && thrown, "unknown"],
  ["is hidden on the baseline", own, (job) => isSeed1(job) && (isOwn(job) ? thrown : busy), "unknown"],
  ["is a line that the baseline logs too", own, (job) => isSeed1(job) && thrown, "holds"],
  ["is a line that a stock release logs", stock, (job) => isSeed1(job) && thrown, "holds"],
  ["suspects the data on both builds", own, (job) => isSeed1(job) && wrongDigest, "unknown"],
  ["suspects the data of a stock release", stock, (job) => isSeed1(job) && wrongDigest, "unknown"],
])("a symptom that %s", async (_, build, sees, expected) => {
  const { summary, outcome } = await night(build, sees);
  expect(outcome).toBe(expected);
  expect(summary.failures[0]).toMatchObject({
    verdict: "unknown",
    baseline: expect.stringContaining("3.9.5"),
  });
  expect(junitOf(summary).includes("<error")).toBe(expected === "unknown");
  expect(summary.triage!.suggested).toHaveLength(expected === "unknown" ? 1 : 0);
});

test("another job stands in for one that lacked time", async () => {
  expect(await night(own, (job) => isSeed1(job) && busy)).toMatchObject({ outcome: "holds", added: [] });
});

test.each([thrown, wrongDigest])(
  "the offered entry accepts a symptom, which is not repeated",
  async (seen) => {
    const sees = (job: Job) => isSeed1(job) && (isOwn(job) || seen === wrongDigest) && seen;
    const { summary } = await night(own, sees);
    const accepted = summary.triage!.suggested;
    expect(await night(own, sees, { ...noTriage, accepted })).toMatchObject({ outcome: "holds", added: [] });
  },
);
