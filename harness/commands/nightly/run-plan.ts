import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { InputError, plural, redact } from "../../../model/index.ts";
import { type JobResult, verdictsOf, type NightlySummary } from "../../../results/nightly/index.ts";
import type { RunOptions } from "../../run/spec.ts";
import { tryCleanup } from "../../io/terminal/cleanup.ts";
import { printNote } from "../../io/terminal/command-line.ts";
import type { GivenOptions } from "../../io/terminal/given-options.ts";
import { exitCodeOf, exitCodes } from "../../io/terminal/exit-codes.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { ownCommand } from "../../io/terminal/own-command.ts";
import { commandOf, printSummary } from "../../io/terminal/summary.ts";
import { printVerdictsAsJson } from "../../io/terminal/verdicts.ts";
import { type Sources, readSources } from "../../nightly/coverage/sources.ts";
import type { Job } from "../../nightly/plan/job.ts";
import type { NightlyPlan, WrittenPlan } from "../../nightly/plan/plan.ts";
import { localExecutor, type JobExecutor } from "../../nightly/scheduler/job-executor.ts";
import { runJobs } from "../../nightly/scheduler/job-scheduler.ts";
import type { OwnedNightlyState } from "../../nightly/scheduler/journal.ts";
import { type Capacity, capacityOf } from "../../run/capacity.ts";
import { describeCapacity, requireFit } from "../../nightly/scheduler/capacity.ts";
import { type NightlyRun, writeNightlyRun } from "../../nightly/scheduler/nightly-file.ts";
import { openNightlyRun } from "../../nightly/scheduler/nightly.ts";
import { retain, retainCoverage } from "../../nightly/scheduler/retention.ts";
import { retriesOf } from "../../nightly/scheduler/retries.ts";
import { Steering } from "../../nightly/steering/steering.ts";
import { earlierNightlyRuns } from "../../nightly/summary/earlier-runs.ts";
import { nightlyTerminalSummary } from "../../nightly/summary/text.ts";
import { type TriageFile, afterTriage } from "../../nightly/summary/triage.ts";
import { completeSummary } from "./complete-summary.ts";
import { makeDisplay, type Display } from "./display.ts";
import { prepareImagesOf } from "./prepare-images.ts";
import { requirePartitions } from "./require-partitions.ts";
import { decidingOutcome, summarize } from "./summarize.ts";
import type { NightlyFlags } from "./flags.ts";

/** A plan that is known to be valid. `planName` is what the user has typed. */
interface CheckedPlan {
  readonly planName: string;
  readonly name: string;
  readonly written: WrittenPlan;
  readonly parsed: NightlyPlan;
  readonly triage: TriageFile;
}

/** Runs the plan or resumes it, prints the result, and sets the exit code. */
export async function runPlan(
  { planName, name, written, parsed, triage }: CheckedPlan,
  flags: NightlyFlags,
  build: RunOptions,
  given: GivenOptions,
): Promise<void> {
  // They are read now, because the checkout may change during the night.
  const sources = flags.sources === undefined ? undefined : readSources(flags.sources);
  // Otherwise each job would fail by itself. With a queue, only the workers need the build.
  if (build.distribution !== undefined && flags.queue === undefined && !existsSync(build.distribution))
    throw new InputError(`--distribution: ${build.distribution} does not exist`, "check the path");
  await requireEnvironment(parsed, flags);
  const { results, seed, fresh = false } = flags;
  const { nightlyRun, state, release } = await openNightlyRun({
    name,
    written,
    results,
    seed,
    fresh,
    isBuiltIn: !existsSync(planName),
    note: printNote,
  });
  try {
    const capacity = await capacityFor(nightlyRun, flags);
    const display = await announce(nightlyRun, state, capacity, flags);
    const command = commandOfNight(planName, nightlyRun.seed, capacity, flags, given);
    const summary = await executePlan(
      nightlyRun,
      state,
      display,
      { command, triage, sources, capacity },
      flags,
    );
    printResult(summary, nightlyRun, flags);
    process.exitCode = exitCodeOfNightlyRun(summary);
  } finally {
    release();
  }
}

async function announce(
  { directory, seed, jobs }: NightlyRun,
  state: OwnedNightlyState | undefined,
  capacity: Capacity,
  flags: NightlyFlags,
): Promise<Display> {
  const display = await makeDisplay(jobs.length, state?.results.size ?? 0, flags);
  display.note(
    state === undefined
      ? `nightly run ${directory}, seed ${seed}, ${plural(jobs.length, "job")}`
      : `resuming ${directory}: ${state.results.size} of ${jobs.length} jobs are done`,
  );
  if (flags.queue === undefined) display.note(describeCapacity(capacity));
  return display;
}

/** Makes the images. Throws if the plan's jobs could not start, so that no nightly run is created in vain. */
async function requireEnvironment(plan: NightlyPlan, { queue, quiet }: NightlyFlags): Promise<void> {
  if (queue === undefined) {
    const progress = quiet === true ? () => {} : printNote;
    await requirePartitions(plan, progress);
    await prepareImagesOf(plan, progress);
  } else {
    const { tryRedis } = await import("../../nightly/queue/address.ts");
    await tryRedis(queue);
  }
}

/** Throws OperationError if one of the jobs that the seed has drawn cannot fit. */
async function capacityFor({ plan, jobs }: NightlyRun, flags: NightlyFlags): Promise<Capacity> {
  // Every job goes into the queue at once. The workers enforce their own limits.
  if (flags.queue !== undefined) return { memoryBytes: Infinity, processors: Infinity };
  const { memory = plan.memory, processors = plan.processors } = flags;
  const capacity = await capacityOf(
    { memory, processors },
    jobs.some(({ usesDocker }) => usesDocker),
  );
  requireFit(jobs, capacity);
  return capacity;
}

