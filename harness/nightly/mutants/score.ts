import { OperationError } from "../../../model/index.ts";
import { mutantName } from "../../schedules/mutant-files.ts";
import { type Job, kindOfJob } from "../plan/job.ts";

/*
 * A mutant is a defect that is seeded into the servers, and is known here by its file. It fires, or takes
 * effect, when it changes what a server does. It survives until a run in which it fired has a violation
 * that the same job does not have without it (control.ts).
 *
 * Mutants share runs to save time. Suppose that a job fails with A, B, C and D, of which A and B fired for
 * the first time. Either may be the cause, so the run counts for none. The job runs again with A, with B, and
 * with C and D together.
 */

/** How the ordinary nightly run fared against one mutant. */
export interface MutantScore {
  readonly mutant: string;
  /** True if a server printed that the seeded defect has changed what it does. */
  readonly tookEffect: boolean;
  /** The violated properties of the run that caught it; empty if none did. */
  readonly caughtBy: readonly string[];
  /** The known defects that these violations name. */
  readonly blamedOn: readonly string[];
  /**
   * The known defects that excused other violations in runs in which it took effect. The mutant may be their
   * real cause.
   */
  readonly excusedBy: readonly string[];
  /** The incidents of its runs that did not count as catches. */
  readonly discounts: readonly Discount[];
  /** Why its rules are of no use: the servers do not start with them, or Byteman rejects them. */
  readonly unfit: string | null;
  /** The jobs that it has missed because their servers did not start, even without rules. */
  readonly skippedJobs: number;
  readonly seconds: number;
  readonly runs: number;
  /** The run that caught it, relative to the nightly run's directory. */
  readonly directory: string | null;
}

/** An incident that does not count for a mutant. */
export interface Discount {
  /** Its title. */
  readonly incident: string;
  readonly reason: string;
  /** The run with the mutant and the run without it, relative to the nightly run's directory. */
  readonly run: string | null;
  readonly control: string | null;
}

/** What a job did with some mutants in its servers. */
export interface MutantTrial extends Pick<
  MutantScore,
  "caughtBy" | "blamedOn" | "excusedBy" | "discounts" | "seconds" | "directory"
> {
  /** The files of the mutants that took effect. */
  readonly fired: readonly string[];
  /** True if the job was violated, or could not do its work. One mutant may then have hidden another. */
  readonly hasFailed: boolean;
  /** True if it has a violation that is not checked, because it follows a known defect. */
  readonly hidesViolation: boolean;
  /** The job that repeats this run's faults, if the seed does not. */
  readonly replay?: Job | undefined;
  /** Present if the servers did not start, in several attempts. */
  readonly noStart?: { readonly isRulesFault: boolean; readonly reason: string } | undefined;
  /** The images of its servers. */
  readonly imageIds: readonly string[];
}

/** Mutants that wait to be tried together. */
interface Attempt {
  readonly job: Job;
  /** Runs instead of the job, while the cause of a failure is sought. */
  readonly replay?: Job | undefined;
  readonly group: readonly string[];
}

/** Runs a job with the mutants of these files, for at most `timeMs`. */
export type TryMutants = (job: Job, mutants: readonly string[], timeMs: number) => Promise<MutantTrial>;

export interface ScoringOptions {
  /** The length of the nightly run that each mutant gets. */
  readonly timeMs: number;
  /** How many jobs may run at once. */
  readonly parallel: number;
  readonly stop: AbortSignal;
  readonly tryMutants: TryMutants;
  /** For a job without patches: the same with them. */
  withPatches?(job: Job): Job | undefined;
  /** True for a mutant that gets the quick jobs. By default, all do. */
  changesReplication?(mutant: string): boolean;
  /** Why a mutant's rules fit none of these images; undefined if they fit one. */
  whyUnfit(mutant: string, imageIds: readonly string[]): Promise<string | undefined>;
  /** Gets each score when it is final. */
  onScore(score: MutantScore): void;
}

/**
 * Runs a plan's jobs, each with all mutants that have survived so far. If a job fails, it runs again with
 * smaller groups (group testing; Dorfman, 1943). A mutant is caught only by a run in which no other mutant
 * took effect. Throws OperationError if no job could start for a mutant; the other scores come first.
 */
