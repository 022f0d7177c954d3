import { field } from "../steps/effect-record.ts";
import { leastFingerprint } from "../states/fingerprints.ts";
import type { Frontier } from "../storage/frontier.ts";
import { appendSuccessors, fingerprintSuccessors } from "../steps/step-loops.ts";
import { insertFingerprints, touchHomes } from "../storage/visited-loops.ts";
import { countInstances, noteParents, selectWithLists } from "./expansion-loops.ts";
import { PackingOutgrown, type Row } from "../states/packing.ts";
import { NextLevel } from "./next-level.ts";
import type { Program } from "./program.ts";
import { slotInts, type Visited } from "../storage/visited.ts";
import { StepFinder, type Rows, type Steps } from "../steps/step-finder.ts";

/** The number of successors that are looked up together, so that their cache misses overlap. */
export const batchMax = 512;

/** Stands for a state or an instance that a violation does not have. */
const none = -1;

/**
 * A violation at a step or at an initial state. For an initial state, `parent` is -1 and `instance` is its
 * number.
 */
export interface ViolatingStep {
  readonly kind: "invariant" | "step" | "deadlock";
  readonly property: string;
  /** The number of the state before. */
  readonly parent: number;
  readonly instance: number;
  /** The number of the state after, if it is stored. */
  readonly state: number;
}

/** What an expansion needs from the search. */
export interface SearchHooks {
  /**
   * Makes room for this many new states, and waits for other workers if necessary. Returns false if there is
   * no memory.
   */
  makeRoom(states: number): boolean;
  found(finding: ViolatingStep): void;
}

/** The rows of a chunk, and the number of the first one's state. */
interface Source extends Rows {
  readonly firstNumber: number;
}

/**
 * Expands chunks of the current level into chunks of the next. Each worker has one.
 *
 * For a chunk, it finds all steps and the fingerprints of their successors, checks the step properties, and
 * audits a sample. Then it inserts the fingerprints into the table in batches. Only the successors that prove
 * new are built as rows, and checked against the invariants.
 *
 * A row is a packed state of `stride` ints, and a chunk is a block of rows with consecutive state numbers.
 * Step i starts from the row at `offsets[i]`, and `effects[i]` is the position of the record that says what
 * it writes. An instance is an action with its parameters. The hot loops take their arrays singly, because V8
 * compiles that best (see steps/step-loops.ts).
 */
export class Expansion {
  /** The number of successors and of new states for each instance. */
  generated: Float64Array = new Float64Array(64);
  distinct: Float64Array = new Float64Array(64);
  /** The number of new states since it was last set to 0. */
  added = 0;
  /** The same for states that were audited as a whole. */
  audited = 0;
  /** The number of the state on which the model's functions ran last. An error is reported with it. */
  currentState: number = none;
  /** Keeps V8 from removing reads whose only purpose is to fetch slots into the processor's cache. */
  touched = 0;
  readonly #program: Program;
  readonly #visited: Visited;
  readonly #frontier: Frontier;
  readonly #next: NextLevel;
  readonly #hooks: SearchHooks;
  readonly #checkDeadlock: boolean;
  readonly #isShared: boolean;
  /** The number of ints in a state's fingerprints. */
  readonly #width: number;
  readonly #finder: StepFinder;
  /** For each successor of the current chunk: its fingerprints, one for each renaming under symmetry. */
  #prints: Int32Array = new Int32Array(0);
  /** The two halves of the smallest of them. It identifies the successor in the table. */
  #lo: Int32Array = new Int32Array(0);
  #hi: Int32Array = new Int32Array(0);
  /** The steps of the current batch that lead to new states. */
  readonly #fresh: Int32Array = new Int32Array(batchMax);
  /** For each fingerprint that `#withinConstraint` has kept: its step. */
  readonly #within: Int32Array = new Int32Array(batchMax);
  /** What the properties must check: steps in `#checkBatch`, positions in `#fresh` in `#checkNewStates`. */
  readonly #selected: Int32Array = new Int32Array(batchMax);
  /** Holds one successor while the constraint is evaluated. */
  readonly #scratch: Row;
  /** The rows of a chunk that was converted from an earlier packing. */
  #converted: Row = new Int32Array(0);

