import { type FaultTrial, losesWrite, noMoreFaults } from "./trials.ts";

/** The trials with no, one and two faults. */
const levels = ["scenarios", "singles", "pairs"] as const;
type TrialLevel = (typeof levels)[number];

/** A number of trials for each level. */
export type TrialCounts = Record<TrialLevel, number>;

/** The level of a trial, by its number of faults. */
export function levelOf({ faults }: FaultTrial): TrialLevel {
  return levels[faults.length]!;
}

interface RankedTrial {
  readonly trial: FaultTrial;
  readonly rank: number;
}

/*
 * A trial's rank is the number of earlier trials with its key, adjusted by these two. The lowest rank is
 * tried first.
 */
const rankPerDistance = 0.25;
const lostWriteBonus = 0.5;

/** While single faults wait, only one in this many trials is a slow scenario. */
const slowScenarioPeriod = 3;

/**
 * The trials that remain. Those with fewer faults come first, and among them those that are least like
 * earlier ones.
 */
export class TrialQueue {
  /** How many trials were ever added. */
  readonly totals: TrialCounts = { scenarios: 0, singles: 0, pairs: 0 };
  readonly #waiting: Record<TrialLevel, RankedTrial[]> = { scenarios: [], singles: [], pairs: [] };
  readonly #countsByKey = new Map<string, number>();
  /** How often a slow scenario has competed with single faults. */
  #contests = 0;

  add(trials: readonly FaultTrial[]): void {
    for (const [position, trial] of trials.entries()) {
      const level = levelOf(trial);
      const similarCount = this.#countsByKey.get(trial.key) ?? 0;
      this.#countsByKey.set(trial.key, similarCount + 1);

      let rank = similarCount;
      // A second fault is most promising soon after the first, and such trials come early in the list.
      if (level === "pairs") rank += position * rankPerDistance;
      if (trial.faults.some(losesWrite)) rank -= lostWriteBonus;

      this.totals[level]++;
      this.#waiting[level].push({ trial, rank });
    }
  }

  get isEmpty(): boolean {
    return levels.every((level) => this.#waiting[level].length === 0);
  }

  next(): FaultTrial | undefined {
    const level = this.#chooseLevel();
    if (level === undefined) return undefined;
    const waitingTrials = this.#waiting[level].sort((one, other) => one.rank - other.rank);
    return waitingTrials.shift()?.trial;
  }

  #chooseLevel(): TrialLevel | undefined {
    const { scenarios, singles } = this.#waiting;
    // The slow scenarios must not use up a short search.
    const isNextSlow = scenarios[0]?.trial.from === noMoreFaults;
    if (isNextSlow && singles.length > 0) {
      this.#contests++;
      return this.#contests % slowScenarioPeriod === 0 ? "scenarios" : "singles";
    }
    return levels.find((level) => this.#waiting[level].length > 0);
  }
}
