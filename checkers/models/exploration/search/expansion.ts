import { deadlockName } from "../input/check-model.ts";
import { leastFingerprint } from "../states/fingerprints.ts";
import { PackingOutgrown, type Ids, type Row } from "../states/layout.ts";
import { type Rows, StepFinder, type EnabledSteps } from "../steps/step-finder.ts";
import { SuccessorBatch, type NewStates } from "../steps/step-loops.ts";
import type { ControlBlock } from "../storage/control.ts";
import type { Frontier } from "../storage/frontier.ts";
import type { VisitedSet } from "../storage/visited.ts";
import type { Program } from "./program.ts";
import { linkInts, ParentLinks } from "../storage/parent-links.ts";
import { GrowingInts } from "../storage/shared-memory.ts";

/*
 * The inner loop of the breadth-first search, which computes the successors of a chunk of rows. Here a step
 * is an index into `EnabledSteps`, which has the offset of its row and the record of its effect.
 */

/** The number of successors that are looked up together, so that their cache misses overlap. */
export const batchMax = 512;

/** A violation, and the end of the path to it. States and instances are given by their numbers. */
export interface ViolatingStep {
  readonly kind: "invariant" | "step" | "deadlock";
  readonly property: string;
  readonly pathEnd:
    | { readonly kind: "initial state"; readonly index: number }
    | { readonly kind: "state"; readonly state: number }
    | { readonly kind: "step"; readonly parent: number; readonly instance: number };
}

/** What an expansion needs from the search. */
interface SearchContext {
  readonly control: ControlBlock;
  readonly visited: VisitedSet;
  readonly frontier: Frontier;
  readonly parents: SharedArrayBuffer;
  readonly checksDeadlock: boolean;
  /**
   * Makes room in `visited`, and waits for other workers if necessary. Returns false if there is no memory.
   */
  makeRoom(states: number): boolean;
  reportViolation(violation: ViolatingStep): void;
}

/** The states of a chunk, and all steps from them. */
interface ChunkSteps {
  readonly source: NumberedRows;
  readonly steps: EnabledSteps;
}

/**
 * Expands chunks of the current level into chunks of the next. Each worker has one.
 *
 * For a chunk, it finds all steps and the fingerprints of their successors, checks the step properties, and
 * audits a sample. Then it inserts the fingerprints into the table in batches. Only the successors that prove
 * new are built, and checked against the invariants.
 */
export class Expansion {
  readonly counts: InstanceCounts = new InstanceCounts();
  /** The number of the state on which the model's functions ran last. An error is reported with it. */
  currentState = 0;
  readonly #program: Program;
  readonly #search: SearchContext;
  readonly #nextLevel: NextLevel;
  readonly #finder: StepFinder;
  readonly #successors: SuccessorBatch;

  // These buffers are reused, so that no step has to allocate.
  readonly #stepsToNewStates: Int32Array = new Int32Array(batchMax);
  readonly #rowsToCheck: Int32Array = new Int32Array(batchMax);
  readonly #successorRow: Row;
  #convertedRows: Row = new Int32Array(0);

  constructor(program: Program, search: SearchContext) {
    this.#program = program;
    this.#search = search;
    this.#nextLevel = new NextLevel(program, search.frontier, search.parents);
    this.#finder = new StepFinder(program.transitions);
    this.#successors = new SuccessorBatch(program.transitions.effects, program.fingerprints);
    this.#successorRow = new Int32Array(program.strideMax);
  }

