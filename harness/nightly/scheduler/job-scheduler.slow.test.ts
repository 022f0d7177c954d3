import * as fc from "fast-check";
import { spawn } from "node:child_process";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { thisOwner } from "../../../clusters/index.ts";
import { nightlyFiles, type JobResult } from "../../../results/nightly/index.ts";
import type { Job } from "../plan/job.ts";
import type { NightlyPlan } from "../plan/plan.ts";
import { job, standIn } from "../testing/jobs.ts";
import { localExecutor } from "./job-executor.ts";
import { notRun } from "./job-result.ts";
import { runJobs, type NightlyRunOutcome, type JobSchedulerOptions } from "./job-scheduler.ts";
import { readJournal } from "./journal.ts";
import type { NightlyRun } from "./nightly-file.ts";

/** For the tests of time limits: even a busy machine starts a process in this time. */
const startMsMax = 10_000;

let folder = "";
let program: { readonly command: readonly string[]; readonly calls: string };
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-nightly-"));
  program = standIn(folder);
  for (const part of [nightlyFiles.runs, nightlyFiles.logs]) mkdirSync(join(folder, part));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const plan: NightlyPlan = { attempts: 3, keep: {}, runs: [], explorations: [], reproductions: [] };

function nightlyRunOf(jobs: readonly Job[]): NightlyRun {
  const startedAt = "2026-01-01T00:00:00.000Z";
  return { directory: folder, name: "test", written: {}, plan, seed: 1, startedAt, jobs, zabcheck: "0" };
}

function nightlyRun(
  jobs: readonly Job[],
  more: Partial<JobSchedulerOptions> = {},
): Promise<NightlyRunOutcome> {
  const journal = join(folder, nightlyFiles.journal);
  return runJobs({
    nightlyRun: nightlyRunOf(jobs),
    state: existsSync(journal) ? readJournal(journal) : undefined,
    executor: localExecutor({ directory: folder, command: program.command }),
    capacity: { memoryBytes: 100, processors: 4 },
    budgetMs: undefined,
    interruption: new AbortController().signal,
    observer: { started() {}, postponed() {}, ended() {}, note() {} },
    makeRoom() {},
    retries: () => [],
    storeJobs: () => {},
    backoffMs: 10,
    ...more,
  });
}

function callsOf(id: string): number {
  if (!existsSync(program.calls)) return 0;
  return readFileSync(program.calls, "utf8")
    .split("\n")
    .filter((line) => line.endsWith(` ${id}`)).length;
}

/** Runs a nightly run, and interrupts it when its jobs have come far enough. */
async function interruptedNightlyRun(
  jobs: readonly Job[],
  isDue: () => boolean,
  more: Partial<JobSchedulerOptions> = {},
): Promise<NightlyRunOutcome> {
  const interruption = new AbortController();
  const outcome = nightlyRun(jobs, { ...more, interruption: interruption.signal });
  try {
    await expect.poll(isDue).toBe(true);
  } finally {
    interruption.abort();
  }
  return outcome;
}

function told({ results }: NightlyRunOutcome, id: string): Pick<JobResult, "status" | "verdict"> {
  const { status, verdict } = results.get(id)!;
  return { status, verdict };
}

