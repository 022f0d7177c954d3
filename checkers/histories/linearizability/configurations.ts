import { IntRecords } from "./int-records.ts";
import { hashPair, PairTable } from "../../../model/pair-table.ts";
import { headerWords, levelOfProgress, progressWord, stateWord } from "./row.ts";
import type { UsedSets } from "./used-sets.ts";

/** A new configuration is compared with at most this many rivals. */
const comparedMax = 200;

/** Stands for a free slot of the hash table, the end of a list, or a missing parent. */
export const noConfiguration = -1;
/** The next rival of a configuration that was removed from its list, because it is dominated. */
const unlinked = -2;

// The fields of a configuration. Its parent and its move serve to rebuild the linearization.
const usedField = 0;
const parentField = 1;
const moveField = 2;
const nextRivalField = 3;
const firstRowField = 4;

/**
 * The configurations (nodes) that a search for a linearization has visited, numbered from 0. Each has the
 * multiset of unanswered operations that it has *used*, and a row of words:
 *
 *     [progress through the history, state of the object, discharged bits..., consumed bits...]
 *
 * A *discharged* operation no longer has to be linearized, and a *consumed* one no longer can be.
 *
 * Configurations with the same progress and state are *rivals*. One *dominates* a rival if it has discharged
 * no less, and has consumed and used no more. It can then do everything that the rival can, so the search may
 * drop the rival. For example, a configuration that has reached the value 3 without any unanswered write
 * dominates one that needed such a write: it can still use that write later.
 *
 * Only the latest rivals are compared. That is safe, because a missed domination only causes more work.
 */
export class Configurations {
  readonly #bitSetWords: number;
  readonly #rowWords: number;
  readonly #usedSets: UsedSets;
  readonly #records: IntRecords;
  /** By progress and state: the head of a linked list of rivals, the latest first. */
  readonly #latestRivals: PairTable = new PairTable();
  /** A hash table of all configurations, so that none is visited twice. Its length is a power of two. */
  #slots: Int32Array = new Int32Array(512).fill(noConfiguration);

  constructor(bitSetWords: number, usedSets: UsedSets) {
    this.#bitSetWords = bitSetWords;
    this.#rowWords = headerWords + 2 * bitSetWords;
    this.#usedSets = usedSets;
    this.#records = new IntRecords(firstRowField + this.#rowWords);
  }

  get size(): number {
    return this.#records.size;
  }

  get bytes(): number {
    return this.#records.bytes + this.#latestRivals.bytes + this.#slots.byteLength;
  }

  level(id: number): number {
    return levelOfProgress(this.#word(id, progressWord));
  }

  state(id: number): number {
    return this.#word(id, stateWord);
  }

  used(id: number): number {
    return this.#records.get(id, usedField);
  }

  parent(id: number): number {
    return this.#records.get(id, parentField);
  }

  move(id: number): number {
    return this.#records.get(id, moveField);
  }

  isDominated(id: number): boolean {
    return this.#records.get(id, nextRivalField) === unlinked;
  }

  copyRow(id: number, target: Int32Array): void {
    for (let word = 0; word < this.#rowWords; word++) target[word] = this.#word(id, word);
  }

  #word(id: number, word: number): number {
    return this.#records.get(id, firstRowField + word);
  }

  /** The number of a new configuration, or `noConfiguration` if an equally good one is known. */
  add(row: Int32Array, used: number, parent: number, move: number): number {
    const slot = this.#findSlot(row, used);
    const isKnown = this.#slots[slot] !== noConfiguration;
    if (isKnown || !this.#survivesRivals(row, used)) return noConfiguration;

    const records = this.#records;
    const id = records.append();
    records.set(id, usedField, used);
    records.set(id, parentField, parent);
    records.set(id, moveField, move);
    for (let word = 0; word < this.#rowWords; word++) records.set(id, firstRowField + word, row[word]!);

    // The head of the list is read only now, because `#survivesRivals` may have removed the old one.
    records.set(id, nextRivalField, this.#latestRivalOf(row));
    this.#setLatestRival(row, id);

    this.#slots[slot] = id;
    const isHalfFull = 2 * this.size >= this.#slots.length;
    if (isHalfFull) this.#growSlots();
    return id;
  }

  /** The slot that has this configuration, or else the free slot where it belongs (linear probing). */
  #findSlot(row: Int32Array, used: number): number {
    let hash = used;
    for (let word = 0; word < this.#rowWords; word++) hash = hashPair(hash, row[word]!);

    const mask = this.#slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const id = this.#slots[slot]!;
      if (id === noConfiguration || this.#equals(id, row, used)) return slot;
    }
  }

  #equals(id: number, row: Int32Array, used: number): boolean {
    for (let word = 0; word < this.#rowWords; word++) {
      if (this.#word(id, word) !== row[word]) return false;
    }
    return this.used(id) === used;
  }

  /**
   * False if a rival dominates the new configuration. On the way it unlinks those that the new one dominates.
   */
  #survivesRivals(row: Int32Array, used: number): boolean {
    let previousRival = noConfiguration;
    let rival = this.#latestRivalOf(row);

    for (let compared = 0; rival !== noConfiguration && compared < comparedMax; compared++) {
      const dominator = this.#findDominator(rival, row, used);
      if (dominator === "rival") return false;

      const nextRival = this.#records.get(rival, nextRivalField);
      if (dominator === "new") {
        // The rival leaves the list, but keeps its record: it may be the parent of other configurations. The
        // mark tells the search to skip it if it is still on the agenda.
        if (previousRival === noConfiguration) this.#setLatestRival(row, nextRival);
        else this.#records.set(previousRival, nextRivalField, nextRival);
        this.#records.set(rival, nextRivalField, unlinked);
      } else {
        previousRival = rival;
      }
      rival = nextRival;
    }
    return true;
  }

  /** A row has an advantage in each operation that only it has discharged, or only the other has consumed. */
  #findDominator(rival: number, row: Int32Array, used: number): "rival" | "new" | "neither" {
    let newAdvantages = 0;
    let rivalAdvantages = 0;
    for (let word = headerWords; word < headerWords + this.#bitSetWords; word++) {
      const discharged = row[word]!;
      const consumed = row[word + this.#bitSetWords]!;
      const rivalDischarged = this.#word(rival, word);
      const rivalConsumed = this.#word(rival, word + this.#bitSetWords);

      newAdvantages |= (discharged & ~rivalDischarged) | (rivalConsumed & ~consumed);
      rivalAdvantages |= (rivalDischarged & ~discharged) | (consumed & ~rivalConsumed);
    }

    // One side dominates if the other has no advantage, and has used at least the same unanswered operations.
    if (newAdvantages === 0 && this.#usedSets.isSubset(this.used(rival), used)) return "rival";
    if (rivalAdvantages === 0 && this.#usedSets.isSubset(used, this.used(rival))) return "new";
    return "neither";
  }

  #latestRivalOf(row: Int32Array): number {
    return this.#latestRivals.get(row[progressWord]!, row[stateWord]!) ?? noConfiguration;
  }

  #setLatestRival(row: Int32Array, id: number): void {
    this.#latestRivals.set(row[progressWord]!, row[stateWord]!, id);
  }

  #growSlots(): void {
    this.#slots = new Int32Array(2 * this.#slots.length).fill(noConfiguration);
    const row = new Int32Array(this.#rowWords);
    for (let id = 0; id < this.size; id++) {
      this.copyRow(id, row);
      this.#slots[this.#findSlot(row, this.used(id))] = id;
    }
  }
}