  /** Checks and stores an initial state. Returns false if there is no memory. */
  addInitial(row: Row, index: number): boolean {
    const { predicates, packing, fingerprints } = this.#program;
    if (!this.#search.makeRoom(1)) return false;

    const ids = this.#program.idsOf(row);
    const isWithinBounds = predicates.constraint(ids);
    const violatedPredicate = predicates.check(ids);

    if (isWithinBounds) {
      const { lo, hi } = leastFingerprint(row, packing.wordCount, fingerprints.width);
      const isNew = this.#search.visited.add(lo, hi);
      // An equal initial state was added before, and any violation in it was reported then.
      if (!isNew) return true;

      const target = this.#nextLevel.reserveRows(1);
      if (target === undefined) return false;
      target.rows.set(row, target.firstOffset);
      this.#nextLevel.parents.setInitial(target.firstNumber, index);
      this.#countNewStates(1);
    }

    // A state outside the constraint is not stored, but it must satisfy the invariants all the same.
    if (violatedPredicate !== undefined)
      this.#report("invariant", violatedPredicate.name, { kind: "initial state", index });
    return true;
  }

  /** Expands one chunk of the current level. Returns false if there is no memory. */
  expand(chunkNumber: number): boolean {
    const chunk = this.#findSteps(chunkNumber);
    this.#countSteps(chunk.steps);
    if (this.#search.checksDeadlock) this.#findDeadlocks(chunk);
    if (this.#program.stepProperties.any) this.#checkStepProperties(chunk);
    this.#audit(chunk);

    for (let begin = 0; begin < chunk.steps.count; begin += batchMax) {
      const end = Math.min(chunk.steps.count, begin + batchMax);
      if (!this.#search.makeRoom(end - begin)) return false;

      const stepsToNewStates = this.#markVisited(chunk, begin, end);
      this.#countNewStates(stepsToNewStates.length);
      if (!this.#storeSuccessors(chunk, stepsToNewStates)) return false;
    }
    return true;
  }

  /** What the steps that were found in the current chunk take, with their successors' fingerprints. */
  get stepBytes(): number {
    return this.#finder.count * Int32Array.BYTES_PER_ELEMENT * (4 + this.#program.fingerprints.width);
  }

  /** Hands over the current chunk of the next level. */
  finish(): void {
    this.#nextLevel.finish();
  }

  /** Finds all steps from a chunk's rows, and computes the fingerprints of their successors. */
  #findSteps(chunkNumber: number): ChunkSteps {
    for (;;) {
      const source = this.#rowsOf(chunkNumber);
      try {
        const steps = this.#finder.find(source);
        this.#successors.computeFingerprints(source.rows, steps, this.#program.packing);
        return { source, steps };
      } catch (error) {
        // `suspects.row` is the row on which the model's function was running when it threw.
        this.currentState = source.firstNumber + this.#program.transitions.suspects.row;
        if (!(error instanceof PackingOutgrown)) throw error;
        // A new value does not fit into its bit field. The chunk starts again with wider rows.
        this.#program.repack();
      }
    }
  }

  /** A chunk's rows. They are converted if rows have become wider since the chunk was filled. */
  #rowsOf(chunkNumber: number): NumberedRows {
    const { pool } = this.#search.frontier;
    const { packings, packing, stride } = this.#program;
    const header = pool.headers.get(chunkNumber);
    const { firstNumber, rowCount: count } = header;
    const storedRows = {
      rows: pool.rows,
      firstOffset: pool.offsetOf(chunkNumber),
      stride,
      count,
      firstNumber,
    };

    const storedPacking = packings[header.packing] ?? packing;
    if (storedPacking === packing) return storedRows;

    if (this.#convertedRows.length < count * stride) this.#convertedRows = new Int32Array(count * stride);
    this.#program.convert(storedRows, storedPacking, this.#convertedRows);
    return { rows: this.#convertedRows, firstOffset: 0, stride, count, firstNumber };
  }

  #countSteps(steps: EnabledSteps): void {
    const { effects, instances } = this.#program.transitions;
    this.counts.reserve(instances.length);
    for (let step = 0; step < steps.count; step++) {
      this.counts.countStep(effects.instanceOf(steps.effects[step]!));
    }
  }

  #findDeadlocks({ source, steps }: ChunkSteps): void {
    const offsetsWithSteps = new Set(steps.offsets.subarray(0, steps.count));
    for (let row = 0; row < source.count; row++) {
      if (offsetsWithSteps.has(source.firstOffset + row * source.stride)) continue;
      this.#report("deadlock", deadlockName, { kind: "state", state: source.firstNumber + row });
    }
  }

  #checkStepProperties({ source, steps }: ChunkSteps): void {
    const { transitions, stepProperties } = this.#program;
    for (let step = 0; step < steps.count; step++) {
      const record = steps.effects[step]!;
      // Each effect lists the step properties that it may break.
      if (stepProperties.effectLists.isKnownEmpty(record)) continue;

      const offset = steps.offsets[step]!;
      this.currentState = stateAt(source, offset);
      // `check` may ask for an audit of this step, and the auditor must know the step's row.
      transitions.suspects.row = this.currentState - source.firstNumber;
      const violated = stepProperties.check(record, source.rows, offset);
      if (violated !== undefined) this.#report("step", violated, this.#stepFromCurrentState(record));
    }
  }

  #audit({ source, steps }: ChunkSteps): void {
    const { auditor } = this.#program;
    try {
      const auditedStates = auditor.auditExpanded(source, () => steps, { areNew: true });
      this.#search.control.auditedStates.add(auditedStates);
    } finally {
      // If the audit throws, the error belongs to the row that it was working on.
      this.currentState = source.firstNumber + auditor.row;
    }
  }

  /**
   * Adds the successors of the steps from `begin` up to `end` to the table. Returns the steps to new ones.
   * A successor outside the model's constraint is not added, but checked at once.
   */
  #markVisited(chunk: ChunkSteps, begin: number, end: number): Int32Array {
    const { visited } = this.#search;
    const { predicates } = this.#program;
    const { lo, hi } = this.#successors;
    const newSteps = this.#stepsToNewStates;
    const batch = { lo, hi, begin, end };
    visited.prefetch(batch);
    if (!predicates.hasConstraint) return newSteps.subarray(0, visited.addAll(batch, newSteps));

    // Only states within the constraint may enter the table.
    const { source, steps } = chunk;
    let newCount = 0;
    for (let step = begin; step < end; step++) {
      // Evaluating the constraint is costly, so known states are skipped first.
      const isKnown = visited.slot(lo[step]!, hi[step]!) !== undefined;
      if (isKnown) continue;

      const record = steps.effects[step]!;
      const offset = steps.offsets[step]!;
      this.currentState = stateAt(source, offset);
      const ids = this.#idsOfSuccessor(source, offset, record);
      if (!predicates.constraint(ids)) {
        this.#checkStateOutOfBounds(record, ids);
        continue;
      }
      // Another worker may have added the state meanwhile. Only the worker whose `add` succeeds stores it.
      if (visited.add(lo[step]!, hi[step]!)) newSteps[newCount++] = step;
    }
    return newSteps.subarray(0, newCount);
  }

