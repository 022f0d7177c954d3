import { deadlockName } from "../input/check-model.ts";
import { Coverage } from "../storage/coverage.ts";
import type { ViolatingStep } from "./expansion.ts";
import { leastFingerprint } from "../states/fingerprints.ts";
import { Heaps } from "../storage/heap-limit.ts";
import { locateError, type StatePath } from "./paths.ts";
import type { Program } from "./program.ts";
import { ControlBlock, type SearchStopReason } from "../storage/control.ts";
import type { SharedMemory } from "../storage/shared-memory.ts";
import type { Instance } from "../steps/transitions.ts";
import { VisitedSet } from "../storage/visited.ts";
import { oneRow, StepFinder, type EnabledSteps } from "../steps/step-finder.ts";
import type { Row } from "../states/layout.ts";

export interface SequentialOptions {
  readonly deadlock: boolean;
  readonly memoryBytesMax: number;
  /** `performance.now()` at which to stop. */
  readonly deadline: number;
  /** The largest number of steps in a path. */
  readonly depthMax: number;
}

/** A violation with a path to it. The path is not always a shortest one. */
export interface PathFinding extends Pick<ViolatingStep, "kind" | "property"> {
  readonly path: StatePath;
}

/** A state on a path. */
export interface PathNode {
  readonly row: Row;
  /** The number of states on the path, including this one. */
  readonly depth: number;
  /** The index of the path's initial state. */
  readonly initial: number;
  /** The step that led here. An initial state has none. */
  readonly lastStep?: { readonly from: PathNode; readonly instance: number };
}

/**
 * Takes and checks the steps of one path at a time. The subclass `Simulation` chooses them.
 *
 * A path begins with `startPath`, and grows by `takeStep`. These two and `checkDeadlock` check the
 * properties: the first violation is stored in `finding`, and stops the search. `markVisited` and `countStep`
 * keep the statistics, and `audit` compares the engine's steps with a plain execution of the model.
 *
 * `record` is the position of an instance's effect in `transitions.effects`.
 */
export abstract class Sequential {
  readonly control: ControlBlock;
  readonly visited: VisitedSet;
  readonly heaps: Heaps;
  readonly program: Program;
  readonly options: SequentialOptions;
  finding: PathFinding | undefined;
  /** The number of states on the longest path. */
  depth = 0;
  readonly #coverage: Coverage;
  readonly #finder: StepFinder;

  constructor(program: Program, memory: SharedMemory, options: SequentialOptions) {
    this.program = program;
    this.options = options;
    this.control = new ControlBlock(memory.control);
    this.heaps = new Heaps(this.control, { worker: 0 });
    this.visited = new VisitedSet(this.control, memory.visited, { workers: 1 });
    this.#coverage = new Coverage(memory.coverage);
    this.#finder = new StepFinder(program.transitions);
  }

  /** A walk leaves no states to be explored later. */
  readonly waiting = 0;

  /** The memory that the search takes, in bytes. */
  get bytes(): number {
    return this.visited.bytes + this.heaps.bytes + this.program.bytes;
  }

  stop(reason: SearchStopReason): void {
    this.control.stop(reason);
  }

  get stopped(): boolean {
    return this.control.isStopped;
  }

  /** Checks an initial state, and returns its node; undefined if it is outside the constraint. */
  protected startPath(index: number): PathNode | undefined {
    const row = this.program.rowOf(this.program.model.initial[index]);
    const node: PathNode = { row, depth: 1, initial: index };

    const { predicates } = this.program;
    const ids = this.program.idsOf(row);
    const brokenPredicate = this.locateError(node, () => predicates.check(ids));
    if (brokenPredicate !== undefined) this.#reportViolation("invariant", brokenPredicate.name, node);
    return this.locateError(node, () => predicates.constraint(ids)) ? node : undefined;
  }

