import { type FaultTrial, isSlowScenario, losesWrite } from "./trials.ts";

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
 * The trial with the lowest rank is tried first. A trial's rank is the number of earlier trials with its key,
 * plus and minus these two amounts.
 */
/** Added for each position by which a pair's second fault is later in the list of possible second faults. */
const rankPerDistance = 0.25;
/** Subtracted if a fault loses a write, which is the hardest case for a program. */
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

  /** Adds the scenarios, or the whole result of one call of `withOneMoreFault`. */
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

  /** Removes the trial to try next, and returns it. */
  next(): FaultTrial | undefined {
    let level = levels.find((each) => this.#waiting[each].length > 0);
    if (level === undefined) return undefined;

    // The slow scenarios must not use up a short search, so they take turns with single faults.
    if (this.#slowScenarioMeetsSingles) {
      this.#contests++;
      level = this.#contests % slowScenarioPeriod === 0 ? "scenarios" : "singles";
    }
    const waitingTrials = this.#waiting[level].sort((one, other) => one.rank - other.rank);
    return waitingTrials.shift()?.trial;
  }

  /** True if the next scenario is a slow one, and trials with a single fault wait, too. */
  get #slowScenarioMeetsSingles(): boolean {
    const [scenario] = this.#waiting.scenarios;
    return scenario !== undefined && isSlowScenario(scenario.trial) && this.#waiting.singles.length > 0;
  }
}
