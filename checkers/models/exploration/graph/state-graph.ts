import { pathTo, type StatePath } from "../search/paths.ts";
import type { Program } from "../search/program.ts";
import { leastFingerprint } from "../states/fingerprints.ts";
import { BitSet } from "../states/bit-set.ts";
import { PackingOutgrown, type Ids, type Packing, type Row } from "../states/layout.ts";
import { oneRow, StepFinder, type EnabledSteps } from "../steps/step-finder.ts";
import { linkInts, ParentLinks } from "../storage/parent-links.ts";
import type { VisitedSet } from "../storage/visited.ts";
import { outside, StepGraph } from "./step-graph.ts";

/** Thrown if properties of the graph cannot be checked. The message is the reason. */
export class Uncheckable extends Error {}

/** How many states are visited between two calls of `throwIfStopped`. */
const statesPerStopCheck = 2 ** 10;

const intBytes = Int32Array.BYTES_PER_ELEMENT;
const notNumbered = -1;

/**
 * All states of a completed exploration and all steps between them, made in a second pass. States are
 * numbered from 0 in the order of their distance from an initial state. Steps that lead back to the same
 * state are left out.
 *
 * The exploration has kept only fingerprints. So this pass expands all states again, and recognises each by
 * the slot of its fingerprint in the table of visited states.
 */
export class StateGraph {
  readonly program: Program;
  readonly steps: StepGraph;
  readonly parents: ParentLinks;
  states = 0;

  readonly #visited: VisitedSet;
  readonly #bytesMax: number;
  readonly #finder: StepFinder;
  /** All states, each as a row without fingerprints. */
  #rows: Row;
  #packing: Packing;
  /** The state that is being expanded, and one of its successors, both with fingerprints. */
  #currentRow: Row;
  #successorRow: Row;

  /** Throws Uncheckable if the graph needs more memory than allowed, and what `throwIfStopped` throws. */
  constructor(program: Program, visited: VisitedSet, bytesMax: number, throwIfStopped: () => void) {
    this.program = program;
    this.#visited = visited;
    this.#bytesMax = bytesMax;
    this.#finder = new StepFinder(program.transitions);
    this.#packing = program.packing;
    this.#currentRow = new Int32Array(program.stride);
    this.#successorRow = new Int32Array(program.stride);

    // Each state has a row, a link to its parent, and the number of its first step.
    const { distinct, slotsMax } = visited;
    const intsPerState = this.#packing.wordCount + linkInts + 1;
    this.requireMemory(intBytes * (slotsMax + distinct * intsPerState));
    this.#rows = new Int32Array(distinct * this.#packing.wordCount);
    this.parents = new ParentLinks(new Int32Array(distinct * linkInts));
    this.steps = new StepGraph(distinct, throwIfStopped);

    this.#exploreAgain();
  }

  /** The memory that it takes, in bytes. */
  get bytes(): number {
    return this.#rows.byteLength + intBytes * linkInts * this.#visited.distinct + this.steps.bytes;
  }

  statesWhere(test: (state: number) => boolean): BitSet {
    return BitSet.where(this.states, test);
  }