  /** The ids of the components of the state to which an effect leads from the row at `offset`. */
  #idsOfSuccessor(source: NumberedRows, offset: number, record: number): Ids {
    const successor = this.#successorRow;
    for (let i = 0; i < source.stride; i++) successor[i] = source.rows[offset + i]!;
    this.#program.transitions.effects.replay(record, successor);
    return this.#program.idsOf(successor);
  }

  /** A successor outside the constraint is never stored, so `#checkInvariants` will not see it. */
  #checkStateOutOfBounds(record: number, ids: Ids): void {
    const violatedPredicate = this.#program.predicates.checkAfter(record, ids);
    if (violatedPredicate !== undefined)
      this.#report("invariant", violatedPredicate.name, this.#stepFromCurrentState(record));
  }

  #countNewStates(count: number): void {
    this.#search.control.distinctStates.add(count);
    this.#search.control.statesInTable.add(count);
  }

  /** Appends new states to the next level, and checks them. Returns false if there is no memory. */
  #storeSuccessors(chunk: ChunkSteps, stepsToNewStates: Int32Array): boolean {
    let storedCount = 0;
    while (storedCount < stepsToNewStates.length) {
      // The next level may have room for only some of them in its current chunk.
      const target = this.#nextLevel.reserveRows(stepsToNewStates.length - storedCount);
      if (target === undefined) return false;

      const newStates = { target, steps: chunk.steps, stepOfRow: stepsToNewStates.subarray(storedCount) };
      this.#successors.writeRows(chunk.source.rows, newStates);
      this.#linkToParents(chunk.source, newStates, target.firstNumber);
      this.#checkInvariants(newStates, target.firstNumber);
      storedCount += target.count;
    }
    return true;
  }

  #linkToParents(source: NumberedRows, { target, steps, stepOfRow }: NewStates, firstNumber: number): void {
    const { effects } = this.#program.transitions;
    const { parents } = this.#nextLevel;
    for (let row = 0; row < target.count; row++) {
      const step = stepOfRow[row]!;
      const instance = effects.instanceOf(steps.effects[step]!);
      parents.set(firstNumber + row, stateAt(source, steps.offsets[step]!), instance);
      this.counts.countNewState(instance);
    }
  }

  /**
   * Checks new states, except those that agree with an earlier state in all that properties have ever read.
   * If a property then reads something new, it may tell them apart after all. That raises the version of
   * `knowledge`, and the states are selected again.
   */
  #checkInvariants(newStates: NewStates, firstNumber: number): void {
    const { predicates, knowledge } = this.#program;
    let version: number;
    do {
      version = knowledge.version;
      predicates.catchUp();
      const count = predicates.projections.addAll(newStates, predicates.effectLists, this.#rowsToCheck);
      for (let i = 0; i < count; i++) this.#checkNewState(newStates, this.#rowsToCheck[i]!, firstNumber);
    } while (knowledge.version !== version);
  }

  #checkNewState({ target, steps, stepOfRow }: NewStates, row: number, firstNumber: number): void {
    const record = steps.effects[stepOfRow[row]!]!;
    const ids = this.#program.idsOf(target.rows, target.firstOffset + row * target.stride);
    this.currentState = firstNumber + row;
    const violatedPredicate = this.#program.predicates.checkAfter(record, ids);
    if (violatedPredicate === undefined) return;

    // Removing duplicates may still renumber the new state, so the path is given by its last step.
    const { parents } = this.#nextLevel;
    const parent = parents.parentOf(this.currentState);
    const instance = parents.instanceOf(this.currentState);
    this.#report("invariant", violatedPredicate.name, { kind: "step", parent, instance });
  }

  #stepFromCurrentState(record: number): ViolatingStep["pathEnd"] {
    const instance = this.#program.transitions.effects.instanceOf(record);
    return { kind: "step", parent: this.currentState, instance };
  }

  #report(kind: ViolatingStep["kind"], property: string, pathEnd: ViolatingStep["pathEnd"]): void {
    this.#search.reportViolation({ kind, property, pathEnd });
  }
}

