import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { sumBy } from "../../../checkers/support/collections.ts";
import { livenessOf, thisOwner, type Owner } from "../../../clusters/index.ts";
import { OperationError, messageOf } from "../../../model/index.ts";
import { nightlyFiles, type NightlyEnding, type JobResult } from "../../../results/nightly/index.ts";
import { type Job, plannedMsOf } from "../plan/job.ts";
import { killGroup } from "./child.ts";
import { freeBytes, freeBytesMin, Reserve } from "./disk-space.ts";
import type { JobExecutor } from "./job-executor.ts";
import { noTimeLeft, notRun, resultOfOrphan, type JobOutcome } from "./job-result.ts";
import { Journal, type OwnedJournalLine, type OwnedNightlyState } from "./journal.ts";
import type { Capacity } from "../../run/capacity.ts";
import { nextJob } from "./next-job.ts";
import type { NightlyRun } from "./nightly-file.ts";

/*
 * A nightly run can be interrupted and resumed. A *session* is the part of it that one process of zabcheck
 * supervises. An *orphan* is a job that an earlier session has started, and whose end it has not recorded.
 */

/** Receives notifications about jobs, for the display. */
export interface JobListener {
  /** Called for each attempt, so possibly several times for one job. */
  started(job: Job): void;
  /** The job could not start, and will be tried again after a pause. */
  postponed(job: Job, reason: string): void;
  /** The job has its final result, which is already in the journal. */
  ended(job: Job, result: JobResult): void;
  note(line: string): void;
}

export interface JobSchedulerOptions {
  readonly nightlyRun: NightlyRun;
  /** The results of earlier sessions; undefined for a new nightly run. */
  readonly state: OwnedNightlyState | undefined;
  readonly executor: JobExecutor;
  readonly capacity: Capacity;
  /** The time limit of the whole nightly run, in ms. Undefined for no limit. */
  readonly budgetMs: number | undefined;
  readonly interruption: AbortSignal;
  readonly observer: JobListener;
  /** Deletes runs. Called when disk space runs out. */
  readonly makeRoom: () => void;
  /** Called once, when no other job is left to start. Returns the jobs to add. */
  readonly retries: (jobs: readonly Job[], results: ReadonlyMap<string, JobResult>) => readonly Job[];
  /** Called when jobs have ended, one call at a time. Returns the jobs to add. */
  readonly steer?: (jobs: readonly Job[], results: ReadonlyMap<string, JobResult>) => Promise<readonly Job[]>;
  /** Stores the list of jobs, before an added one runs. */
  readonly storeJobs: (jobs: readonly Job[]) => void;
  /** For tests: returns the free space. */
  readonly free?: (folder: string) => number;
  readonly freeBytesMin?: number;
  readonly backoffMs?: number;
}

export interface NightlyRunOutcome {
  readonly ending: NightlyEnding;
  /** Those of the plan, and then the added ones. */
  readonly jobs: readonly Job[];
  /** The result of every job, except those that a plan with `fillsTime` has dropped. */
  readonly results: ReadonlyMap<string, JobResult>;
  readonly starts: ReadonlyMap<string, number>;
}

/** The delay before a job that could not start is started again. It doubles each time. */
const defaultBackoffMs = 2000;
const backoffMsMax = 60_000;
const idleMs = 1000;
/** The maximum delay of setTimeout: three and a half weeks. */
const timerMsMax = 2 ** 31 - 1;

/**
 * Runs a nightly run's jobs, as many at a time as memory and processors allow. Each step is written to the
 * journal before it is taken. Each job has its own process, so a failure affects only that job. The nightly
 * run ends early if it is interrupted, if its time is up, or if the disk is full. Then running jobs are asked
 * to end, and their results are kept.
 *
 * A plan with `fillsTime` has as many jobs as are expected to fit into its time. On a slow machine they do
 * not fit, which is no failure. So the scheduler learns how slow the machine is, starts only jobs that still
 * fit, lets them finish, and drops the rest.
 */
export async function runJobs(options: JobSchedulerOptions): Promise<NightlyRunOutcome> {
  const scheduler = new JobScheduler(options);
  return scheduler.run();
}

