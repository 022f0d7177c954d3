import type { Call, SequentialSpecification } from "../../../model/index.ts";
import { PairTable } from "../../../model/pair-table.ts";

/*
 * The result of a transition is one integer, a *code*:
 *
 *     0, 1, 2, ...     the one state that follows
 *     -1               `impossible`
 *     -3, -4, ...      several states, which `several` lists
 */
export const impossible = -1;
const notYetKnown = -2;
const firstSeveral = -3;

export function isSingleState(code: number): boolean {
  return code >= 0;
}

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
  #keyLengths = 0;
  readonly #ids: Map<string, number> = new Map();
  readonly #several: (readonly number[])[] = [];
  /** The results of `next`, at `state * classes.length + call`. Those that do not fit are in `#sparse`. */
  #dense: Int32Array;
  readonly #sparse: PairTable = new PairTable();

  constructor(specification: SequentialSpecification<State>, classes: readonly Call[]) {
    this.specification = specification;
    this.classes = classes;
    this.#dense = new Int32Array(Math.min(64 * classes.length, denseCellsMax)).fill(notYetKnown);
    this.stateId(specification.initial);
  }

  /** An estimate. A state takes about twice the space of its key, and a character takes one byte. */
  get bytes(): number {
    return 3 * this.#keyLengths;
  }

  stateId(state: State): number {
    const key = this.specification.key(state);
    let id = this.#ids.get(key);
    if (id === undefined) {
      id = this.states.length;
      this.#ids.set(key, id);
      this.states.push(state);
      this.#keyLengths += key.length;
    }
    return id;
  }

  /** The code of the states that can follow a call. */
  next(state: number, call: number): number {
    const cell = state * this.classes.length + call;
    if (cell >= denseCellsMax) return this.#nextFromSparseTable(state, call);

    if (cell >= this.#dense.length) this.#growToInclude(cell);
    if (this.#dense[cell] === notYetKnown) this.#dense[cell] = this.#compute(state, call);
    return this.#dense[cell]!;
  }

  several(code: number): readonly number[] {
    return this.#several[firstSeveral - code]!;
  }

  #nextFromSparseTable(state: number, call: number): number {
    let code = this.#sparse.get(state, call);
    if (code === undefined) {
      code = this.#compute(state, call);
      this.#sparse.set(state, call, code);
    }
    return code;
  }

  #growToInclude(cell: number): void {
    const wantedLength = Math.max(cell + 1, 2 * this.#dense.length);
    const larger = new Int32Array(Math.min(denseCellsMax, wantedLength)).fill(notYetKnown);
    larger.set(this.#dense);
    this.#dense = larger;
  }

  #compute(state: number, call: number): number {
    const successors = this.specification.step(this.states[state] as State, this.classes[call]!);
    if (successors.length === 0) return impossible;
    if (successors.length === 1) return this.stateId(successors[0] as State);

    const distinctIds = [...new Set(successors.map((successor) => this.stateId(successor)))];
    if (distinctIds.length === 1) return distinctIds[0]!;

    const code = firstSeveral - this.#several.length;
    this.#several.push(distinctIds);
    return code;
  }
}
