import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { readServerLog } from "../../../checkers/servers/server-logs/index.ts";
import { omitUndefined, sumBy } from "../../../checkers/support/collections.ts";
import { type BlockingCall, blockingCallsFile, parseBlockingCalls } from "../../../clusters/index.ts";
import { runFiles } from "../../../results/index.ts";
import type {
  BehaviourComparison,
  CallDifference,
  ExceptionDifference,
  JobResult,
} from "../../../results/nightly/index.ts";
import { compilePatterns, readLogPatterns } from "../../run/analysis/log-patterns.ts";
import type { RunOptions } from "../../run/spec.ts";
import { stepFamily } from "../../schedules/schedule.ts";
import type { Job } from "../plan/job.ts";
import { newestRun } from "../scheduler/job-files.ts";
import { type Scenario, holdingJobs, observingJobs, scenarios } from "./comparison-jobs.ts";
import { type FoundCall, type Observation, callDifferences, exceptionDifferences } from "./differences.ts";

/** A difference counts if it has appeared in this many rounds, each with one job on either build. */
const roundsOfDifference = 3;
/** Only this many calls of a scenario are held, one for each changed method. */
const holdsMax = 3;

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
    all.push(await progressOf(scenario, builds, results, known));
    // One after the other, so that a difference which both show is held once.
    if (all.at(-1)!.needed.length > 0) break;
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
  const stop = (problem: string, needed: readonly Job[] = []): Progress => ({ needed, ended, problem });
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
    if (found.length + exceptions.length > 0 && round < roundsOfDifference) continue;
    const problem = "the changed methods are not listed, so closes, writes and stacks are left out";
    return {
      ended,
      exceptions,
      ...(changed === undefined && { problem }),
      ...withHolds(found, scenario, builds.planned, results),
    };
  }
}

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
): Pick<Progress, "calls" | "needed"> {
  const byMethod = Map.groupBy(found.filter(isWorthHolding), ({ difference }) => difference.changedMethod);
  const toHold = [...byMethod.values()].map(([first]) => first).slice(0, holdsMax);
  const needed: Job[] = [];
  const calls = found.map((each): CallDifference => {
    const { difference, example } = each;
    const name = `${difference.call}-${difference.by}-${difference.name}`;
    const attempts = toHold.includes(each) ? holdingJobs(scenario, example, planned, name) : [];
    const tried = attempts.flatMap(({ id }) =>
      results.has(id) ? { job: id, outcome: outcomeOfHold(results.get(id)!) } : [],
    );
    const [held] = tried.toSorted((a, b) => outcomes.indexOf(a.outcome) - outcomes.indexOf(b.outcome));
    const next = attempts[tried.length];
    if (next !== undefined && held?.outcome !== "violated" && !needed.some(({ id }) => id === next.id))
      needed.push(next);
    return { ...difference, ...(held && { held }) };
  });
  return { calls, needed };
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