test("every job gets its verdict, whatever the others do", { tags: "soak" }, async () => {
  const jobs = [
    job("good", ["holds"]),
    job("bad", ["violates"]),
    job("undecided", ["unknown"]),
    job("hanging", ["hangs"], { limitMs: startMsMax }),
    job("deaf", ["deaf"], { limitMs: startMsMax, graceMs: 300 }),
    job("broken", ["crashes"]),
    job("killed", ["dies"]),
    job("misspelt", ["refuses"]),
    job("missing", ["absent"]),
    job("greedy", ["eats"], { processBytes: 2 ** 28 }),
  ];
  const outcome = await nightlyRun(jobs);
  expect(outcome.ending).toBe("finished");
  expect(Object.fromEntries(jobs.map(({ id }) => [id, told(outcome, id)]))).toEqual({
    good: { status: "done", verdict: "holds" },
    bad: { status: "done", verdict: "violated" },
    undecided: { status: "done", verdict: "unknown" },
    hanging: { status: "hung", verdict: "unknown" },
    deaf: { status: "hung", verdict: "unknown" },
    broken: { status: "crashed", verdict: "unknown" },
    killed: { status: "crashed", verdict: "unknown" },
    misspelt: { status: "refused", verdict: "unknown" },
    missing: { status: "could not start", verdict: "unknown" },
    greedy: { status: "out of memory", verdict: "unknown" },
  });
  const detail = (id: string): string => outcome.results.get(id)?.detail ?? "";
  expect(detail("hanging")).toBe("it did not end within 10 s");
  expect(detail("deaf")).toContain("and had to be killed");
  expect(detail("killed")).toContain("killed by SIGKILL; its partial history has no violation");
  expect(detail("broken")).toContain("exit code 70: internal error");
  expect(detail("misspelt")).toContain("unknown fault 'flood'");
  expect(detail("missing")).toContain("no Docker Engine answers");
  expect(outcome.results.get("killed")).toMatchObject({ operations: 3 });
  expect(outcome.results.get("deaf")?.directory).toMatch(/^runs\/deaf\/register\//);
  // Jobs that could not start were tried as often as the plan says, and all others once.
  expect(callsOf("missing")).toBe(3);
  for (const { id } of jobs) if (id !== "missing") expect([id, callsOf(id)]).toEqual([id, 1]);
});

test("a violation is never retried", async () => {
  const outcome = await nightlyRun([job("bad", ["violates"])]);
  expect([told(outcome, "bad").verdict, callsOf("bad"), outcome.starts.get("bad")]).toEqual([
    "violated",
    1,
    1,
  ]);
});

test("runs as many jobs together as processors and memory allow", async () => {
  let [running, most] = [0, 0];
  const observer = {
    started: () => void (most = Math.max(most, ++running)),
    ended: () => running--,
    postponed() {},
    note() {},
  };
  const jobs = Array.from({ length: 6 }, (_, i) => job(`job-${i}`, ["sleeps", "200"], { memoryBytes: 40 }));
  await nightlyRun(jobs, { observer, capacity: { memoryBytes: 100, processors: 8 } });
  expect(most).toBe(2);
  rmSync(join(folder, nightlyFiles.journal));
  most = 0;
  await nightlyRun(jobs, { observer, capacity: { memoryBytes: 1000, processors: 3 } });
  expect(most).toBe(3);
});

test("an interrupted nightly run resumes with the remaining jobs, and repeats nothing", async () => {
  const jobs = [job("first", ["holds"]), job("second", ["hangs"]), job("third", ["holds"])];
  const one = { memoryBytes: 1, processors: 1 };
  const cut = await interruptedNightlyRun(jobs, () => callsOf("second") > 0, { capacity: one });
  expect(cut.ending).toBe("ended early");
  expect(jobs.map(({ id }) => told(cut, id).status)).toEqual(["done", "not run", "not run"]);
  expect(readJournal(join(folder, nightlyFiles.journal)).finished).toBe(false);
  jobs[1] = job("second", ["holds"]);
  const rest = await nightlyRun(jobs, { capacity: one });
  expect(jobs.map(({ id }) => told(rest, id).status)).toEqual(["done", "done", "done"]);
  expect(jobs.map(({ id }) => callsOf(id))).toEqual([1, 2, 1]);
  expect(readJournal(join(folder, nightlyFiles.journal)).finished).toBe(true);
});

test("keeps a violation that an interrupted job has found", async () => {
  const jobs = [job("bad", ["confesses"]), job("slow", ["hangs"])];
  const outcome = await interruptedNightlyRun(jobs, () => jobs.every(({ id }) => callsOf(id) > 0));
  expect(told(outcome, "bad")).toEqual({ status: "ended early", verdict: "violated" });
  const journal = readJournal(join(folder, nightlyFiles.journal));
  expect([...journal.results.keys()]).toEqual(["bad"]);
});

test(
  "starts no job that would not end in time, and ends running jobs when the time is up",
  { tags: "soak" },
  async () => {
    const jobs = [
      job("quick", ["sleeps", "100"]),
      job("long", ["hangs"], { expectedMs: 1000 }),
      job("late", ["holds"], { expectedMs: 60_000 }),
    ];
    const outcome = await nightlyRun(jobs, { budgetMs: startMsMax });
    expect(outcome.ending).toBe("out of time");
    expect(jobs.map(({ id }) => told(outcome, id).status)).toEqual(["done", "ended early", "not run"]);
    expect(outcome.results.get("late")?.detail).toBe("there was no time left");
    expect(callsOf("late")).toBe(0);
    // Such a nightly run is finished.
    expect(readJournal(join(folder, nightlyFiles.journal)).finished).toBe(true);
  },
);

test(
  "a plan that fills its time lets a job run over, and leaves out what does not fit, up to a half",
  { tags: "soak" },
  async () => {
    const filling = (jobs: readonly Job[]) =>
      nightlyRun(jobs, {
        nightlyRun: { ...nightlyRunOf(jobs), plan: { ...plan, fillsTime: true } },
        capacity: { memoryBytes: 100, processors: 1 },
        budgetMs: 1000,
        state: undefined,
      });
    const late = (id: string, expectedMs: number): Job => job(id, ["holds"], { expectedMs });
    const long = job("long", ["sleeps", "1500"], { expectedMs: 10 });
    const outcome = await filling([long, late("a", 5), late("c", 5)]);
    expect([outcome.ending, [...outcome.results.keys()], told(outcome, "long").status]).toEqual([
      "finished",
      ["long"],
      "done",
    ]);
    expect(told(await filling([long, late("b", 11)]), "b").status).toBe("not run");
  },
);

test("ends early if only jobs are left that would take too long", async () => {
  const start = performance.now();
  const outcome = await nightlyRun([job("late", ["holds"], { expectedMs: 60_000 })], { budgetMs: 50_000 });
  expect(outcome.ending).toBe("out of time");
  expect(performance.now() - start).toBeLessThan(20_000);
});

test("a full disk ends the nightly run cleanly after old runs were deleted; the nightly run resumes when there is space", async () => {
  let free = 100;
  let asked = 0;
  const jobs = [job("first", ["holds"]), job("second", ["holds"])];
  const outcome = await nightlyRun(jobs, {
    capacity: { memoryBytes: 1, processors: 1 },
    free: () => free,
    freeBytesMin: 50,
    makeRoom: () => {
      asked++;
    },
    observer: { started() {}, ended: () => void (free = 10), postponed() {}, note() {} },
  });
  expect(outcome.ending).toBe("the disk is full");
  expect(asked).toBeGreaterThan(0);
  expect(jobs.map(({ id }) => told(outcome, id))).toEqual([
    { status: "done", verdict: "holds" },
    { status: "not run", verdict: "unknown" },
  ]);
  free = 10;
  const rest = await nightlyRun(jobs, {
    free: () => free,
    freeBytesMin: 50,
    makeRoom: () => void (free = 60),
  });
  expect(rest.ending).toBe("finished");
  expect([callsOf("first"), callsOf("second")]).toEqual([1, 1]);
});

test("repeats a job that failed because the disk was full", async () => {
  let free = 100;
  const jobs = [job("crashing", ["crashes"])];
  const filling = { started: () => void (free = 10), ended() {}, postponed() {}, note() {} };
  const outcome = await nightlyRun(jobs, { free: () => free, freeBytesMin: 50, observer: filling });
  expect([outcome.ending, told(outcome, "crashing").status]).toEqual(["the disk is full", "not run"]);
});

test("a process that cannot be started is the failure of its job", async () => {
  const outcome = await nightlyRun([job("good", ["holds"])], {
    executor: localExecutor({ directory: folder, command: [join(folder, "no-such-program")] }),
  });
  expect(told(outcome, "good")).toEqual({ status: "crashed", verdict: "unknown" });
  expect(outcome.results.get("good")?.detail).toContain("cannot be started");
});

test("after the supervisor's death, a job counts as done if its run was, and otherwise runs again", async () => {
  const journal = join(folder, nightlyFiles.journal);
  const jobs = [job("done", ["holds"]), job("cut", ["hangs"])];
  // Both jobs are started by a process that, according to its journal, dies before either has ended.
  await interruptedNightlyRun(jobs, () => callsOf("cut") > 0 && readJournal(journal).results.has("done"));
  const lines = readFileSync(journal, "utf8").split("\n");
  writeFileSync(journal, lines.filter((line) => !line.includes('"ended"')).join("\n"));
  jobs[1] = job("cut", ["holds"]);
  const outcome = await nightlyRun(jobs);
  expect(jobs.map(({ id }) => told(outcome, id).status)).toEqual(["done", "done"]);
  expect([callsOf("done"), callsOf("cut")]).toEqual([1, 2]);
});

test("ends a process that has outlived its supervisor before its job runs again", async () => {
  const orphan = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], {
    detached: true,
    stdio: "ignore",
  });
  const ended = new Promise((resolve) => orphan.once("exit", (_, signal) => resolve(signal)));
  await new Promise((resolve) => orphan.once("spawn", resolve));
  const at = new Date().toISOString();
  const journal = join(folder, nightlyFiles.journal);
  const line = { event: "running", at, job: "lost", owner: thisOwner(orphan.pid) };
  appendFileSync(
    journal,
    `${JSON.stringify({ event: "started", at, job: "lost" })}\n${JSON.stringify(line)}\n`,
  );
  const outcome = await nightlyRun([job("lost", ["holds"], { graceMs: 300 })]);
  expect(await ended).toBe("SIGKILL");
  expect([told(outcome, "lost").status, outcome.starts.get("lost")]).toEqual(["done", 2]);
});