/** The number of the state whose row begins at an offset. */
function stateAt({ firstOffset, firstNumber, stride }: NumberedRows, offset: number): number {
  return firstNumber + (offset - firstOffset) / stride;
}

/**
 * One worker's counts of steps for each instance. The shared `Coverage` needs a lock, so a worker counts here
 * and hands over its counts now and then.
 */
class InstanceCounts {
  #generated: Float64Array = new Float64Array(0);
  #distinct: Float64Array = new Float64Array(0);

  /** Makes room for this many instances. Call it before they are counted. */
  reserve(instanceCount: number): void {
    if (instanceCount <= this.#generated.length) return;
    this.#generated = extended(this.#generated, 2 * instanceCount);
    this.#distinct = extended(this.#distinct, 2 * instanceCount);
  }

  countStep(instance: number): void {
    this.#generated[instance]! += 1;
  }

  countNewState(instance: number): void {
    this.#distinct[instance]! += 1;
  }

  /** Yields the counts that are not zero, and resets them. */
  *drain(): Generator<{ instance: number; generated: number; distinct: number }> {
    for (let instance = 0; instance < this.#generated.length; instance++) {
      const generated = this.#generated[instance]!;
      const distinct = this.#distinct[instance]!;
      if (generated === 0 && distinct === 0) continue;

      this.#generated[instance] = 0;
      this.#distinct[instance] = 0;
      yield { instance, generated, distinct };
    }
  }
}

function extended(counts: Float64Array, length: number): Float64Array {
  const longer = new Float64Array(length);
  longer.set(counts);
  return longer;
}

/** Rows (packed states) whose states have consecutive numbers. */
interface NumberedRows extends Rows {
  readonly firstNumber: number;
}

/** The chunk that a worker is filling. */
interface OpenChunk {
  readonly chunk: number;
  /** The number of its rows' format. */
  readonly packing: number;
  readonly firstNumber: number;
  readonly rowsMax: number;
  rowCount: number;
}

/** Gives a worker room for new states in the frontier, one chunk after the other. */
class NextLevel {
  /** Has room for the links of all states that were reserved here. */
  parents: ParentLinks = new ParentLinks(new Int32Array(0));
  readonly #program: Program;
  readonly #frontier: Frontier;
  readonly #parentBuffer: GrowingInts;
  #openChunk: OpenChunk | undefined;

  constructor(program: Program, frontier: Frontier, parents: SharedArrayBuffer) {
    this.#program = program;
    this.#frontier = frontier;
    this.#parentBuffer = new GrowingInts(parents);
  }

  /** Reserves between 1 and `countMax` rows, which the caller must fill. Undefined if there is no memory. */
  reserveRows(countMax: number): NumberedRows | undefined {
    const openChunk = this.#chunkWithRoom();
    if (openChunk === undefined) return undefined;

    const { pool } = this.#frontier;
    const { stride } = this.#program;
    const { chunk, firstNumber, rowCount, rowsMax } = openChunk;
    const count = Math.min(countMax, rowsMax - rowCount);
    openChunk.rowCount += count;

    const firstOffset = pool.offsetOf(chunk) + rowCount * stride;
    return { rows: pool.rows, firstOffset, stride, count, firstNumber: firstNumber + rowCount };
  }

  /** Hands over the open chunk to the frontier. */
  finish(): void {
    if (this.#openChunk === undefined) return;
    this.#frontier.publish(this.#openChunk.chunk, this.#openChunk.rowCount);
    this.#openChunk = undefined;
  }

  /** All rows of a chunk have one packing, so a new packing needs a new chunk. */
  #chunkWithRoom(): OpenChunk | undefined {
    const packing = this.#program.packings.length - 1;
    const current = this.#openChunk;
    if (current?.packing === packing && current.rowCount < current.rowsMax) return current;

    this.finish();
    this.#openChunk = this.#allocateChunk(packing);
    return this.#openChunk;
  }

  #allocateChunk(packing: number): OpenChunk | undefined {
    const frontier = this.#frontier;
    const rowsMax = frontier.rowsMax(this.#program.stride);
    const chunk = frontier.allocate(packing, rowsMax);
    if (chunk === undefined) return undefined;

    const { firstNumber } = frontier.pool.headers.get(chunk);
    const links = this.#parentBuffer.ensureLength(linkInts * (firstNumber + rowsMax));
    if (links === undefined) {
      frontier.pool.release(chunk);
      return undefined;
    }

    this.parents = new ParentLinks(links);
    return { chunk, packing, firstNumber, rowsMax, rowCount: 0 };
  }
}