class JobScheduler {
  readonly #options: JobSchedulerOptions;
  readonly #journal: Journal;
  /**
   * Disk space that is held back, and released when the disk is full, so that the journal can still be
   * written.
   */
  readonly #diskReserve: Reserve;
  // These three are by job id, and include the earlier sessions of a resumed nightly run.
  readonly #results: Map<string, JobResult>;
  readonly #starts: Map<string, number>;
  /** How often a job could not start. */
  readonly #failedStartCounts: Map<string, number>;
  readonly #running = new Map<Job, Promise<void>>();
  readonly #stop = new AbortController();
  #jobs: readonly Job[];
  #hasRetried = false;
  /** The latest call of `steer`. */
  #steering: Promise<void> = Promise.resolve();
  #waiting: { readonly job: Job; readonly notBeforeMs: number; readonly failedStart?: JobResult }[] = [];
  /** Why the run ends before all jobs are done. No job starts after this is set. */
  #ending: NightlyEnding | undefined;

  constructor(options: JobSchedulerOptions) {
    const { nightlyRun, state } = options;
    this.#options = options;
    this.#jobs = nightlyRun.jobs;
    this.#diskReserve = new Reserve(nightlyRun.directory);
    this.#journal = new Journal(join(nightlyRun.directory, nightlyFiles.journal));
    this.#results = new Map(state?.results);
    this.#starts = new Map(state?.starts);
    this.#failedStartCounts = new Map(state?.postponed);
  }

