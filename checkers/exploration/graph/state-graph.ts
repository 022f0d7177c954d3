import { assert } from "../../../model/errors.ts";
import { truthOf, type Now, type Value } from "../../../model/specification/index.ts";
import type { Condition } from "../audit/questions.ts";
import { outcome, Outcomes } from "../properties/outcomes.ts";
import { pathTo, type Path } from "../search/paths.ts";
import type { Program } from "../search/program.ts";
import { leastFingerprint } from "../states/fingerprints.ts";
import { int32Max } from "../states/growable-memory.ts";
import { PackingOutgrown, type Packing, type Row } from "../states/packing.ts";
import { attempt } from "../steps/attempt.ts";
import { field } from "../steps/effect-record.ts";
import { Firsts } from "../steps/firsts.ts";
import { missing, Trie } from "../steps/trie.ts";
import { oneRow, StepFinder } from "../steps/step-finder.ts";
import type { Visited } from "../storage/visited.ts";

/** Thrown if properties of the graph cannot be checked. The message is the reason. */
export class Uncheckable extends Error {}

/** How many states are visited between two calls of `throwIfStopped`. */
const statesPerStopCheck = 2 ** 10;

/** The target of a step to a state that violates the model's constraint. */
export const outside = -1;

/** Gives the number of a state that a step has reached (see `#numberState`). */
type NumberState = (reached: Row, parent: number, instance: number) => number;

const notNumbered = -1;

/**
 * All states of a completed exploration and all steps between them, made in a second pass. States are
 * numbered from 0 in the order of their distance from an initial state. Steps that lead back to the same
 * state are left out.
 *
 * The exploration has kept only fingerprints. So this pass expands all states again, and recognises each by
 * the slot of its fingerprint in the table of visited states.
 *
 * The steps lie in flat arrays, sorted by their source. The graph 0 → 1, 0 → 2, 2 → 0 has
 * `targets = [1, 2, 0]` and `first = [0, 2, 2, 3]`.
 *
 * An *instance* is an action with its parameters. A *row* holds a state: the id of each component's value,
 * in bit fields whose widths the *packing* gives.
 */
export class StateGraph {
  readonly program: Program;
  readonly bytesMax: number;
  /** Called now and then. It throws an error if the checking must end. */
  readonly throwIfStopped: () => void;
  /** The steps from state `s` are those from `first[s]` to `first[s + 1]`. */
  readonly first: Int32Array;
  /** For each step: the state that it leads to, or `outside`, and its instance. */
  targets: Int32Array = new Int32Array(1 << 15);
  instances: Int32Array = new Int32Array(1 << 15);
  states = 0;
  /** For each property: the components that its conditions have read. */
  readonly readBy: Map<string, Set<number>> = new Map();
  /** All states, each as a row of packed ids without fingerprints. */
  #rows: Row;
  /** For each state: [the state before, instance], or [-1, number of the initial state]. */
  readonly parents: Int32Array;
  #steps = 0;
  readonly #finder: StepFinder;
  #scratchRows: readonly [Row, Row] = [new Int32Array(0), new Int32Array(0)];
  readonly #trie: Trie = new Trie();
  /** The packing of the rows. */
  #packing: Packing;

  /** Throws Uncheckable if the graph needs more memory than allowed, and what `throwIfStopped` throws. */
  constructor(program: Program, visited: Visited, bytesMax: number, throwIfStopped: () => void) {
    this.program = program;
    this.bytesMax = bytesMax;
    this.throwIfStopped = throwIfStopped;
    const slots = visited.slotsMax;
    const distinct = visited.distinct;
    this.#packing = program.packing;
    this.#finder = new StepFinder(program.transitions);
    const { words } = this.#packing;
    // An Int32 for each slot, and for each state its row, two entries of `parents` and one of `first`.
    this.requireMemory(4 * slots + 4 * distinct * (words + 3));
    this.#rows = new Int32Array(distinct * words);
    this.parents = new Int32Array(2 * distinct);
    this.first = new Int32Array(distinct + 1);
    const stateBySlot = new Int32Array(slots).fill(notNumbered);
    this.#walkAll(visited, stateBySlot);
  }

