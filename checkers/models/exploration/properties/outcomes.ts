import {
  toPropertyResult,
  vacuous,
  type PropertyResult,
  type Now,
} from "../../../../model/specification/index.ts";
import type { Ids } from "../states/layout.ts";
import { Novelty } from "../steps/novelty.ts";
import type { Recorder } from "../steps/read-recorder.ts";
import { missing, type Trie } from "../steps/trie.ts";

/*
 * The results of a condition, such as an invariant, are cached in a trie. Each node asks for the id of
 * something that the condition has read, and each leaf is a result. For `now.x > 0 && now.y > 0`:
 *
 *     x? --0--> false
 *        --1--> y? --0--> false
 *                  --1--> true
 */

/** The results of a condition, as leaves of its trie. */
export const outcome = { true: -1, vacuous: -2, false: -3 } as const;

/** Numbers the results from 1 to 3, for `Firsts.note`. */
export function resultNumber(leaf: number): number {
  return -leaf;
}

/** A condition becomes direct if at least this share of its lookups have a new combination of values. */
const directShare = 1 / 3;
/** A condition can become direct after this many evaluations, and whenever their number has doubled. */
const firstChoice = 2000;
/** `Novelty` can tell several functions apart by a number. Here it counts for only one. */
const onlyOwner = 1;

/**
 * The results of one condition, remembered for the values that it read. A type invariant reads the whole
 * state, so its results would fill the memory and never be used. Such a condition is direct: it is evaluated
 * each time.
 */
export class Outcomes {
  /** The condition's root in the trie. */
  root: number = missing;
  readonly #trie: Trie;
  readonly #novelty: Novelty = new Novelty();
  #isDirect = false;
  /** The number of lookups since the last choice. */
  #lookups = 0;
  #evaluations = 0;
  #nextChoice = firstChoice;

  constructor(trie: Trie) {
    this.#trie = trie;
  }

  get isDirect(): boolean {
    return this.#isDirect;
  }

  /** The leaf for these ids; `missing` if the condition has to be evaluated. */
  find(ids: Ids): number {
    this.#lookups++;
    return this.isDirect ? missing : this.#trie.find(this.root, ids);
  }

  /** Counts a lookup that the caller has made in the trie, without `find`. */
  noteFound(): void {
    this.#lookups++;
  }

  /**
   * Evaluates the condition in a state (see `Recorder.evaluate`), caches the result unless the condition is
   * direct, and returns the leaf. Throws as `Trie.insert` does.
   */
  learn(
    recorder: Recorder,
    ids: Ids,
    seesGhosts: boolean,
    evaluate: (now: Now<unknown>) => PropertyResult,
  ): number {
    const evaluation = toPropertyResult(recorder.evaluate(ids, seesGhosts, evaluate));
    let leaf: number = outcome.vacuous;
    if (evaluation !== vacuous) leaf = evaluation ? outcome.true : outcome.false;
    if (!this.isDirect) this.root = this.#trie.insert(this.root, recorder.reads, recorder.ids, leaf);
    this.#countAndReconsider(recorder.ids);
    return leaf;
  }

  /** Counts an evaluation that has read these ids. Now and then, it chooses again whether to be direct. */
  #countAndReconsider(ids: readonly number[]): void {
    this.#novelty.noteReads(onlyOwner, ids);
    if (++this.#evaluations < this.#nextChoice) return;
    this.#isDirect = this.#novelty.takeNewCount() >= directShare * this.#lookups;
    this.#lookups = 0;
    this.#nextChoice *= 2;
  }
}
