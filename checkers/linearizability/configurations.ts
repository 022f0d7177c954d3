import { headerWords } from "./row.ts";
import type { UsedSets } from "./used-sets.ts";

/** The number of configurations with the same level and state that a new one is compared with. */
const comparedMax = 200;

/** Stands for no configuration: a free slot of a hash table, the end of a list, or a missing parent. */
const none = -1;
export const noConfiguration: number = none;

/** The bits in the result of a comparison: which of the two rows is at least as good as the other. */
const storedDominates = 1;
const newDominates = 2;

/**
 * The configurations (nodes) that a search for a linearization has visited. Each has a row (see row.ts), and
 * the multiset of unanswered operations that it has *used*:
 *
 *     [2 * level + committed, state, discharged bits..., consumed bits...]
 *
 * The level counts the completions that it has passed. A discharged operation no longer has to be linearized,
 * and a consumed one no longer can be. If their first two words are equal, one configuration *dominates*
 * another if it has discharged no less, and has consumed and used no more. It can then do everything that the
 * other can, so the search may drop the other. For example, a configuration that has reached the value 3
 * without any unanswered write dominates one that needed such a write: it can still use that write later.
 *
 * Two hash tables with linear probing hold the numbers of configurations. Both stay at most half full.
 * - `#all` finds an equal configuration.
 * - `#heads` finds a linked list of those with equal first words, the latest first. Only the start of a list
 *   is compared. That is safe, because a missed domination only makes the search do more work.
 */
export class Configurations {
  /** The number of words in a row, and in each of its bit sets. */
  readonly width: number;
  readonly #words: number;
  readonly #used: UsedSets;
  /** This array and the next five have an entry for each configuration. */
  #rows: Int32Array;
  #usedOf: Int32Array;
  /** How it was reached. The linearization is rebuilt from these. */
  #parents: Int32Array;
  #moves: Int32Array;
  /** Its successor in the linked list. */
  #next: Int32Array;
  /** 1 if a later configuration dominates it. */
  #dominated: Uint8Array;
  /** Hash table of the first configuration for each level and state. */
  #heads: Int32Array;
  #headsMask: number;
  #headsUsed: number = 0;
  /** Hash table of all configurations, so that none is visited twice. */
  #all: Int32Array;
  #allMask: number;
  size: number = 0;

  constructor(words: number, used: UsedSets) {
    const capacity = 128;
    this.#words = words;
    this.width = headerWords + 2 * words;
    this.#used = used;
    this.#rows = new Int32Array(capacity * this.width);
    this.#usedOf = new Int32Array(capacity);
    this.#parents = new Int32Array(capacity);
    this.#moves = new Int32Array(capacity);
    this.#next = new Int32Array(capacity);
    this.#dominated = new Uint8Array(capacity);
    this.#heads = new Int32Array(2 * capacity).fill(none);
    this.#headsMask = 2 * capacity - 1;
    this.#all = new Int32Array(4 * capacity).fill(none);
    this.#allMask = 4 * capacity - 1;
  }

  level(id: number): number {
    return this.#rows[id * this.width]! >> 1;
  }
  state(id: number): number {
    return this.#rows[id * this.width + 1]!;
  }
  used(id: number): number {
    return this.#usedOf[id]!;
  }
  parent(id: number): number {
    return this.#parents[id]!;
  }
  /** The operation linearized last: its index, or ~class for an unanswered one. */
  move(id: number): number {
    return this.#moves[id]!;
  }
  isDominated(id: number): boolean {
    return this.#dominated[id] === 1;
  }
  copyRow(id: number, to: Int32Array): void {
    const from = id * this.width;
    for (let i = 0; i < this.width; i++) to[i] = this.#rows[from + i]!;
  }