  /** The memory that it takes, in bytes. */
  get bytes(): number {
    return 4 * (this.#rows.length + this.parents.length + this.first.length + 2 * this.targets.length);
  }

  /** The path on which the state was found: a shortest one. */
  pathTo(state: number): Path {
    return pathTo(this.program, this.parents, state);
  }

  /** Throws Uncheckable if this is more memory than allowed. */
  requireMemory(bytes: number): void {
    if (bytes > this.bytesMax)
      throw new Uncheckable("the graph of states does not fit into memory; raise --memory");
  }

  /** A breadth-first search. New states get the next number, so the numbers serve as its queue. */
  #walkAll(visited: Visited, stateBySlot: Int32Array): void {
    const { model } = this.program;
    const numberState: NumberState = (reached, parent, instance) =>
      this.#numberState(visited, stateBySlot, reached, parent, instance);
    for (const [index, state] of model.initial.entries()) {
      const row = this.program.rowOf(state);
      this.#adoptPacking();
      numberState(row, -1, index);
    }
    for (let state = 0; state < this.states; state++) {
      if (state % statesPerStopCheck === 0) this.throwIfStopped();
      this.#expandWithRepacking(state, numberState);
      this.first[state + 1] = this.#steps;
    }
  }

  /**
   * Under symmetry, this pass may meet a renamed twin of the state that the exploration met. Its values can
   * be new, and too many for their bit fields. Then the rows are widened, and the state is expanded again.
   */
  #expandWithRepacking(state: number, numberState: NumberState): void {
    const stepsBefore = this.#steps;
    for (;;) {
      try {
        this.#expand(state, numberState);
        return;
      } catch (error) {
        if (!(error instanceof PackingOutgrown)) throw error;
        this.#steps = stepsBefore;
        this.program.repack();
        this.#adoptPacking();
      }
    }
  }

  /** The number of a state, which is added if it is new; `outside` if the exploration has not stored it. */
  #numberState(
    visited: Visited,
    stateBySlot: Int32Array,
    reached: Row,
    parent: number,
    instance: number,
  ): number {
    const { words } = this.#packing;
    const { lo, hi } = leastFingerprint(reached, words, this.program.fingerprints.width);
    const slot = visited.slot(lo, hi);
    if (slot < 0) return outside;
    const known = stateBySlot[slot]!;
    if (known !== notNumbered) return known;
    const state = this.states++;
    stateBySlot[slot] = state;
    this.#rows.set(reached.subarray(0, words), state * words);
    this.parents[2 * state] = parent;
    this.parents[2 * state + 1] = instance;
    return state;
  }

  #expand(state: number, numberState: NumberState): void {
    const { transitions, stride, fingerprints } = this.program;
    const { effects } = transitions;
    const { words } = this.#packing;
    const [row, after] = this.#scratch(stride);
    row.set(this.#rows.subarray(state * words, (state + 1) * words));
    fingerprints.write(this.program.idsOf(row, 0), row, words);
    const steps = this.#finder.find(oneRow(row));
    for (let i = 0; i < steps.count; i++) {
      const at = steps.effects[i]!;
      after.set(row);
      effects.replay(at, after, 0);
      const instance = effects.records[at + field.instance]!;
      const to = numberState(after, state, instance);
      if (to !== state) this.#addStep(to, instance);
    }
  }

  /** Two rows that are reused. */
  #scratch(stride: number): readonly [Row, Row] {
    if (this.#scratchRows[0].length !== stride)
      this.#scratchRows = [new Int32Array(stride), new Int32Array(stride)];
    return this.#scratchRows;
  }

  /** Converts the rows if the program has another packing now. */
  #adoptPacking(): void {
    const from = this.#packing;
    const { packing } = this.program;
    if (from === packing) return;
    const capacity = this.parents.length / 2;
    this.requireMemory(this.bytes + 4 * capacity * packing.words);
    const rows = new Int32Array(capacity * packing.words);
    const ids = new Int32Array(this.program.layout.components.length);
    for (let state = 0; state < this.states; state++) {
      from.unpack(this.#rows, state * from.words, ids);
      packing.pack(ids, rows, state * packing.words);
    }
    this.#rows = rows;
    this.#packing = packing;
  }

  #addStep(to: number, instance: number): void {
    assert(this.#steps < int32Max, "steps that an Int32 can count");
    if (this.#steps === this.targets.length) {
      // Two new arrays of Int32s, each twice as long.
      this.requireMemory(this.bytes + 16 * this.targets.length);
      this.targets = doubled(this.targets);
      this.instances = doubled(this.instances);
    }
    this.targets[this.#steps] = to;
    this.instances[this.#steps++] = instance;
  }

  /**
   * Returns a function that evaluates a condition of the property `name` on a state. `author` is the
   * condition as the model wrote it. Its results are kept in a trie, by the values that it has read. So it
   * runs, and is offered to the audit, only for a state that differs from all earlier ones in those values.
   */
  predicate(
    name: string,
    author: (now: Now<unknown>, ...parameters: readonly Value[]) => boolean,
    parameters: readonly Value[] = [],
  ): (state: number) => boolean {
    const { recorder, auditor, layout } = this.program;
    const outcomes = new Outcomes(this.#trie);
    const firsts = new Firsts(layout.components.length, author);
    const test = (now: Now<unknown>): boolean => truthOf(author(now, ...parameters));
    const condition: Condition = { name, author, parameters: [[]], test };
    const read = this.readBy.get(name) ?? new Set<number>();
    this.readBy.set(name, read);
    return (state) => {
      const ids = this.program.idsOf(this.#rows, state * this.#packing.words);
      let leaf = outcomes.find(ids);
      if (leaf === missing) {
        this.throwIfStopped();
        const seesGhosts = true;
        leaf = attempt(name, author, () => outcomes.learn(recorder, ids, seesGhosts, test));
        for (const component of recorder.reads) read.add(component);
        // Leaves are negative, but `Firsts` counts results from 0 to 3.
        const urgency = firsts.note(recorder, -leaf);
        auditor.condition(condition, ids, urgency, recorder.reads);
      }
      return leaf === outcome.true;
    };
  }

  /** Audits the conditions that were evaluated so far in further states, as far as symmetry calls for it. */
  audit(): void {
    this.program.auditor.revisit({
      rows: this.#rows,
      first: 0,
      stride: this.#packing.words,
      count: this.states,
    });
  }

  /** Marks with 1 each state that can be reached from some states along the steps, forwards or backwards. */
  reachable(from: readonly number[], direction: "forwards" | "backwards"): Uint8Array {
    if (from.length === 0) return new Uint8Array(this.states);
    const [first, neighbours] = direction === "backwards" ? this.#reversed() : [this.first, this.targets];
    const marked = new Uint8Array(this.states);
    const todo = from.slice();
    for (const state of from) marked[state] = 1;
    while (todo.length > 0) {
      const state = todo.pop()!;
      for (let i = first[state]!; i < first[state + 1]!; i++) {
        const next = neighbours[i]!;
        if (next === outside || marked[next] === 1) continue;
        marked[next] = 1;
        todo.push(next);
      }
    }
    return marked;
  }

  /** `first` and `targets` of the graph in which all steps are turned around: a counting sort by target. */
  #reversed(): readonly [first: Int32Array, sources: Int32Array] {
    const { targets } = this;
    const first = new Int32Array(this.states + 1);
    for (let step = 0; step < this.#steps; step++)
      if (targets[step] !== outside) first[targets[step]! + 1]! += 1;
    for (let state = 0; state < this.states; state++) first[state + 1]! += first[state]!;
    const nextFree = first.slice();
    const sources = new Int32Array(this.#steps);
    for (let state = 0; state < this.states; state++) {
      for (let step = this.first[state]!; step < this.first[state + 1]!; step++) {
        const to = targets[step]!;
        if (to !== outside) sources[nextFree[to]!++] = state;
      }
    }
    return [first, sources];
  }
}

function doubled(array: Int32Array): Int32Array {
  const result = new Int32Array(2 * array.length);
  result.set(array);
  return result;
}
