import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { readServerLog } from "../../../checkers/servers/server-logs/index.ts";
import { omitUndefined, sumBy } from "../../../checkers/support/collections.ts";
import { checkedToEnd } from "../../../checkers/verdicts/verdict.ts";
import { type BlockingCall, blockingCallsFile, parseBlockingCalls } from "../../../clusters/index.ts";
import { plural } from "../../../model/index.ts";
import { runFiles } from "../../../results/index.ts";
import type {
  BehaviourComparison,
  CallDifference,
  ExceptionDifference,
  JobFailure,
  JobResult,
} from "../../../results/nightly/index.ts";
import { compilePatterns, readLogPatterns } from "../../run/analysis/log-patterns.ts";
import type { RunOptions } from "../../run/spec.ts";
import { stepFamily } from "../../schedules/schedule.ts";
import type { Job } from "../plan/job.ts";
import { newestRun } from "../scheduler/job-files.ts";
import { type Scenario, holdingJobs, observingJobs, scenarios } from "./comparison-jobs.ts";
import { type FoundCall, type Observation, callDifferences, exceptionDifferences } from "./differences.ts";
import { isOnBaseline } from "./symptoms.ts";

/** A difference counts if it has appeared in this many rounds, each with one job on either build. */
const roundsOfDifference = 3;
/** Only this many calls of a scenario are held, one for each changed method. */
const holdsMax = 3;
/** Of the plan's time. The jobs that hold a call count too. */
const timeShareMax = 1 / 5;

/** An observation, and the settings under which it was made. */
export type ObservedRun = Observation & { readonly settings: unknown };

export interface ComparedBuilds {
  readonly where: string;
  /** The options of one of the plan's runs on the build. */
  readonly planned: RunOptions;
  /** A stock release. */
  readonly baseline: string;
  /** The methods in which the two differ, as "DataTree.serialize"; undefined if they cannot be listed. */
  readonly changed: () => Promise<ReadonlySet<string> | undefined>;
  /** The expected time of all jobs of the plan. */
  readonly plannedMs: number;
  /** Undefined if the job has left no record of blocking calls. */
  readonly observe: (job: Job) => Promise<ObservedRun | undefined>;
}

/** What one scenario has shown so far. */
interface Progress {
  /** The jobs that it needs next. They may be running already. */
  readonly needed: readonly Job[];
  readonly ended: readonly Job[];
  /** The jobs that have held a call. */
  readonly held?: readonly Job[];
  /** What stays open without the needed jobs, as a clause. */
  readonly open: string;
  readonly problem?: string;
  readonly calls?: readonly CallDifference[];
  readonly exceptions?: readonly ExceptionDifference[];
}

/** The comparison as far as these results go, and the jobs that it needs next. */
export async function compareBuilds(
  builds: ComparedBuilds,
  results: ReadonlyMap<string, JobResult>,
): Promise<{ readonly comparison: BehaviourComparison; readonly needed: readonly Job[] }> {
  const all: Progress[] = [];
  for (const scenario of scenarios.filter(({ plannedMsMin }) => builds.plannedMs >= plannedMsMin)) {
    const known = new Set(all.flatMap(({ calls = [] }) => calls.map(keyOf)));
    const progress = await progressOf(scenario, builds, results, known);
    const spent = [...all, progress].flatMap(({ ended, held = [] }) => [...ended, ...held]);
    all.push(withinTime(progress, spent, builds.plannedMs, results));
    // One after the other, so that a difference which both show is held once.
    if (progress.needed.length > 0) break;
  }
  const ended = all.flatMap((each) => each.ended);
  const exceptions = all.flatMap((each) => each.exceptions ?? []);
  const comparison = omitUndefined({
    where: builds.where,
    with: `release ${builds.baseline}`,
    jobs: ended.map(({ id }) => id),
    seconds: sumBy(ended, ({ id }) => results.get(id)!.seconds),
    problem:
      all.length === 0
        ? "it needs a nightly run of ten minutes"
        : all.find(({ problem }) => problem)?.problem,
    calls: all.flatMap(({ calls = [] }) => calls),
    exceptions: exceptions.filter(
      ({ name }, at) => exceptions.findIndex((each) => each.name === name) === at,
    ),
  });
  return { comparison, needed: all.flatMap(({ needed }) => needed) };
}