export async function scoreMutants(
  mutants: readonly string[],
  jobs: readonly Job[],
  options: ScoringOptions,
): Promise<void> {
  const { parallel, stop } = options;
  const scoring = new Scoring(mutants, options);
  for (const job of jobs) {
    const groups = firstGroups(job, scoring.withTimeFor(job), options);
    const waitingAttempts: Attempt[] = groups.map((group) => ({ job, group }));
    // The waiting groups never share a mutant, so parallel attempts update different scores.
    while (waitingAttempts.length > 0 && !stop.aborted) {
      const attempts = waitingAttempts.splice(0, parallel);
      const more = await Promise.all(attempts.map((attempt) => scoring.tryGroup(attempt)));
      waitingAttempts.push(...more.flat());
    }
  }
  if (!stop.aborted) await scoring.scoreSurvivors();
}

/** In a quick job, most mutants fail within seconds, and each would end the run of the others. So they run alone. */
function firstGroups(
  job: Job,
  survivors: readonly string[],
  options: ScoringOptions,
): readonly (readonly string[])[] {
  if (!kindOfJob(job).isQuick) return survivors.length === 0 ? [] : [survivors];
  return survivors.filter((file) => options.changesReplication?.(file) ?? true).map((file) => [file]);
}

class Scoring {
  readonly #options: ScoringOptions;
  /** The score so far of each mutant that is not caught yet, by its file. */
  readonly #survivors: Map<string, MutantScore>;
  /** The mutants that have fired in any run, including the failed runs of groups, which count for none. */
  readonly #everFired = new Set<string>();
  /** The mutants that have fired in a run that counted for them. */
  readonly #firedInCountedRun = new Set<string>();
  readonly #imageIds = new Set<string>();
  #lastStartFailure = "";

  constructor(mutants: readonly string[], options: ScoringOptions) {
    this.#options = options;
    this.#survivors = new Map(mutants.map((file) => [file, untried(file)]));
  }

  withTimeFor(job: Job): readonly string[] {
    return [...this.#survivors.keys()].filter((file) => job.expectedMs <= this.#leftMs(file));
  }

  #leftMs(file: string): number {
    return this.#options.timeMs - 1000 * this.#survivors.get(file)!.seconds;
  }

