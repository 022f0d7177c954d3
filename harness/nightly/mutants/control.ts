import { type Try, blameOf, compare, presenceAfter } from "../../run/experiment/index.ts";
import type { Job } from "../plan/job.ts";
import type { Discount, MutantTrial, TryMutants } from "./score.ts";

/*
 * What goes wrong in a run with mutants need not be their doing. Stock servers have defects too, and a busy
 * machine starts them too slowly. So the same job runs without any rule, as a *control*.
 */

/** A violation in a run that no known defect explains. */
export interface NewIncident {
  readonly title: string;
  readonly checks: readonly string[];
  /** The known defects that the verdicts of these checks name for other findings. */
  readonly blamedOn: readonly string[];
  /** The title of an earlier incident that can cause this one. */
  readonly mayFollow?: string | undefined;
}

/** What one run of a job has shown. */
export interface Observation extends Pick<
  MutantTrial,
  "fired" | "hidesViolation" | "replay" | "excusedBy" | "seconds" | "directory" | "imageIds"
> {
  /** Why the servers did not start. Undefined if they did, or if the time was up first. */
  readonly startFailure: string | undefined;
  /** The mutants with a rule that failed while it ran. Its exception is not the seeded defect. */
  readonly threw: readonly string[];
  /** True if the job has reached its end, and was checked. */
  readonly isComplete: boolean;
  /** In the order in which they began. */
  readonly incidents: readonly NewIncident[];
  /** The known defects that it has met. */
  readonly knownDefects: readonly string[];
  /** Every title that its violations have, or would have if nothing explained them. */
  readonly titles: readonly string[];
  /** Present if the run has repeated its failures without the rules itself. */
  readonly ownControl?: Control | undefined;
}

export type Control = Pick<Observation, "titles" | "isComplete" | "directory">;

/** Runs a job with the mutants of these files, or with none. By default, it has no limit but its own. */
export type Observe = (job: Job, mutants: readonly string[], timeMs?: number) => Promise<Observation>;

/** Trials whose catches a control confirms. Each job gets one control at most, and no mutant pays for it. */
export function withControls(observe: Observe, stop: AbortSignal): TryMutants {
  /** By the job's command. Two searches of one job choose other failpoints, so their replays differ. */
  const controls = new Map<string, Promise<Observation>>();
  const controlOf = (job: Job): Promise<Observation> => {
    const key = JSON.stringify([job.id, job.words]);
    if (!controls.has(key)) controls.set(key, observeTwice(observe, job, [], stop));
    return controls.get(key)!;
  };

  return async (job, mutants, timeMs) => {
    const { seen, isRulesFault } = await observeStarted(observe, job, mutants, stop, timeMs);
    // A violation without any fired mutant has another cause, so it needs neither a control nor a split.
    const isSuspect = seen.incidents.length > 0 && seen.fired.length > 0 && !stop.aborted;
    const discounts = isSuspect
      ? discountsOf(seen, seen.ownControl ?? (await controlOf(seen.replay ?? job)))
      : [];
    const isCounted = ({ title }: NewIncident): boolean =>
      discounts.every(({ incident }) => incident !== title);
    const counted = isSuspect ? seen.incidents.filter(isCounted) : [];
    const { threw, hidesViolation, replay, excusedBy, seconds, directory, imageIds, startFailure } = seen;
    // The others need the job again, without the mutant whose exception may have hidden them.
    const isSpoiled = threw.length > 0 && seen.incidents.length > 0;
    return {
      fired: mutants.filter((file) => seen.fired.includes(file) || threw.includes(file)),
      hidesViolation,
      replay,
      excusedBy,
      seconds,
      directory,
      imageIds,
      hasFailed: counted.length > 0 || isSpoiled || directory === null || startFailure !== undefined,
      caughtBy: [...new Set(counted.flatMap(({ checks }) => checks))],
      blamedOn: [...new Set(counted.flatMap(({ blamedOn }) => blamedOn))],
      discounts,
      noStart: startFailure === undefined ? undefined : { isRulesFault, reason: startFailure },
    };
  };
}

/**
 * Runs a job until its servers start. The rules are at fault only if the servers fail with them, then start
 * without them, and then fail with them again. An earlier control would not do, because the load changes.
 */
async function observeStarted(
  observe: Observe,
  job: Job,
  mutants: readonly string[],
  stop: AbortSignal,
  timeMs: number,
): Promise<{ readonly seen: Observation; readonly isRulesFault: boolean }> {
  let seen = await observeTwice(observe, job, mutants, stop, timeMs);
  if (seen.startFailure === undefined) return { seen, isRulesFault: false };
  const answers = await compare<never>({
    cleanMin: () => 1,
    async tryOn(on) {
      if (stop.aborted) return "stopped";
      if (on === "build") seen = await observe(job, mutants, timeMs);
      const { startFailure } = on === "build" ? seen : await observeTwice(observe, job, [], stop);
      return startFailure === undefined ? "clean" : "present";
    },
  });
  return { seen, isRulesFault: blameOf(answers) === "yours" };
}

/** Most slow starts do not repeat. */
async function observeTwice(
  observe: Observe,
  job: Job,
  mutants: readonly string[],
  stop: AbortSignal,
  timeMs?: number,
): Promise<Observation> {
  const first = await observe(job, mutants, timeMs);
  return first.startFailure === undefined || stop.aborted ? first : await observe(job, mutants, timeMs);
}

/** The incidents of a run that prove nothing about its mutants. */
function discountsOf(seen: Observation, control: Control): readonly Discount[] {
  // Most known defects are races, which the control seldom meets again. So it cannot clear what follows one.
  const ofStock = new Set(seen.knownDefects);
  const reasonFor = ({ title, mayFollow }: NewIncident): string | undefined => {
    if (seen.threw.length > 0) return "a rule failed with an exception, which the servers' logs show";
    const tried: Try = control.titles.includes(title)
      ? "present"
      : control.isComplete
        ? "clean"
        : "incomplete";
    const onBaseline = presenceAfter([tried], 1)!;
    if (onBaseline === "present") return "it also appears without any rule";
    if (mayFollow !== undefined && ofStock.has(mayFollow)) return `it may follow from ${mayFollow}`;
    return blameOf({ onBaseline, onBuild: "present" }) === "yours"
      ? undefined
      : "the run without rules did not finish";
  };
  const discounts: Discount[] = [];
  for (const incident of seen.incidents) {
    const reason = reasonFor(incident);
    if (reason === undefined) continue;
    ofStock.add(incident.title);
    discounts.push({ incident: incident.title, reason, run: seen.directory, control: control.directory });
  }
  return discounts;
}