/** Drops the needed jobs unless they are expected to end in time, at the pace of those that have ended. */
function withinTime(
  progress: Progress,
  spent: readonly Job[],
  plannedMs: number,
  results: ReadonlyMap<string, JobResult>,
): Progress {
  const { needed, open } = progress;
  const expectedMsOf = (jobs: readonly Job[]): number => sumBy(jobs, ({ expectedMs }) => expectedMs);
  const spentMs = sumBy(spent, ({ id }) => 1000 * results.get(id)!.seconds);
  const pace = spent.length === 0 ? 1 : spentMs / expectedMsOf(spent);
  const fits = spentMs + pace * expectedMsOf(needed) <= timeShareMax * plannedMs;
  // One job of a pair has ended, so the other one has been added already.
  const hasBegun = needed.some(({ id }) => spent.some((job) => job.id === id));
  if (needed.length === 0 || fits || hasBegun) return progress;
  const problem = `it was cut short, because it gets only a fifth of the time; ${open}`;
  return { ...progress, needed: [], problem };
}

/**
 * What went wrong in the first of these jobs, if the servers came to harm in each. Harmed servers are no measure
 * for the build. A known defect that leaves their data intact does not count.
 */
function failureOfAll(jobs: readonly Job[], results: ReadonlyMap<string, JobResult>): string | undefined {
  const failures = jobs.map(({ id }) => results.get(id)!.failed);
  const isHarm = ({ verdict, title }: JobFailure): boolean =>
    verdict === "violated" || title === checkedToEnd;
  if (!failures.every((failed) => failed.some(isHarm))) return undefined;
  const titles = failures[0]!.filter(({ verdict }) => verdict !== "unknown").map(({ title }) => title);
  return `${jobs[0]!.id} failed (${titles.join(", ")})`;
}

function keyOf({ change, call, by, name }: CallDifference): string {
  return [change, call, by, name].join(" ");
}

async function progressOf(
  scenario: Scenario,
  builds: ComparedBuilds,
  results: ReadonlyMap<string, JobResult>,
  known: ReadonlySet<string>,
): Promise<Progress> {
  const ended: Job[] = [];
  const onBuild: ObservedRun[] = [];
  const onBaseline: ObservedRun[] = [];
  let open = `the jobs "${scenario.name}" did not run`;
  const stop = (problem: string, needed: readonly Job[] = []): Progress => ({ needed, ended, problem, open });
  for (let round = 1; ; round++) {
    const pair = observingJobs(scenario, round, builds.planned, builds.baseline);
    if (pair.length < 2) return stop("its jobs do not fit the options of this nightly run");
    const hasEnded = ({ id }: Job): boolean => (results.get(id)?.status ?? "not run") !== "not run";
    ended.push(...pair.filter(hasEnded));
    if (!pair.every(hasEnded)) return stop("the nightly run ended before its jobs did", pair);
    for (const job of pair) {
      const { status, detail } = results.get(job.id)!;
      if (status !== "done") return stop(`${job.id} did not run to its end: ${detail}`);
      const observed = await builds.observe(job);
      if (observed === undefined) return stop(`the servers of ${job.id} have recorded no calls`);
      (job.purpose === "observe build" ? onBuild : onBaseline).push(observed);
    }
    if (!isDeepStrictEqual(onBuild[0]!.settings, onBaseline[0]!.settings))
      return stop("the two have different settings; give both the same with --config");

    const changed = await builds.changed();
    const found = callDifferences(onBuild, onBaseline, changed ?? new Set()).filter(
      ({ difference }) => !known.has(keyOf(difference)),
    );
    const exceptions = exceptionDifferences(onBuild, onBaseline);
    const failure = failureOfAll(ended.filter(isOnBaseline), results);
    const count = found.length + exceptions.length;
    const unconfirmed =
      count === 0
        ? []
        : `${plural(count, "difference")} after ${round} of ${roundsOfDifference} rounds, unconfirmed`;
    open = [failure ?? [], unconfirmed].flat().join("; ");
    if (open !== "" && round < roundsOfDifference) continue;
    const problem =
      failure === undefined
        ? changed === undefined && unlisted
        : `it was cut short, because ${failure}, and so did its repetitions`;
    return {
      ended,
      exceptions,
      ...(problem && { problem }),
      ...withHolds(found, scenario, builds.planned, results),
    };
  }
}

