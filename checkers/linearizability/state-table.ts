import type { Call, SequentialSpecification } from "../../model/index.ts";

/** No state follows. */
export const impossible = -1;
const notYetKnown = -2;
/** This code and all lower ones mean several states, which `several(code)` lists. */
const firstSeveral = -3;

/** Above this many cells a hash table replaces the dense table. */
const denseCellsMax = 1 << 22;

/**
 * A specification turned into integers: states and classes of equal calls are numbered, and the states that
 * follow are computed once for each pair and remembered.
 */
export class StateTable<State> {
  readonly specification: SequentialSpecification<State>;
  readonly classes: readonly Call[];
  readonly states: State[] = [];
  readonly #ids: Map<string, number> = new Map();
  readonly #several: (readonly number[])[] = [];
  /** The results of `next`, at `state * classes.length + call`. Those that do not fit are in `#sparse`. */
  #dense: Int32Array;
  #sparse: PairTable | undefined;

  constructor(specification: SequentialSpecification<State>, classes: readonly Call[]) {
    this.specification = specification;
    this.classes = classes;
    this.#dense = new Int32Array(Math.min(64 * classes.length, denseCellsMax)).fill(notYetKnown);
    this.stateId(specification.initial);
  }

  stateId(state: State): number {
    const key = this.specification.key(state);
    let id = this.#ids.get(key);
    if (id === undefined) {
      id = this.states.length;
      this.#ids.set(key, id);
      this.states.push(state);
    }
    return id;
  }

  /** The state that follows, `impossible`, or a code below it for several. */
  next(state: number, call: number): number {
    const cell = state * this.classes.length + call;
    if (cell < this.#dense.length) {
      const known = this.#dense[cell]!;
      if (known !== notYetKnown) return known;
    } else if (this.#sparse !== undefined) {
      const known = this.#sparse.get(state, call);
      if (known !== notYetKnown) return known;
    }
    const code = this.#compute(state, call);
    this.#remember(state, call, cell, code);
    return code;
  }

  several(code: number): readonly number[] {
    return this.#several[firstSeveral - code]!;
  }

  #compute(state: number, call: number): number {
    const successors = this.specification.step(this.states[state] as State, this.classes[call]!);
    if (successors.length === 0) return impossible;
    if (successors.length === 1) return this.stateId(successors[0] as State);
    const ids = [...new Set(successors.map((successor) => this.stateId(successor)))];
    if (ids.length === 1) return ids[0]!;
    this.#several.push(ids);
    return firstSeveral - (this.#several.length - 1);
  }

  #remember(state: number, call: number, cell: number, code: number): void {
    if (cell >= this.#dense.length && cell < denseCellsMax) {
      const larger = new Int32Array(Math.min(denseCellsMax, Math.max(cell + 1, 2 * this.#dense.length))).fill(
        notYetKnown,
      );
      larger.set(this.#dense);
      this.#dense = larger;
    }
    if (cell < this.#dense.length) {
      this.#dense[cell] = code;
      return;
    }
    this.#sparse ??= new PairTable();
    this.#sparse.set(state, call, code);
  }
}

/** An entry of a `PairTable` has both keys and the value. The first key is -1 if the entry is empty. */
const entryWords = 3;
const initialEntries = 4096;

/** An open-addressing table from pairs of integers to integers; a missing entry reads as `notYetKnown`. */
class PairTable {
  #cells: Int32Array = new Int32Array(entryWords * initialEntries).fill(-1);
  #mask: number = initialEntries - 1;
  #size: number = 0;

  get(a: number, b: number): number {
    const slot = entryWords * this.#slot(a, b);
    return this.#cells[slot] === -1 ? notYetKnown : this.#cells[slot + 2]!;
  }

  set(a: number, b: number, value: number): void {
    if (2 * ++this.#size > this.#mask) this.#grow();
    const slot = entryWords * this.#slot(a, b);
    this.#cells[slot] = a;
    this.#cells[slot + 1] = b;
    this.#cells[slot + 2] = value;
  }

  #slot(a: number, b: number): number {
    let slot = (Math.imul(a, 0x9e3779b1) ^ Math.imul(b, 0x85ebca6b)) >>> 0;
    slot = (slot ^ (slot >>> 15)) & this.#mask;
    while (
      this.#cells[entryWords * slot] !== -1 &&
      (this.#cells[entryWords * slot] !== a || this.#cells[entryWords * slot + 1] !== b)
    ) {
      slot = (slot + 1) & this.#mask;
    }
    return slot;
  }

  #grow(): void {
    const old = this.#cells;
    this.#mask = 2 * this.#mask + 1;
    this.#cells = new Int32Array(entryWords * (this.#mask + 1)).fill(-1);
    for (let slot = 0; slot < old.length; slot += entryWords) {
      if (old[slot] === -1) continue;
      const to = entryWords * this.#slot(old[slot]!, old[slot + 1]!);
      this.#cells.set(old.subarray(slot, slot + entryWords), to);
    }
  }
}