function printResult(summary: NightlySummary, { directory }: NightlyRun, flags: NightlyFlags): void {
  if (flags.json === true)
    printVerdictsAsJson({ verdict: summary.verdict, checks: verdictsOf(summary), directory, summary });
  else printSummary(nightlyTerminalSummary(summary, directory, flags), flags);
}

/** The command that resumes this nightly run. Once that has ended, it runs the same jobs again. */
function commandOfNight(
  planName: string,
  seed: number,
  { processors }: Capacity,
  flags: NightlyFlags,
  given: GivenOptions,
): string {
  const omittedFlags = ["--seed", "--fresh", "--json", "--verbose", "--quiet"];
  const words = given.words(omittedFlags);
  // The size of the plan `docker` depends on the number of processors, so the command has to fix it.
  const usesAllProcessors = flags.processors === undefined && flags.queue === undefined;
  if (planName === "docker" && usesAllProcessors) words.push("--processors", String(processors));
  return commandOf("nightly", planName, ...words.map(redact), "--seed", String(seed));
}

/** What a nightly run needs besides its jobs. */
interface ExecutionInput {
  readonly capacity: Capacity;
  /** The command that resumes this nightly run. */
  readonly command: string;
  readonly triage: TriageFile;
  readonly sources: Sources | undefined;
}

/**
 * Runs the jobs, writes the summary, adds the code coverage, follows up on the failures, and deletes old
 * runs. The display is closed at the end.
 */
async function executePlan(
  nightlyRun: NightlyRun,
  state: OwnedNightlyState | undefined,
  display: Display,
  { command, triage, sources, capacity }: ExecutionInput,
  flags: NightlyFlags,
): Promise<NightlySummary> {
  const { plan, name } = nightlyRun;
  const { results, baseline, knownDefects } = flags;
  const { note } = display;
  const makeRoom = (): void => deleteEarlierRuns(nightlyRun, results, display);
  const storeJobs = (jobs: readonly Job[]): void => writeNightlyRun({ ...nightlyRun, jobs, resume: command });
  try {
    storeJobs(nightlyRun.jobs);
    const earlier = earlierNightlyRuns(results, nightlyRun, note);
    const budgetMs = flags.time ?? plan.time;
    const { executor, close } = await chooseExecutor(nightlyRun, flags, display);
    // Without a time limit, no time counts as left over, so the follow-up below shrinks nothing.
    const deadlineMs = performance.now() + (budgetMs ?? 0);
    const setup = { nightlyRun, state, makeRoom, executor, capacity, budgetMs, observer: display };
    const context = { baseline, sources, earlier, note };
    const steering = new Steering(nightlyRun, context);
    const triaged = (all: readonly Job[], ended: ReadonlyMap<string, JobResult>): typeof ended =>
      afterTriage(triage, nightlyRun.startedAt, all, ended);
    const jobs = withInterruption(
      (interruption) =>
        runJobs({
          ...setup,
          interruption,
          retries: (all, ended) => retriesOf(plan, all, triaged(all, ended)),
          steer: (all, ended) => steering.furtherJobs(all, triaged(all, ended)),
          storeJobs,
        }),
      note,
    );
    // The queue's connection must not stay open while the follow-up checks runs.
    await Promise.allSettled([jobs]);
    await tryCleanup(close, note);
    const outcome = await jobs;
    const first = summarize(nightlyRun, outcome, {
      earlier: earlier.map(({ summary }) => summary),
      command,
      knownDefects,
      triage,
      behaviour: await steering.comparison(outcome.results),
      baseline,
    });
    const withAllJobs = { ...nightlyRun, jobs: outcome.jobs };
    const summary = await completeSummary(withAllJobs, first, context, deadlineMs);
    await tryCleanup(() => {
      retainCoverage(results, nightlyRun, plan.keep);
      const { runs } = retain(results, name, plan.keep, Date.now());
      if (runs > 0) note(`${runs} old runs were deleted`);
    }, note);
    return summary;
  } finally {
    display.done();
  }
}

/** Frees the disk, but spares new violations, and the runs of this nightly run. */
function deleteEarlierRuns({ name, directory }: NightlyRun, results: string, display: Display): void {
  const { runs } = retain(results, name, { days: 0 }, Date.now(), (run) => run.startsWith(directory));
  if (runs > 0)
    display.note(`the disk is nearly full: ${runs} earlier runs without a new violation were deleted`);
}

interface Execution {
  readonly executor: JobExecutor;
  readonly close: () => Promise<void>;
}

/**
 * Jobs run on this machine, or on workers that take them from the queue. A job that is too large for one
 * worker waits for another.
 */
async function chooseExecutor(
  nightlyRun: NightlyRun,
  flags: NightlyFlags,
  display: Display,
): Promise<Execution> {
  if (flags.queue === undefined) {
    const { directory } = nightlyRun;
    const executor = localExecutor({ directory, command: ownCommand(), lasting: dirname(directory) });
    return { executor, close: async () => undefined };
  }
  // This module imports BullMQ, which only users of `--queue` have to install.
  const { openQueue } = await import("../../nightly/queue/queue-executor.ts");
  const executor = await openQueue(flags.queue, nightlyRun, display.note);
  return { executor, close: () => executor.close() };
}

function exitCodeOfNightlyRun(summary: NightlySummary): number {
  const { ending, jobs } = summary;
  const verdict = decidingOutcome(summary);
  if (verdict === "violated") return exitCodes.violated;
  const nothingStarted = jobs.every(({ status }) => status === "could not start");
  return ending === "the disk is full" || nothingStarted ? exitCodes.internal : exitCodeOf(verdict);
}