  /** Runs one attempt and updates the scores. Returns the smaller attempts that must follow. */
  async tryGroup({ job, replay, group }: Attempt): Promise<readonly Attempt[]> {
    const { tryMutants, stop } = this.#options;
    const trial = await tryMutants(
      replay ?? job,
      group,
      Math.min(...group.map((file) => this.#leftMs(file))),
    );
    if (stop.aborted) return [];
    if (trial.noStart?.isRulesFault === false) {
      this.#skip(group, trial.noStart.reason);
      return [];
    }
    for (const file of trial.fired) this.#everFired.add(file);
    for (const id of trial.imageIds) this.#imageIds.add(id);
    const { countsFor, again } = splitGroup(group, trial, this.#firedInCountedRun);
    for (const file of countsFor) this.#count(file, trial);
    // A failure cuts a search for failpoints short. So once its cause is clear, the others get a whole one.
    const nextReplay = countsFor.length > 0 ? undefined : (trial.replay ?? replay);
    const parts = again.map((part) => ({ job, replay: nextReplay, group: part }));
    return trial.hidesViolation ? [...parts, ...this.#patchedAttempt(job, countsFor)] : parts;
  }

  /** With patches, the job shows whether the known defect has caused what followed it. */
  #patchedAttempt(unpatched: Job, files: readonly string[]): readonly Attempt[] {
    const job = this.#options.withPatches?.(unpatched);
    if (job === undefined) return [];
    const group = this.withTimeFor(job).filter((file) => files.includes(file));
    return group.length === 0 ? [] : [{ job, group }];
  }

  /** A job that the machine could not start costs its mutants no time. */
  #skip(group: readonly string[], reason: string): void {
    this.#lastStartFailure = reason;
    for (const file of group) {
      const score = this.#survivors.get(file)!;
      this.#survivors.set(file, { ...score, skippedJobs: score.skippedJobs + 1 });
    }
  }

  #count(file: string, trial: MutantTrial): void {
    const hasFired = trial.fired.includes(file);
    if (hasFired) this.#firedInCountedRun.add(file);
    const score = withTrial(this.#survivors.get(file)!, trial, hasFired);
    // A mutant that keeps servers from starting would spoil every later group.
    if (score.caughtBy.length === 0 && score.unfit === null) this.#survivors.set(file, score);
    else {
      this.#survivors.delete(file);
      this.#options.onScore({ ...score, tookEffect: this.#everFired.has(file) });
    }
  }

  async scoreSurvivors(): Promise<void> {
    const tried = [...this.#survivors].filter(([, { runs, skippedJobs }]) => runs > 0 || skippedJobs === 0);
    for (const [file, score] of tried) {
      const tookEffect = this.#everFired.has(file);
      // In a server, Byteman skips a rule that does not compile without a word.
      const isDoubtful = !tookEffect && this.#imageIds.size > 0;
      const complaint = isDoubtful ? await this.#options.whyUnfit(file, [...this.#imageIds]) : undefined;
      const unfit = complaint === undefined ? null : `Byteman rejects it: ${complaint}`;
      this.#options.onScore({ ...score, tookEffect, unfit });
    }
    if (tried.length === this.#survivors.size) return;
    throw new OperationError(
      "not-started",
      `the servers did not start in any job, even without rules: ${this.#lastStartFailure}`,
      "remove the cause, and run the same command, without --fresh, to continue",
    );
  }
}

/**
 * The mutants of a group for which a trial counts, and the smaller groups that need the job again.
 * `firedBefore` has those that have already fired without being caught.
 */
function splitGroup(
  group: readonly string[],
  { hasFailed, fired }: MutantTrial,
  firedBefore: ReadonlySet<string>,
): { readonly countsFor: readonly string[]; readonly again: readonly (readonly string[])[] } {
  if (!hasFailed || group.length === 1) return { countsFor: group, again: [] };
  // If none has fired, the servers may not even have started, and any mutant can be the cause.
  const suspects = fired.length === 0 ? group : fired;
  const groupWithout = (files: readonly string[]): readonly string[] =>
    group.filter((file) => !files.includes(file));
  // The cause is clear. But its failure may have hidden the others, so they need the job again.
  if (suspects.length === 1) return { countsFor: suspects, again: [groupWithout(suspects)] };

  // Most mutants are caught when they first take effect, so halving those would only add runs.
  const newlyFired = fired.filter((file) => !firedBefore.has(file));
  if (newlyFired.length > 0) {
    const parts = [...newlyFired.map((file) => [file]), groupWithout(newlyFired)];
    return { countsFor: [], again: parts.filter((part) => part.length > 0) };
  }

  // No suspect is likelier than another, so they are bisected.
  const half = suspects.slice(0, Math.floor(suspects.length / 2));
  return { countsFor: [], again: [half, groupWithout(half)] };
}

function untried(file: string): MutantScore {
  return {
    mutant: mutantName(file),
    tookEffect: false,
    caughtBy: [],
    blamedOn: [],
    excusedBy: [],
    discounts: [],
    unfit: null,
    skippedJobs: 0,
    seconds: 0,
    runs: 0,
    directory: null,
  };
}

/** Adds a trial that counts for this mutant to its score. */
function withTrial(score: MutantScore, trial: MutantTrial, hasFired: boolean): MutantScore {
  if (trial.noStart !== undefined)
    return { ...score, unfit: `the servers start only without it: ${trial.noStart.reason}` };
  const spent = { ...score, seconds: score.seconds + trial.seconds, runs: score.runs + 1 };
  // A violation in a run in which the mutant did nothing has another cause.
  if (!hasFired) return spent;
  return {
    ...spent,
    caughtBy: trial.caughtBy,
    blamedOn: trial.blamedOn,
    excusedBy: [...new Set([...score.excusedBy, ...trial.excusedBy])],
    discounts: [...score.discounts, ...trial.discounts],
    directory: trial.caughtBy.length === 0 ? null : trial.directory,
  };
}