const unlisted = "the changed methods are not listed, so closes, writes and stacks are left out";

/**
 * A new monitor or thread can spread a stall. A call that has only new callers stalls what it did before, and
 * holding it would blame the build for a flaw of the baseline.
 */
function isWorthHolding({ difference: { change, by } }: FoundCall): boolean {
  return change === "new" && by !== "stack";
}

function withHolds(
  found: readonly FoundCall[],
  scenario: Scenario,
  planned: RunOptions,
  results: ReadonlyMap<string, JobResult>,
): Pick<Progress, "calls" | "needed" | "held" | "open"> {
  const byMethod = Map.groupBy(found.filter(isWorthHolding), ({ difference }) => difference.changedMethod);
  const toHold = [...byMethod.values()].map(([first]) => first).slice(0, holdsMax);
  const needed: Job[] = [];
  const ended = new Map<string, Job>();
  const calls = found.map((each): CallDifference => {
    const { difference, example } = each;
    const name = `${difference.call}-${difference.by}-${difference.name}`;
    const attempts = toHold.includes(each) ? holdingJobs(scenario, example, planned, name) : [];
    const tried = attempts.flatMap(({ id }) =>
      results.has(id) ? { job: id, outcome: outcomeOfHold(results.get(id)!) } : [],
    );
    for (const job of attempts) if (results.has(job.id)) ended.set(job.id, job);
    const [held] = tried.toSorted((a, b) => outcomes.indexOf(a.outcome) - outcomes.indexOf(b.outcome));
    const next = attempts[tried.length];
    if (next !== undefined && held?.outcome !== "violated") needed.push(next);
    return { ...difference, ...(held && { held }) };
  });
  // One at a time, so that each starts only if the time allows it.
  return {
    calls,
    needed: needed.slice(0, 1),
    held: [...ended.values()],
    open: "not every new call was held",
  };
}

/** The most telling first. */
const outcomes = ["violated", "holds", "undecided"] as const;

function outcomeOfHold({ verdict, evidence }: JobResult): (typeof outcomes)[number] {
  // The job's steps are faults too, but they hold nothing.
  const wasHeld = evidence?.faults.some(
    ({ family, outcome }) => family !== stepFamily && outcome === "applied",
  );
  return wasHeld === true && (verdict === "violated" || verdict === "holds") ? verdict : "undecided";
}

/** Reads what the servers of a job have done. `nightlyRun` is the nightly run's directory. */
export async function readObservation(nightlyRun: string, job: Job): Promise<ObservedRun | undefined> {
  const run = newestRun(nightlyRun, job);
  if (run?.manifest.kind !== "run") return undefined;
  const { cluster, spec, build } = run.manifest;
  const patterns = compilePatterns(readLogPatterns(spec["logPatterns"] ?? []));
  const calls: BlockingCall[] = [];
  const exceptions = new Map<string, number>();
  for (const server of cluster.servers) {
    const folder = join(run.directory, runFiles.servers, server);
    const record = join(folder, "logs", blockingCallsFile);
    if (!existsSync(record)) return undefined;
    calls.push(...parseBlockingCalls(readFileSync(record, "utf8")));
    const log = await readServerLog(join(folder, "server.log"), { server, patterns });
    for (const [name, count] of log?.exceptions ?? [])
      exceptions.set(name, (exceptions.get(name) ?? 0) + count);
  }
  return { job: job.id, calls, exceptions, settings: build?.settings };
}