  async run(): Promise<NightlyRunOutcome> {
    const { nightlyRun, state, interruption, budgetMs = Infinity } = this.#options;
    this.#writeJournal({ event: "session", at: now(), owner: thisOwner() });
    this.#diskReserve.allocate();
    const interrupted = (): void => this.#end("ended early");
    interruption.addEventListener("abort", interrupted);
    if (interruption.aborted) interrupted();

    // The earlier sessions have used a part of the time.
    const leftMs = Math.max(0, budgetMs - (state?.activeMs ?? 0));
    const deadlineMs = performance.now() + leftMs;
    const timer = this.#scheduleEndOfTime(leftMs);
    try {
      await this.#adoptOrphans(state);
      this.#waiting = nightlyRun.jobs
        .filter(({ id }) => !this.#results.has(id))
        .toSorted((a, b) => Number(b.purpose !== undefined) - Number(a.purpose !== undefined))
        .map((job) => ({ job, notBeforeMs: 0 }));
      if (this.#results.size > 0) await this.#steer();
      await this.#runWaitingJobs(deadlineMs);
      return this.#finishSession();
    } catch (error) {
      // The other jobs must end while the journal is still open.
      this.#end("ended early");
      await Promise.allSettled(this.#running.values());
      throw error;
    } finally {
      clearTimeout(timer);
      interruption.removeEventListener("abort", interrupted);
      this.#diskReserve.release();
      this.#journal.close();
    }
  }

  /** Returns the timer that ends the running jobs at the deadline, if they must end there. */
  #scheduleEndOfTime(leftMs: number): NodeJS.Timeout | undefined {
    const { nightlyRun, budgetMs } = this.#options;
    if (budgetMs === undefined) return undefined;
    // A job that only fills the time may run over, because half a run proves nothing.
    if (nightlyRun.plan.fillsTime === true) return undefined;
    return setTimeout(() => this.#end("out of time"), Math.min(timerMsMax, leftMs));
  }

  /** Ends the processes that an earlier session left running, and uses their results. */
  async #adoptOrphans(state: OwnedNightlyState | undefined): Promise<void> {
    const { nightlyRun, observer } = this.#options;
    await Promise.all(
      [...(state?.underWay ?? [])].map(async ([id, owner]) => {
        const job = nightlyRun.jobs.find((job) => job.id === id);
        if (job === undefined) return;
        if (owner !== null) await endOrphan(owner, job.graceMs);
        const result = resultOfOrphan(job, nightlyRun.directory);
        if (result === undefined) observer.note(`${id} was interrupted and runs again`);
        else this.#record(job, result);
      }),
    );
  }

  /** Resolves when no job runs, and none will start any more. */
  async #runWaitingJobs(deadlineMs: number): Promise<void> {
    for (;;) {
      this.#startJobs(deadlineMs);
      // The end of a job frees capacity. A waiting job may also become ready by time alone.
      const wakeUps = [...this.#running.values()];
      if (this.#waiting.length > 0 && this.#ending === undefined) wakeUps.push(sleep(idleMs));
      if (wakeUps.length === 0) return;
      await Promise.race(wakeUps);
    }
  }

  /** Starts as many jobs as fit now. Ends the nightly run if time or disk space allows no further job. */
  #startJobs(deadlineMs: number): void {
    while (this.#ending === undefined) {
      const nowMs = performance.now();
      const slowness = this.#slowness();
      // A job that would not end in time is not started.
      const inTime = this.#waiting.filter(
        ({ job }) => nowMs + slowness * job.expectedMs <= deadlineMs || this.#mayRunOver(job),
      );
      // Ending the nightly run would stop the running jobs, so we wait until they are done.
      if (inTime.length === 0 && this.#running.size === 0) {
        if (this.#queueRetries()) continue;
        if (this.#waiting.length > 0) this.#end("out of time");
        return;
      }

      const ready = inTime.filter(({ notBeforeMs }) => notBeforeMs <= nowMs).map(({ job }) => job);
      const job = nextJob(ready, [...this.#running.keys()], this.#options.capacity);
      if (job === undefined || !this.#freeSpaceOrEnd()) return;

      this.#waiting = this.#waiting.filter((each) => each.job !== job);
      this.#running.set(job, this.#runJob(job));
    }
  }

  /** A plan that fills its time leaves none for retries and repetitions. */
  #mayRunOver({ retryOf, repeats }: Job): boolean {
    return (retryOf ?? repeats) !== undefined && this.#options.nightlyRun.plan.fillsTime === true;
  }

  /** False if there are none, or if they have been queued before. */
  #queueRetries(): boolean {
    if (this.#hasRetried) return false;
    this.#hasRetried = true;
    const retries = this.#options.retries(this.#jobs, this.#results);
    for (const { retryOf } of retries)
      this.#options.observer.note(`${retryOf!} has left something undecided, and is tried once more`);
    this.#add(retries);
    return retries.length > 0;
  }

  #steer(): Promise<void> {
    const previous = this.#steering;
    const next = async (): Promise<void> => {
      await previous;
      if (this.#ending !== undefined) return;
      this.#add((await this.#options.steer?.(this.#jobs, this.#results)) ?? []);
    };
    return (this.#steering = next());
  }

  #add(jobs: readonly Job[]): void {
    if (jobs.length === 0) return;
    this.#jobs = [...this.#jobs, ...jobs];
    this.#options.storeJobs(this.#jobs);
    for (const job of jobs.toReversed()) {
      // Unless a plan only fills its time, it owes each of its own jobs, so a repetition must not take theirs.
      const isLast = job.repeats !== undefined && this.#options.nightlyRun.plan.fillsTime !== true;
      this.#waiting.splice(isLast ? Infinity : 0, 0, { job, notBeforeMs: 0 });
    }
  }

  /** How many times longer than expected the jobs so far have taken; at least 1. */
  #slowness(): number {
    if (this.#options.nightlyRun.plan.fillsTime !== true) return 1;
    const done = this.#jobs.filter(({ id }) => this.#results.has(id));
    const tookMs = sumBy(done, ({ id }) => 1000 * this.#results.get(id)!.seconds);
    const plannedMs = sumBy(done, ({ expectedMs }) => expectedMs);
    return Math.max(1, tookMs / Math.max(1, plannedMs));
  }

  async #runJob(job: Job): Promise<void> {
    const { executor, observer } = this.#options;
    const started = (): void => {
      this.#writeJournal({ event: "started", at: now(), job: job.id });
      this.#starts.set(job.id, (this.#starts.get(job.id) ?? 0) + 1);
      observer.started(job);
    };
    const running = (pid: number): void =>
      this.#writeJournal({ event: "running", at: now(), job: job.id, owner: thisOwner(pid) });
    try {
      const done = executor.perform(job, this.#stop.signal, { started, running });
      const outcome = await done.catch((error: unknown) => crashOutcome(job, error));
      // A job that was stopped before it began has no outcome.
      if (outcome !== undefined) this.#handleOutcome(job, outcome);
      // Only now may a queue drop its copy of the outcome. If we die earlier, the next session finds it
      // there.
      await executor.forget(job);
      await this.#steer();
    } finally {
      this.#running.delete(job);
    }
  }

  /** If the disk is full, this uses the reserved space. */
  #writeJournal(line: OwnedJournalLine): void {
    try {
      this.#journal.write(line);
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      this.#diskReserve.release();
      this.#end("the disk is full");
      this.#journal.write(line);
    }
  }

  /** Records the result, queues the job again, or leaves the job to the next session. */
  #handleOutcome(job: Job, { kind, result }: JobOutcome): void {
    const isConclusive = result.status === "done" || result.verdict === "violated";
    if (!isConclusive) {
      // The job is not to blame for a full disk or an interruption. Without a recorded result, it runs again
      // when the nightly run is resumed.
      const hasDiskSpace = this.#freeSpaceOrEnd();
      const wasInterrupted = result.status === "ended early" && this.#isResumable();
      if (!hasDiskSpace || wasInterrupted) return;
    }
    if (kind === "ended") this.#record(job, result);
    else this.#retryLater(job, result);
  }

  /** For a job that could not start. After the last attempt, that is its result. */
  #retryLater(job: Job, result: JobResult): void {
    const { nightlyRun, observer, backoffMs = defaultBackoffMs } = this.#options;
    const failures = (this.#failedStartCounts.get(job.id) ?? 0) + 1;
    this.#failedStartCounts.set(job.id, failures);
    if (failures >= nightlyRun.plan.attempts) return this.#record(job, result);
    this.#writeJournal({ event: "postponed", at: now(), job: job.id, reason: result.detail });
    observer.postponed(job, result.detail);
    const waitMs = Math.min(backoffMsMax, backoffMs * 2 ** (failures - 1));
    this.#waiting.push({ job, notBeforeMs: performance.now() + waitMs, failedStart: result });
  }

  #record(job: Job, result: JobResult): void {
    this.#writeJournal({ event: "ended", at: now(), job: job.id, result });
    this.#results.set(job.id, result);
    this.#options.observer.ended(job, result);
  }

  /** True if the nightly run can be resumed later, including the jobs that were ended now. */
  #isResumable(): boolean {
    return this.#ending === "ended early" || this.#ending === "the disk is full";
  }

  /** Deletes old runs if space is short. If that does not help, it ends the nightly run and returns false. */
  #freeSpaceOrEnd(): boolean {
    const { nightlyRun, makeRoom, free = freeBytes, freeBytesMin: min = freeBytesMin } = this.#options;
    if (free(nightlyRun.directory) >= min) return true;
    makeRoom();
    if (free(nightlyRun.directory) >= min) return true;
    this.#diskReserve.release();
    this.#end("the disk is full");
    return false;
  }

  /** Asks the running jobs to end, and lets no other start. The first reason counts. */
  #end(ending: NightlyEnding): void {
    if (this.#ending !== undefined) return;
    this.#ending = ending;
    this.#stop.abort();
  }

  /** Marks the journal as finished unless jobs remain for a next session, and accounts for every job. */
  #finishSession(): NightlyRunOutcome {
    const { nightlyRun } = this.#options;
    const ending = this.#ending ?? "finished";
    if (!this.#isResumable()) {
      // A job that could not start must not look like one for which there was no time.
      for (const { job, failedStart } of this.#waiting)
        if (failedStart !== undefined) this.#record(job, failedStart);
      this.#writeJournal({ event: "finished", at: now() });
    }
    const results = new Map(this.#results);
    const outcome = { jobs: this.#jobs, results, starts: this.#starts };

    // A nightly run cannot drop most of its plan: it still owes what those jobs would have decided. Jobs count
    // by their expected time, because a few long ones can be most of the plan.
    // A job that `steer` has added takes the place of planned ones.
    const owed = this.#jobs.filter(({ retryOf }) => retryOf === undefined);
    const doneMs = sumBy(owed, ({ id, expectedMs }) => (results.has(id) ? expectedMs : 0));
    const mayDropRest = nightlyRun.plan.fillsTime === true && doneMs >= plannedMsOf(this.#jobs) / 2;
    if (ending === "out of time" && mayDropRest) return { ...outcome, ending: "finished" };

    const reason = ending === "out of time" ? noTimeLeft : ending;
    for (const job of outcome.jobs) {
      if (!results.has(job.id)) results.set(job.id, notRun(job, reason));
    }
    return { ...outcome, ending };
  }
}

/** An error while handling a job counts as the job's failure. */
function crashOutcome(job: Job, error: unknown): JobOutcome {
  const reason = messageOf(error);
  return { kind: "ended", result: { ...notRun(job, reason), status: "crashed" } };
}

const pollMs = 200;

/**
 * A process that has lost its supervisor ends itself. If it does not, it is killed, provided that it is
 * certainly the same process.
 */
async function endOrphan(owner: Owner, graceMs: number): Promise<void> {
  // Without its start time, the pid may belong to another process by now.
  if (owner.start === "") return;
  const deadline = performance.now() + graceMs;
  while (livenessOf(owner) === "alive") {
    if (performance.now() > deadline) {
      killGroup(owner.pid);
      return;
    }
    await sleep(pollMs);
  }
}

function now(): string {
  return new Date().toISOString();
}