test("in whichever order jobs end, each runs once, and they fit the machine", async () => {
  const needs = fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(fc.scheduler(), needs, async (order, processors) => {
      rmSync(join(folder, nightlyFiles.journal), { force: true });
      const jobs = processors.map((count, i) => job(`job-${i}`, [], { processors: count }));
      const performed: string[] = [];
      let busy = 0;
      const outcome = nightlyRun(jobs, {
        executor: {
          async perform(each) {
            performed.push(each.id);
            expect((busy += each.processors)).toBeLessThanOrEqual(4);
            await order.schedule(Promise.resolve(), each.id);
            busy -= each.processors;
            return { kind: "ended", result: { ...notRun(each, ""), status: "done" } };
          },
          forget: () => order.schedule(Promise.resolve()),
        },
      });
      const { results } = await order.waitFor(outcome);
      expect(performed.toSorted()).toEqual(jobs.map(({ id }) => id));
      expect([...results.values()].filter(({ status }) => status !== "done")).toEqual([]);
    }),
    { numRuns: 30 },
  );
});

test("retries come last, and may run over the time of a plan that fills it", async () => {
  const retry = job("a~retry", ["holds"], { retryOf: "a", expectedMs: 10 * startMsMax });
  const { jobs, results, ending } = await nightlyRun([], {
    nightlyRun: { ...nightlyRunOf([job("a", ["unknown"])]), plan: { ...plan, fillsTime: true } },
    budgetMs: startMsMax,
    retries: (_, ended) => (ended.has("a") ? [retry] : []),
  });
  expect([ending, ...jobs.map(({ id }) => results.get(id)?.verdict)]).toEqual([
    "finished",
    "unknown",
    "holds",
  ]);
});

test("a job that is added on the way is stored, and goes before the waiting ones", async () => {
  const added = job("b~reach1", ["holds"], { purpose: "reach" });
  const log: string[] = [];
  await nightlyRun([job("a", ["holds"]), job("b", ["holds"])], {
    capacity: { memoryBytes: 100, processors: 1 },
    steer: async (jobs) => (jobs.includes(added) ? [] : [added]),
    storeJobs: (jobs) => log.push(`stored ${jobs.length}`),
    observer: { started: ({ id }) => log.push(id), postponed() {}, ended() {}, note() {} },
  });
  expect(log).toEqual(["a", "stored 3", "b~reach1", "b"]);
});
