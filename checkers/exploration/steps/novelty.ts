/** One combination of values in this many is counted, chosen by its hash. */
const sampling = 32;
/** Beyond this many samples, further combinations count as new each time. Remembering them all would cost too much. */
const samplesMax = 2 ** 18;

/**
 * Estimates how often the functions of one action or condition read a combination of values for the first time (distinct
 * sampling: Gibbons, VLDB 2001). The estimate only decides how they are run, so it cannot change a result.
 */
export class Novelty {
  readonly #samples: Set<number> = new Set();
  readonly #fixed: number;
  readonly #sources: number;
  #fresh = 0;
  #lists = 0;
  #listed = 0;

  /** The action has `fixed` parameter lists, or `sources` functions that compute them. */
  constructor(fixed: number, sources: number) {
    this.#fixed = fixed;
    this.#sources = sources;
  }

  /** Notes the ids that a function has read. `owner` identifies the function and its parameters. */
  noteReads(owner: number, ids: readonly number[]): void {
    let hash = Math.imul(owner, 0x9e3779b1);
    for (let i = 0; i < ids.length; i++) {
      hash = Math.imul(hash ^ ids[i]!, 0x85ebca6b);
      hash ^= hash >>> 15;
    }
    if ((hash & (sampling - 1)) !== 0 || this.#samples.has(hash)) return;
    if (this.#samples.size < samplesMax) this.#samples.add(hash);
    this.#fresh += sampling;
  }

  /** Notes how many parameter lists a function has computed. */
  noteLists(count: number): void {
    this.#lists++;
    this.#listed += count;
  }

  /** The share of new combinations in the states since the last call, from 0 to about 1. */
  takeShare(states: number): number {
    const callsPerState = this.#fixed + this.#sources * (1 + this.#listed / Math.max(1, this.#lists));
    const share = this.#fresh / Math.max(1, states * callsPerState);
    this.#fresh = 0;
    return share;
  }
}