  constructor(
    program: Program,
    visited: Visited,
    frontier: Frontier,
    parents: SharedArrayBuffer,
    hooks: SearchHooks,
    options: { readonly deadlock: boolean; readonly workers: number },
  ) {
    this.#program = program;
    this.#visited = visited;
    this.#frontier = frontier;
    this.#next = new NextLevel(program, frontier, parents);
    this.#hooks = hooks;
    this.#checkDeadlock = options.deadlock;
    this.#isShared = options.workers > 1;
    this.#width = program.fingerprints.width;
    this.#finder = new StepFinder(program.transitions);
    this.#scratch = new Int32Array(program.strideMax);
  }

  /** Adds an initial state. Returns false if there is no memory. */
  addInitial(row: Row, index: number): boolean {
    const { predicates, packing } = this.#program;
    if (!this.#hooks.makeRoom(1)) return false;
    const ids = this.#program.idsOf(row, 0);
    const isWithinBounds = predicates.constraint(ids);
    const broken = predicates.check(ids);
    const { lo, hi } = leastFingerprint(row, packing.words, this.#width);
    let number = none;
    if (isWithinBounds) {
      if (!this.#visited.add(lo, hi)) return true;
      if (!this.#next.ensureRoom()) return false;
      const { rows, offset, parents } = this.#next;
      number = this.#next.number;
      rows.set(row, offset);
      parents.set([none, index], 2 * number);
      this.#next.add(1);
      this.added++;
    }
    if (broken !== undefined)
      this.#hooks.found({
        kind: "invariant",
        property: broken.name,
        parent: none,
        instance: index,
        state: number,
      });
    return true;
  }

  /** Expands one chunk of the current level. Returns false if there is no memory. */
  expand(chunk: number): boolean {
    const { source, steps } = this.#stepsFrom(chunk);
    const { records } = this.#program.transitions.effects;
    if (this.generated.length < this.#program.transitions.instances.length) this.#widenCounts();
    countInstances(this.generated, records, steps.effects, steps.count);
    if (this.#checkDeadlock) this.#findDeadlocks(source, steps);
    this.#checkStepProperties(source, steps);
    this.#audit(source, steps);
    for (let from = 0; from < steps.count; from += batchMax) {
      const to = Math.min(steps.count, from + batchMax);
      if (!this.#hooks.makeRoom(to - from)) return false;
      if (!this.#addAll(source, steps, from, to)) return false;
    }
    return true;
  }

  /** Finds all steps from a chunk's rows, with the fingerprints of their successors. */
  #stepsFrom(chunk: number): { readonly source: Source; readonly steps: Steps } {
    for (;;) {
      const source = this.#source(chunk);
      try {
        const steps = this.#finder.find(source);
        this.#fingerprint(source.rows, steps);
        return { source, steps };
      } catch (error) {
        this.currentState = source.firstNumber + this.#program.transitions.suspects.row;
        if (!(error instanceof PackingOutgrown)) throw error;
        // A new value does not fit into its bit field. The chunk starts again with wider rows.
        this.#program.repack();
      }
    }
  }

  #audit(source: Source, steps: Steps): void {
    const { auditor } = this.#program;
    try {
      this.audited += auditor.expanded(source, () => steps, true);
    } finally {
      this.currentState = source.firstNumber + auditor.row;
    }
  }

  /** Hands over the current chunk of the next level. */
  finish(): void {
    this.#next.finish();
  }

  /** A chunk's rows, converted to the present packing if necessary. */
  #source(chunk: number): Source {
    const frontier = this.#frontier;
    const { packings, packing, stride } = this.#program;
    const firstNumber = frontier.firstNumber(chunk);
    const first = frontier.offset(chunk);
    const written = packings[frontier.packing(chunk)] ?? packing;
    const count = frontier.rowCount(chunk);
    if (written === packing) return { rows: frontier.rows, first, firstNumber, stride, count };
    if (this.#converted.length < count * stride) this.#converted = new Int32Array(count * stride);
    this.#program.convert(written, frontier.rows, first, count, this.#converted);
    return { rows: this.#converted, first: 0, firstNumber, stride, count };
  }

  #findDeadlocks({ first, firstNumber, stride, count }: Source, steps: Steps): void {
    const rowsWithSteps = new Set(steps.offsets.subarray(0, steps.count));
    for (let row = 0; row < count; row++) {
      if (!rowsWithSteps.has(first + row * stride))
        this.#hooks.found({
          kind: "deadlock",
          property: "Deadlock",
          parent: none,
          instance: none,
          state: firstNumber + row,
        });
    }
  }

  /** Computes `#prints`, `#lo` and `#hi`. */
  #fingerprint(rows: Row, { effects, offsets, count }: Steps): void {
    const { transitions, fingerprints, packing } = this.#program;
    if (this.#lo.length < count) {
      this.#lo = new Int32Array(2 * count);
      this.#hi = new Int32Array(2 * count);
      this.#prints = new Int32Array(2 * count * this.#width);
    }
    fingerprintSuccessors(
      rows,
      packing.words,
      effects,
      offsets,
      count,
      transitions.effects.records,
      fingerprints.hashes,
      fingerprints.hashAt,
      packing.word,
      packing.shift,
      packing.mask,
      this.#width,
      this.#prints,
      this.#lo,
      this.#hi,
    );
  }

  /** Stores and checks the new states of a batch. Returns false if there is no memory. */
  #addAll(source: Source, steps: Steps, begin: number, end: number): boolean {
    const { predicates } = this.#program;
    const { slots, scale } = this.#visited;
    const lo = this.#lo;
    const hi = this.#hi;
    const fresh = this.#fresh;
    // Fetch all slots into the cache first, so that the insertions do not wait for memory one by one.
    this.touched ^= touchHomes(slots, slotInts, scale, lo, begin, end);
    const keptEnd = predicates.hasConstraint
      ? begin + this.#withinConstraint(source, steps, begin, end)
      : end;
    const freshCount = insertFingerprints(slots, scale, lo, hi, begin, keptEnd, fresh, this.#isShared);
    this.added += freshCount;
    if (predicates.hasConstraint) {
      // The fingerprints were moved together, so their positions must be turned back into steps. If the steps
      // 1 and 3 were kept, `#within` is [1, 3], and a new fingerprint at position 1 belongs to step 3.
      for (let f = 0; f < freshCount; f++) fresh[f] = this.#within[fresh[f]! - begin]!;
    }
    return this.#appendAll(source, steps, freshCount);
  }

  #checkStepProperties(source: Source, steps: Steps): void {
    if (!this.#program.stepProperties.any) return;
    for (let from = 0; from < steps.count; from += batchMax) {
      this.#checkBatch(source, steps, from, Math.min(steps.count, from + batchMax));
    }
  }

  #checkBatch(
    { rows, first, firstNumber, stride }: Source,
    { effects, offsets }: Steps,
    begin: number,
    end: number,
  ): void {
    const { transitions, stepProperties } = this.#program;
    const { records } = transitions.effects;
    const { emptyList } = stepProperties.effectLists;
    // Each effect lists the step properties that it may break. Steps with an empty list need no check.
    const count = selectWithLists(records, field.steps, emptyList, effects, begin, end, this.#selected);
    for (let s = 0; s < count; s++) {
      const i = this.#selected[s]!;
      const record = effects[i]!;
      const from = offsets[i]!;
      transitions.suspects.row = (from - first) / stride;
      this.currentState = firstNumber + transitions.suspects.row;
      const broken = stepProperties.check(record, rows, from);
      if (broken !== undefined) {
        const instance = records[record + field.instance]!;
        this.#hooks.found({
          kind: "step",
          property: broken,
          parent: this.currentState,
          instance,
          state: none,
        });
      }
    }
  }

  /** Appends new states to the next level, in pieces that fit into its current chunk, and checks them. */
  #appendAll(
    { rows, first, firstNumber, stride }: Source,
    { effects, offsets }: Steps,
    endOfFresh: number,
  ): boolean {
    const { transitions, packing } = this.#program;
    const { records } = transitions.effects;
    const next = this.#next;
    for (let begin = 0; begin < endOfFresh;) {
      if (!next.ensureRoom()) return false;
      const end = Math.min(endOfFresh, begin + next.room);
      const { rows: out, offset: to, number } = next;
      appendSuccessors(
        rows,
        packing.words,
        this.#width,
        effects,
        offsets,
        this.#fresh,
        begin,
        end,
        out,
        to,
        records,
        this.#prints,
      );
      noteParents(
        effects,
        offsets,
        this.#fresh,
        begin,
        end,
        records,
        first,
        firstNumber,
        stride,
        next.parents,
        2 * number,
        this.distinct,
      );
      next.add(end - begin);
      this.#checkNewStates(effects, out, to, next.parents, begin, end, number);
      begin = end;
    }
    return true;
  }

  /**
   * Checks the new states `begin` to `end` of `#fresh`, except those that look to all properties like an
   * earlier state. Their rows begin at `out[to]`, and their numbers at `firstNumber`.
   */
  #checkNewStates(
    effects: Int32Array,
    out: Row,
    to: number,
    parents: Int32Array,
    begin: number,
    end: number,
    firstNumber: number,
  ): void {
    const { transitions, predicates, knowledge, stride } = this.#program;
    const { records } = transitions.effects;
    let version: number;
    do {
      // If a predicate reads something new, it may distinguish states that looked the same before. Then all
      // are checked again.
      version = knowledge.version;
      predicates.catchUp();
      const count = predicates.projections.addAll(
        out,
        to,
        stride,
        effects,
        this.#fresh,
        begin,
        end,
        records,
        predicates.effectLists.emptyList,
        this.#selected,
      );
      for (let s = 0; s < count; s++) {
        const f = this.#selected[s]!;
        const record = effects[this.#fresh[f]!]!;
        const row = f - begin;
        this.currentState = firstNumber + row;
        const broken = predicates.checkAfter(record, this.#program.idsOf(out, to + row * stride));
        if (broken === undefined) continue;
        const state = this.currentState;
        const parent = parents[2 * state]!;
        const instance = records[record + field.instance]!;
        this.#hooks.found({ kind: "invariant", property: broken.name, parent, instance, state });
      }
    } while (knowledge.version !== version);
  }

  /**
   * Moves the fingerprints of successors that satisfy the constraint to the beginning of the batch, and
   * returns how many there are. It leaves out visited ones.
   */
  #withinConstraint(source: Source, steps: Steps, begin: number, end: number): number {
    const lo = this.#lo;
    const hi = this.#hi;
    let count = 0;
    for (let i = begin; i < end; i++) {
      if (this.#visited.slot(lo[i]!, hi[i]!) >= 0 || !this.#satisfiesConstraint(source, steps, i)) continue;
      lo[begin + count] = lo[i]!;
      hi[begin + count] = hi[i]!;
      this.#within[count++] = i;
    }
    return count;
  }

  /**
   * True if a successor satisfies the constraint. One that does not is checked, but neither stored nor
   * expanded.
   */
  #satisfiesConstraint(
    { rows, first, firstNumber, stride }: Source,
    { effects, offsets }: Steps,
    i: number,
  ): boolean {
    const { predicates, transitions } = this.#program;
    const record = effects[i]!;
    const from = offsets[i]!;
    const scratch = this.#scratch;
    for (let k = 0; k < stride; k++) scratch[k] = rows[from + k]!;
    transitions.effects.replay(record, scratch, 0);
    this.currentState = firstNumber + (from - first) / stride;
    const ids = this.#program.idsOf(scratch, 0);
    if (predicates.constraint(ids)) return true;
    const broken = predicates.checkAfter(record, ids);
    if (broken !== undefined) {
      const instance = transitions.effects.records[record + field.instance]!;
      this.#hooks.found({
        kind: "invariant",
        property: broken.name,
        parent: this.currentState,
        instance,
        state: none,
      });
    }
    return false;
  }

  #widenCounts(): void {
    const length = 2 * this.#program.transitions.instances.length;
    const { generated, distinct } = this;
    this.generated = new Float64Array(length);
    this.distinct = new Float64Array(length);
    this.generated.set(generated);
    this.distinct.set(distinct);
  }
}
