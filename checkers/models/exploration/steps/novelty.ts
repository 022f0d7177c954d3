/** One combination of values in this many is counted, chosen by its hash. */
const sampling = 32;
/**
 * Beyond this many samples, further combinations count as new each time. Remembering them all would cost too
 * much.
 */
const samplesMax = 2 ** 18;

/**
 * Estimates how often the functions of one action or condition read a combination of values for the first
 * time (distinct sampling: Gibbons, VLDB 2001). The estimate only decides how they are run, so it cannot
 * change a result.
 */
export class Novelty {
  readonly #samples: Set<number> = new Set();
  #newCombinations = 0;

  /** Notes the ids that a function has read. `owner` identifies the function and its parameters. */
  noteReads(owner: number, ids: readonly number[]): void {
    // The multipliers are the golden ratio and one from MurmurHash3's finalizer.
    let hash = Math.imul(owner, 0x9e3779b1);
    for (let i = 0; i < ids.length; i++) {
      hash = Math.imul(hash ^ ids[i]!, 0x85ebca6b);
      hash ^= hash >>> 15;
    }
    if ((hash & (sampling - 1)) !== 0 || this.#samples.has(hash)) return;
    if (this.#samples.size < samplesMax) this.#samples.add(hash);
    this.#newCombinations += sampling;
  }

  /** The number of new combinations since the last call. */
  takeNewCount(): number {
    const fresh = this.#newCombinations;
    this.#newCombinations = 0;
    return fresh;
  }
}

/** Remembering does not pay if at least this share of the reads are new. */
const directShare = 0.8;
/** An estimate: remembering a new step costs as much as this many disabled calls. */
const callsPerStep = 20;

/**
 * Decides whether remembering its results pays for one action. If it does not, the action is direct: it runs
 * in every state.
 */
export class ActionNovelty {
  readonly #fixed: number;
  readonly #sources: number;

  // These two count for the whole search.
  #sourceCalls = 0;
  #computedLists = 0;

  // The counts of these three start again in each period.
  readonly #ofSteps: Novelty = new Novelty();
  readonly #ofOtherCalls: Novelty = new Novelty();
  #steps = 0;

  /** The action has `fixed` parameter lists, or `sources` functions that compute them. */
  constructor(fixed: number, sources: number) {
    this.#fixed = fixed;
    this.#sources = sources;
  }

  /** Notes what a call has read (see `Novelty.noteReads`), and whether it took a step. */
  noteCall(owner: number, ids: readonly number[], isStep: boolean): void {
    (isStep ? this.#ofSteps : this.#ofOtherCalls).noteReads(owner, ids);
  }

  /** Notes how many parameter lists a function has computed. */
  noteLists(count: number): void {
    this.#sourceCalls++;
    this.#computedLists += count;
  }

  /** Counts steps, including those that were replayed. */
  noteSteps(count: number): void {
    this.#steps += count;
  }

  /** Ends a period in which this many states were expanded. Returns how the action should run from now on. */
  endPeriod(states: number): "direct" | "remembered" {
    const steps = this.#steps;
    this.#steps = 0;
    const newSteps = this.#ofSteps.takeNewCount();
    const newOthers = this.#ofOtherCalls.takeNewCount();
    const calls = Math.max(1, states * this.#callsPerState());

    const areMostCallsNew = newSteps + newOthers >= directShare * calls;
    // Disabled calls often read the same values, so steps are counted separately.
    const areMostStepsNew = newSteps >= directShare * steps;
    const doStepsCostMore = callsPerStep * newSteps >= calls;
    return areMostCallsNew || (areMostStepsNew && doStepsCostMore) ? "direct" : "remembered";
  }

  /** The calls of a direct action in one state: one for each parameter list, and one for each source. */
  #callsPerState(): number {
    const listsPerSource = this.#computedLists / Math.max(1, this.#sourceCalls);
    return this.#fixed + this.#sources * (1 + listsPerSource);
  }
}