  /** Reports a deadlock if no step at all is enabled in a node. */
  protected checkDeadlock(node: PathNode): void {
    const { count } = this.locateError(node, () => this.#finder.find(oneRow(node.row)));
    if (count === 0) this.#reportViolation("deadlock", deadlockName, node);
  }

  /** Audits a node after its steps were taken. */
  protected audit(node: PathNode, isNew: boolean): void {
    const rows = oneRow(node.row);
    // A walk has tried only some steps. All of them are found only if the auditor asks for them.
    let steps: EnabledSteps | undefined;
    const findSteps = (): EnabledSteps => (steps ??= this.#finder.find(rows));

    const { auditor } = this.program;
    const auditedStates = this.locateError(node, () =>
      auditor.auditExpanded(rows, findSteps, { areNew: isNew }),
    );
    this.control.auditedStates.add(auditedStates);
  }

  /** Takes a step, checks it, and returns the next node; undefined if the constraint ends the path. */
  protected takeStep(node: PathNode, record: number): PathNode | undefined {
    const { program } = this;
    const { effects } = program.transitions;
    const row = node.row.slice();
    effects.replay(record, row);
    const lastStep = { from: node, instance: effects.instanceOf(record) };
    const next: PathNode = { row, depth: node.depth + 1, initial: node.initial, lastStep };

    // Earlier steps may have made a property read something new. The checks below must not skip that.
    program.catchUp();
    const brokenStep = this.locateError(node, () => program.stepProperties.check(record, node.row));
    if (brokenStep !== undefined) this.#reportViolation("step", brokenStep, next);

    const ids = program.idsOf(row);
    const brokenInvariant = this.locateError(next, () => program.predicates.checkAfter(record, ids));
    if (brokenInvariant !== undefined) this.#reportViolation("invariant", brokenInvariant.name, next);

    // The constraint comes last: a step out of the bounds ends the path, but it can still break a property.
    const isWithinBounds = this.locateError(next, () => program.predicates.constraint(ids));
    return isWithinBounds ? next : undefined;
  }

  /** Grows the table until one more state fits. Stops the search if memory has run out. */
  #makeRoom(): void {
    const { visited, heaps } = this;
    const { memoryBytesMax } = this.options;
    const hasNewSample = heaps.sample();
    if (hasNewSample && (heaps.isFull || this.bytes > memoryBytesMax)) this.stop("memory");
    while (!visited.hasRoom(1) && !this.stopped) {
      const bytesAfterGrowth = this.bytes + visited.bytesGrown - visited.bytes;
      const hasGrown = bytesAfterGrowth <= memoryBytesMax && visited.grow();
      if (!hasGrown) this.stop("memory");
    }
  }

  /** Adds a state to the visited ones. Returns false if it is known, or the search has stopped. */
  protected markVisited(node: PathNode): boolean {
    const { program, visited } = this;
    this.#makeRoom();
    if (this.stopped) return false;

    const { lo, hi } = leastFingerprint(node.row, program.packing.wordCount, program.fingerprints.width);
    if (!visited.add(lo, hi)) return false;

    this.control.distinctStates.add(1);
    this.control.statesInTable.add(1);
    if (node.depth > this.depth) {
      this.depth = node.depth;
      this.control.level.value = node.depth;
    }
    return true;
  }

  /** `isNew`: the step has led to a state that was not visited before. */
  protected countStep(record: number, isNew: boolean): void {
    const instance = this.program.transitions.effects.instanceOf(record);
    const counts = { generated: 1, distinct: isNew ? 1 : 0 };
    this.#coverage.add(instance, counts);
    this.program.transitions.noteSteps(instance, counts.generated);
  }

  #reportViolation(kind: ViolatingStep["kind"], property: string, node: PathNode): void {
    if (this.finding !== undefined) return;
    this.finding = { kind, property, path: this.#pathTo(node) };
    this.stop("violation");
  }

  #pathTo(node: PathNode): StatePath {
    const instances: Instance[] = [];
    for (let step = node.lastStep; step !== undefined; step = step.from.lastStep) {
      instances.push(this.program.transitions.instances[step.instance]!);
    }
    return { initial: node.initial, instances: instances.reverse() };
  }

  /** Runs code of the model. If that throws, the error gets the path to the node. */
  protected locateError<T>(node: PathNode, run: () => T): T {
    try {
      return run();
    } catch (error) {
      throw locateError(error, this.program, () => this.#pathTo(node));
    }
  }
}