  /** The approximate memory use, in bytes. */
  get bytes(): number {
    return (
      4 * (this.#rows.length + 4 * this.#parents.length + this.#heads.length + this.#all.length) +
      this.#dominated.length
    );
  }

  /** The number of a new configuration, or `noConfiguration` if an equally good one is known. */
  add(row: Int32Array, used: number, parent: number, move: number): number {
    const place = this.#findExact(row, used);
    if (this.#all[place] !== none) return none;
    const slot = this.#findHead(row);
    if (this.#pruneOrFindDominator(slot, row, used)) return none;

    if (this.size === this.#parents.length) this.#grow();
    const id = this.size++;
    this.#rows.set(row, id * this.width);
    this.#usedOf[id] = used;
    this.#parents[id] = parent;
    this.#moves[id] = move;

    const head = this.#heads[slot]!;
    this.#next[id] = head;
    this.#heads[slot] = id;
    this.#all[place] = id;
    if (2 * this.size > this.#allMask) this.#rehashAll();
    if (head === none) this.#headsUsed++;
    if (2 * this.#headsUsed > this.#headsMask) this.#rehashHeads();
    return id;
  }

  /**
   * True if one of the latest configurations in a slot's list dominates the new one. On the way it removes
   * those that the new one dominates.
   */
  #pruneOrFindDominator(slot: number, row: Int32Array, used: number): boolean {
    let previous = none;
    let stored = this.#heads[slot]!;
    for (let compared = 0; stored !== none && compared < comparedMax; compared++) {
      const next = this.#next[stored]!;
      const storedUsed = this.#usedOf[stored]!;
      const order = this.#compareBits(stored * this.width, row);
      if ((order & storedDominates) !== 0 && this.#used.isSubset(storedUsed, used)) return true;
      if ((order & newDominates) !== 0 && this.#used.isSubset(used, storedUsed)) {
        this.#dominated[stored] = 1;
        // The only configuration of a list stays linked, so that the hash slot stays occupied.
        if (previous !== none) this.#next[previous] = next;
        else if (next !== none) this.#heads[slot] = next;
      } else {
        previous = stored;
      }
      stored = next;
    }
    return false;
  }

  /** Compares the bit sets of the row stored at `from` with those of a new row. */
  #compareBits(from: number, row: Int32Array): number {
    let order = storedDominates | newDominates;
    const end = headerWords + this.#words;
    for (let i = headerWords; i < end; i++) {
      const discharged = row[i]!;
      const consumed = row[i + this.#words]!;
      const storedDischarged = this.#rows[from + i]!;
      const storedConsumed = this.#rows[from + i + this.#words]!;
      // A row has an advantage in each operation that only it has discharged, or only the other has consumed.
      const newAdvantages = (discharged & ~storedDischarged) | (storedConsumed & ~consumed);
      const storedAdvantages = (storedDischarged & ~discharged) | (consumed & ~storedConsumed);
      if (newAdvantages !== 0) order &= ~storedDominates;
      if (storedAdvantages !== 0) order &= ~newDominates;
      if (order === 0) return 0;
    }
    return order;
  }

  /** The slot of `#heads` that has this row's list, or the free slot where it belongs. */
  #findHead(row: Int32Array): number {
    let slot = mix(row[0]!, row[1]!) & this.#headsMask;
    for (;;) {
      const head = this.#heads[slot]!;
      if (head === none) return slot;
      const from = head * this.width;
      if (this.#rows[from] === row[0] && this.#rows[from + 1] === row[1]) return slot;
      slot = (slot + 1) & this.#headsMask;
    }
  }

  /** The slot of `#all` that has this configuration, or the free slot where it belongs. */
  #findExact(row: Int32Array, used: number): number {
    let place = this.#hashRow(row, 0, used) & this.#allMask;
    for (;;) {
      const id = this.#all[place]!;
      if (id === none) return place;
      if (this.#usedOf[id] === used) {
        const from = id * this.width;
        let same = 0;
        while (same < this.width && this.#rows[from + same] === row[same]) same++;
        if (same === this.width) return place;
      }
      place = (place + 1) & this.#allMask;
    }
  }

  #hashRow(rows: Int32Array, from: number, used: number): number {
    let hash = used;
    for (let i = 0; i < this.width; i++) hash = mix(hash, rows[from + i]!);
    return hash;
  }

  #rehashAll(): void {
    this.#allMask = 2 * this.#allMask + 1;
    this.#all = new Int32Array(this.#allMask + 1).fill(none);
    for (let id = 0; id < this.size; id++) {
      let place = this.#hashRow(this.#rows, id * this.width, this.#usedOf[id]!) & this.#allMask;
      while (this.#all[place] !== none) place = (place + 1) & this.#allMask;
      this.#all[place] = id;
    }
  }

  #rehashHeads(): void {
    const heads = this.#heads.filter((head) => head !== none);
    this.#headsMask = 2 * this.#headsMask + 1;
    this.#heads = new Int32Array(this.#headsMask + 1).fill(none);
    for (const head of heads) {
      const from = head * this.width;
      let slot = mix(this.#rows[from]!, this.#rows[from + 1]!) & this.#headsMask;
      while (this.#heads[slot] !== none) slot = (slot + 1) & this.#headsMask;
      this.#heads[slot] = head;
    }
  }

  #grow(): void {
    const capacity = 2 * this.#parents.length;
    this.#rows = grown(this.#rows, capacity * this.width);
    this.#usedOf = grown(this.#usedOf, capacity);
    this.#parents = grown(this.#parents, capacity);
    this.#moves = grown(this.#moves, capacity);
    this.#next = grown(this.#next, capacity);
    const dominated = new Uint8Array(capacity);
    dominated.set(this.#dominated);
    this.#dominated = dominated;
  }
}

function grown(old: Int32Array, length: number): Int32Array {
  const larger = new Int32Array(length);
  larger.set(old);
  return larger;
}

/** Combines two hashes. The multipliers are the golden ratio and those of MurmurHash3's finalizer. */
function mix(a: number, b: number): number {
  let hash = Math.imul(a ^ (a >>> 16), 0x9e3779b1) ^ Math.imul(b, 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
