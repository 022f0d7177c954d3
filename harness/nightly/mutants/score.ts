import { mutantName } from "../../faults/mutant-files.ts";
import type { Job } from "../plan/job.ts";

/*
 * A mutant is a defect that is seeded into the servers, and is known here by its file. It fires, or takes
 * effect, when it changes what a server does. It survives until a run in which it fired has a violation.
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
  readonly seconds: number;
  readonly runs: number;
  /** The run that caught it, relative to the nightly run's directory. */
  readonly directory: string | null;
}

/** What a job did with some mutants in its servers. */
export interface MutantTrial extends Pick<
  MutantScore,
  "caughtBy" | "blamedOn" | "excusedBy" | "seconds" | "directory"
> {
  /** The files of the mutants that took effect. */
  readonly fired: readonly string[];
  /** True if the job was violated, or could not do its work. One mutant may then have hidden another. */
  readonly hasFailed: boolean;
  /** The job that repeats this run's faults, if the seed does not. */
  readonly replay?: Job | undefined;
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
  /** Gets each score when it is final. */
  onScore(score: MutantScore): void;
}

/**
 * Runs a plan's jobs, each with all mutants that have survived so far. If a job fails, it runs again with
 * smaller groups (group testing; Dorfman, 1943). A mutant is caught only by a run in which no other mutant
 * took effect.
 */
export async function scoreMutants(
  mutants: readonly string[],
  jobs: readonly Job[],
  options: ScoringOptions,
): Promise<void> {
  const { timeMs, parallel, stop, tryMutants, onScore } = options;
  /** The score so far of each mutant that is not caught yet, by its file. */
  const survivors = new Map(mutants.map((file) => [file, untried(file)]));
  /** The mutants that have fired in any run, including the failed runs of groups, which count for none. */
  const everFired = new Set<string>();
  /** The mutants that have fired in a run that counted for them. */
  const firedInCountedRun = new Set<string>();
  const leftMs = (file: string): number => timeMs - 1000 * survivors.get(file)!.seconds;

  /** Runs one attempt and updates the scores. Returns the smaller attempts that must follow. */
  const tryGroup = async ({ job, replay, group }: Attempt): Promise<readonly Attempt[]> => {
    const trial = await tryMutants(replay ?? job, group, Math.min(...group.map(leftMs)));
    if (stop.aborted) return [];
    for (const file of trial.fired) everFired.add(file);
    const { countsFor, again } = splitGroup(group, trial, firedInCountedRun);
    for (const file of countsFor) {
      const hasFired = trial.fired.includes(file);
      if (hasFired) firedInCountedRun.add(file);
      const score = withTrial(survivors.get(file)!, trial, hasFired);
      if (score.caughtBy.length === 0) survivors.set(file, score);
      else {
        survivors.delete(file);
        onScore(score);
      }
    }
    // A failure cuts a search for failpoints short. So once its cause is clear, the others get a whole one.
    const nextReplay = countsFor.length > 0 ? undefined : (trial.replay ?? replay);
    return again.map((part) => ({ job, replay: nextReplay, group: part }));
  };

  for (const job of jobs) {
    const inTime = [...survivors.keys()].filter((file) => job.expectedMs <= leftMs(file));
    const waitingAttempts: Attempt[] = inTime.length === 0 ? [] : [{ job, group: inTime }];
    // The waiting groups never share a mutant, so parallel attempts update different scores.
    while (waitingAttempts.length > 0 && !stop.aborted) {
      const more = await Promise.all(waitingAttempts.splice(0, parallel).map(tryGroup));
      waitingAttempts.push(...more.flat());
    }
  }
  if (!stop.aborted)
    for (const [file, score] of survivors) onScore({ ...score, tookEffect: everFired.has(file) });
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
    seconds: 0,
    runs: 0,
    directory: null,
  };
}

/** Adds a trial that counts for this mutant to its score. */
function withTrial(score: MutantScore, trial: MutantTrial, hasFired: boolean): MutantScore {
  const spent = { ...score, seconds: score.seconds + trial.seconds, runs: score.runs + 1 };
  // A violation in a run in which the mutant did nothing has another cause.
  if (!hasFired) return spent;
  return {
    ...spent,
    tookEffect: true,
    caughtBy: trial.caughtBy,
    blamedOn: trial.blamedOn,
    excusedBy: [...new Set([...score.excusedBy, ...trial.excusedBy])],
    directory: trial.caughtBy.length === 0 ? null : trial.directory,
  };
}
