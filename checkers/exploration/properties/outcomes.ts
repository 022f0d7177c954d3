import type { Ids } from "../states/packing.ts";
import { Novelty } from "../steps/novelty.ts";
import type { Recorder } from "../steps/read-recorder.ts";
import type { Trie } from "../steps/trie.ts";

/** A condition becomes direct if at least this share of its lookups have a new combination of values. */
const directShare = 1 / 3;
/** The choice is made after this many evaluations, and again whenever their number has doubled. */
const firstChoice = 2000;

/**
 * The results of one condition, remembered for the values that it read. A type invariant reads the whole state, so its
 * results would fill the memory and never be used. Such a condition is *direct*: it is evaluated each time.
 */
export class Outcomes {
  /** The condition's root in the trie; 0 until a result is remembered. */
  root = 0;
  readonly #trie: Trie;
  readonly #novelty: Novelty = new Novelty();
  #isDirect = false;
  /** The number of lookups since the last choice. */
  #asked = 0;
  #evaluations = 0;
  #nextChoice = firstChoice;

  constructor(trie: Trie) {
    this.#trie = trie;
  }

  get isDirect(): boolean {
    return this.#isDirect;
  }

  /** The leaf for these ids; 0 if the condition has to be evaluated. */
  find(ids: Ids): number {
    this.#asked++;
    return this.isDirect ? 0 : this.#trie.find(this.root, ids);
  }

  /** Counts a lookup that the caller has made in the trie, without `find`. */
  noteFound(): void {
    this.#asked++;
  }

  /**
   * Evaluates the condition in a state, and takes the result. `leafOf` reads the recorder's state. Throws as `Trie.insert` does.
   */
  learn(recorder: Recorder, ids: Ids, seesGhosts: boolean, leafOf: () => number): number {
    const { isDirect } = this;
    const leaf = recorder.read(ids, isDirect, seesGhosts, leafOf);
    this.#add(recorder.reads, recorder.ids, leaf, isDirect);
    return leaf;
  }

  /** Takes the result of an evaluation, with the components that it read and their ids. Throws as `Trie.insert` does. */
  add(reads: readonly number[], ids: readonly number[], leaf: number): void {
    this.#add(reads, ids, leaf, this.isDirect);
  }

  #add(reads: readonly number[], ids: readonly number[], leaf: number, isDirect: boolean): void {
    if (!isDirect) this.root = this.#trie.insert(this.root, reads, ids, leaf);
    this.#novelty.noteReads(1, ids);
    if (++this.#evaluations < this.#nextChoice) return;
    this.#isDirect = this.#novelty.take() >= directShare * this.#asked;
    this.#asked = 0;
    this.#nextChoice *= 2;
  }
}
