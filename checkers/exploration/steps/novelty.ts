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
 * Decides whether remembering its results pays for one action. If it does not, the action is *direct*: it
 * runs in every state.
 */
export class ActionNovelty {
  readonly #ofSteps: Novelty = new Novelty();
  readonly #ofOtherCalls: Novelty = new Novelty();
  readonly #fixed: number;
  readonly #sources: number;
  #sourceCalls = 0;
  #computedLists = 0;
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

  /** True if the action should be direct, going by the states since the last call. */
  choosesDirect(states: number): boolean {
    const listsPerSource = this.#computedLists / Math.max(1, this.#sourceCalls);
    const callsPerState = this.#fixed + this.#sources * (1 + listsPerSource);
    const calls = Math.max(1, states * callsPerState);
    const steps = this.#steps;
    const newSteps = this.#ofSteps.takeNewCount();
    const newOthers = this.#ofOtherCalls.takeNewCount();
    this.#steps = 0;
    if (newSteps + newOthers >= directShare * calls) return true;
    // Disabled calls often read the same values, so steps are counted separately.
    return newSteps >= directShare * steps && callsPerStep * newSteps >= calls;
  }
}