  /** The ids of a state's components. They are valid until the next call of `Program.idsOf`. */
  idsOf(state: number): Ids {
    return this.program.idsOf(this.#rows, state * this.#packing.wordCount);
  }

  /** The path on which the state was found: a shortest one. */
  pathTo(state: number): StatePath {
    return pathTo(this.program, this.parents, state);
  }

  /** Throws Uncheckable if this is more memory than allowed. */
  requireMemory(bytes: number): void {
    if (bytes > this.#bytesMax)
      throw new Uncheckable("the graph of states does not fit into memory; raise --memory");
  }

  /** A breadth-first search. New states get the next number, so the numbers serve as its queue. */
  #exploreAgain(): void {
    const stateBySlot = new Int32Array(this.#visited.slotsMax).fill(notNumbered);
    for (const [index, initialState] of this.program.model.initial.entries()) {
      const row = this.program.rowOf(initialState);
      // `rowOf` may have widened the packing. And a state is new exactly if it gets the next free number.
      this.#adoptPacking();
      const nextNumber = this.states;
      if (this.#findOrAdd(row, stateBySlot) === nextNumber) this.parents.setInitial(nextNumber, index);
    }

    for (let state = 0; state < this.states; state++) {
      if (state % statesPerStopCheck === 0) this.steps.throwIfStopped();
      this.#expand(state, stateBySlot);
    }
  }

  #expand(state: number, stateBySlot: Int32Array): void {
    const { effects } = this.program.transitions;
    const enabledSteps = this.#findSteps(state);
    for (let i = 0; i < enabledSteps.count; i++) {
      const record = enabledSteps.effects[i]!;
      const instance = effects.instanceOf(record);
      this.#successorRow.set(this.#currentRow);
      effects.replay(record, this.#successorRow);

      const nextNumber = this.states;
      const target = this.#findOrAdd(this.#successorRow, stateBySlot);
      if (target === nextNumber) this.parents.set(target, state, instance);
      // A step that changes nothing is stuttering. It neither enables nor satisfies a fairness condition.
      if (target === state) continue;

      if (this.steps.isFull) this.requireMemory(this.bytes + this.steps.growthBytes);
      this.steps.addStep(target, instance);
    }
    this.steps.endState();
  }

  /** Loads a state into `#currentRow`, and finds its steps. */
  #findSteps(state: number): EnabledSteps {
    const { wordCount } = this.#packing;
    const row = this.#currentRow;
    row.set(this.#rows.subarray(state * wordCount, (state + 1) * wordCount));
    this.program.fingerprints.write(this.program.idsOf(row), row, wordCount);

    try {
      return this.#finder.find(oneRow(row));
    } catch (error) {
      if (!(error instanceof PackingOutgrown)) throw error;
      // Under symmetry, this pass may meet a renamed twin of the state that the exploration met. Its values
      // can be new, and too many for their bit fields.
      this.program.repack();
      this.#adoptPacking();
      return this.#findSteps(state);
    }
  }

  /** The number of a state, which is added if it is new; `outside` if the exploration has not stored it. */
  #findOrAdd(row: Row, stateBySlot: Int32Array): number {
    const { wordCount } = this.#packing;
    // Under symmetry, a row has one fingerprint for each permutation. The least one stands for all of them.
    const { lo, hi } = leastFingerprint(row, wordCount, this.program.fingerprints.width);
    const slot = this.#visited.slot(lo, hi);
    if (slot === undefined) return outside;

    if (stateBySlot[slot] === notNumbered) {
      this.#rows.set(row.subarray(0, wordCount), this.states * wordCount);
      stateBySlot[slot] = this.states++;
    }
    return stateBySlot[slot]!;
  }

  /** Converts the rows if the program has another packing now. */
  #adoptPacking(): void {
    const oldPacking = this.#packing;
    const { packing, stride } = this.program;
    if (packing === oldPacking) return;

    const length = this.#visited.distinct * packing.wordCount;
    this.requireMemory(this.bytes + intBytes * length);
    const rows = new Int32Array(length);
    const ids = new Int32Array(packing.componentCount);
    for (let state = 0; state < this.states; state++) {
      oldPacking.unpack(this.#rows, state * oldPacking.wordCount, ids);
      packing.pack(ids, rows, state * packing.wordCount);
    }

    this.#rows = rows;
    this.#packing = packing;
    this.#currentRow = new Int32Array(stride);
    this.#successorRow = new Int32Array(stride);
  }

  /** Audits the conditions that were evaluated so far in further states, as far as symmetry calls for it. */
  audit(): void {
    this.program.auditor.revisit({
      rows: this.#rows,
      firstOffset: 0,
      stride: this.#packing.wordCount,
      count: this.states,
    });
  }
}
