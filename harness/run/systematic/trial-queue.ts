import { type FaultTrial, isSlow } from "./trials.ts";

/** The trials with no, one and two faults. */
const levels = ["scenarios", "singles", "pairs"] as const;
type TrialLevel = (typeof levels)[number];

/** A number of trials for each level. */
export type TrialCounts = Record<TrialLevel, number>;

/** The level of a trial, by its number of faults. */
export function levelOf({ faults }: FaultTrial): TrialLevel {
  return levels[faults.length]!;
}

/**
 * The trials of the plan that remain. Those with fewer faults come first, and among them those of new kinds.
 */
export class TrialQueue {
  /** How many trials were ever added. */
  readonly totals: TrialCounts = { scenarios: 0, singles: 0, pairs: 0 };
  /** `rank` is the number of earlier trials of the same kind. */
  readonly #waiting: { readonly trial: FaultTrial; readonly rank: number }[] = [];
  readonly #countsByKind = new Map<string, number>();
  readonly #work = { done: 0, added: 0 };

  add(trials: readonly FaultTrial[]): void {
    for (const trial of trials) {
      const rank = this.#countsByKind.get(trial.kind) ?? 0;
      if (rank > 0 && trial.standsForKind === true) continue;
      this.#countsByKind.set(trial.kind, rank + 1);
      this.totals[levelOf(trial)]++;
      this.#work.added += workOf(trial) + expectedPairs(trial);
      this.#waiting.push({ trial, rank });
    }
    this.#waiting.sort((one, other) => phaseOf(one.trial) - phaseOf(other.trial) || one.rank - other.rank);
  }

  /** Returns a trial that `next` gave out, and that must be played again. */
  putBack(trial: FaultTrial): void {
    this.#waiting.unshift({ trial, rank: 0 });
  }

  noteDone(trial: FaultTrial): void {
    this.#work.done += workOf(trial);
    this.#work.added -= expectedPairs(trial);
  }

  /** An estimate of how much of the plan's time is over, from 0 to 1. */
  get doneShare(): number {
    return this.#work.done / this.#work.added;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Removes the first trial that is possible now, and returns it. */
  next(isPossible: (trial: FaultTrial) => boolean): FaultTrial | undefined {
    const position = this.#waiting.findIndex(({ trial }) => isPossible(trial));
    return position < 0 ? undefined : this.#waiting.splice(position, 1)[0]!.trial;
  }
}

/** Common libraries fail under `lag`. It comes last, so that it does not hide the user's own mistakes. */
function phaseOf({ faults }: FaultTrial): number {
  return faults.length + (faults.some(({ act }) => act === "lag") ? levels.length : 0);
}

/** Its rough time, in quick trials. */
function workOf(trial: FaultTrial): number {
  return isSlow(trial) || trial.isFirstTurn === true ? 8 : 1;
}

/** A single fault shows its pairs only when it is tried. */
function expectedPairs({ faults }: FaultTrial): number {
  return faults.length === 1 ? 2 : 0;
}
