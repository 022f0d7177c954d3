import { Coverage } from "../storage/coverage.ts";
import type { ViolatingStep } from "./expansion.ts";
import { leastFingerprint } from "../states/fingerprints.ts";
import { checkSymmetry } from "../states/symmetry.ts";
import { Heaps } from "../storage/heap-limit.ts";
import { located, type Path } from "./paths.ts";
import type { Program } from "./program.ts";
import { Random } from "../../../model/random.ts";
import { stopReason, word, type SharedMemory } from "../storage/shared-memory.ts";
import { field } from "../steps/effect-record.ts";
import type { Instance } from "../steps/transitions.ts";
import { Visited } from "../storage/visited.ts";
import { Walk } from "../steps/walk.ts";
import type { Row } from "../states/packing.ts";

/** How often a search on the calling thread lets other code run. */
const sliceMs = 50;
/** The memory that a row on the stack takes beside its ids, in bytes. */
const rowOverheadBytes = 120;

export interface SequentialOptions {
  readonly deadlock: boolean;
  readonly memoryBytesMax: number;
  /** The largest number of steps in a path. */
  readonly depthMax: number;
}

/** A violation with a path to it. The path is not always a shortest one. */
export interface PathFinding extends ViolatingStep {
  readonly path: Path;
}

interface Node {
  readonly row: Row;
  readonly depth: number;
  readonly initial: number;
  /** How it was reached. */
  readonly before: Node | undefined;
  readonly instance: number;
}

/** The number of states at the beginning in which symmetry is checked. */
const symmetryStates = 128;

/** The common part of searches that follow one path at a time. */
abstract class Sequential {
  readonly control: Int32Array;
  readonly visited: Visited;
  readonly heaps: Heaps;
  readonly program: Program;
  readonly options: SequentialOptions;
  finding: PathFinding | undefined;
  /** The number of states on the longest path. */
  depth = 0;
  readonly #coverage: Coverage;
  readonly #walk: Walk;
  #since = performance.now();

  constructor(program: Program, memory: SharedMemory, options: SequentialOptions) {
    this.program = program;
    this.options = options;
    this.control = new Int32Array(memory.control);
    this.heaps = new Heaps(this.control, 0);
    this.visited = new Visited(this.control, memory.visited);
    this.#coverage = new Coverage(memory.coverage);
    this.#walk = new Walk(program.transitions);
  }

  /** The number of states that were found but not explored yet. */
  waiting = 0;

  /** The memory that the search takes, in bytes. The stack is part of the heap. */
  get bytes(): number {
    return this.visited.bytes + this.heaps.bytes + this.program.bytes;
  }

  stop(reason: number): void {
    Atomics.compareExchange(this.control, word.stop, stopReason.none, reason);
  }

  get stopped(): boolean {
    return this.control[word.stop] !== stopReason.none;
  }

  protected async breathe(): Promise<void> {
    if (performance.now() - this.#since < sliceMs) return;
    await new Promise((resolve) => setImmediate(resolve));
    this.#since = performance.now();
  }

  protected initial(index: number): Node | undefined {
    const row = this.program.rowOf(this.program.model.initial[index]);
    const node: Node = { row, depth: 1, initial: index, before: undefined, instance: -1 };
    const { predicates } = this.program;
    const ids = this.program.idsOf(row, 0);
    const broken = this.#located(node, () => predicates.check(ids));
    if (broken !== undefined) this.#found("invariant", broken.name, node);
    return this.#located(node, () => predicates.constraint(ids)) ? node : undefined;
  }

  /** The enabled effects of a node. Reports a deadlock if there are none. The array is valid until the next call. */
  protected enabled(node: Node): Int32Array {
    const count = this.#located(node, () => this.#walk.run(node.row, 0, this.program.stride, 1));
    if (count === 0 && this.options.deadlock) this.#found("deadlock", "Deadlock", node);
    return this.#walk.effects.subarray(0, count);
  }

  /** Takes a step, judges it, and returns the next node; undefined if the constraint ends the path. */
  protected step(node: Node, effectAt: number): Node | undefined {
    const { program } = this;
    const { effects } = program.transitions;
    const row = node.row.slice();
    effects.replay(effectAt, row, 0);
    const instance = this.instanceOf(effectAt);
    const next: Node = { row, depth: node.depth + 1, initial: node.initial, before: node, instance };
    program.catchUp();
    const brokenStep = this.#located(node, () => program.stepProperties.check(effectAt, node.row, 0));
    if (brokenStep !== undefined) this.#found("step", brokenStep, next);
    const ids = program.idsOf(row, 0);
    const broken = this.#located(next, () => program.predicates.checkAfter(effectAt, ids));
    if (broken !== undefined) this.#found("invariant", broken.name, next);
    const stays = this.#located(next, () => program.predicates.constraint(ids));
    return stays ? next : undefined;
  }

  /** Checks whether the model is as symmetric as it claims: in the first states, then at every power of two. */
  #sampleSymmetry({ row }: Node): void {
    const { program } = this;
    const { permutations } = program.fingerprints;
    const turn = this.visited.distinct;
    if (permutations.length === 1 || (turn > symmetryStates && (turn & (turn - 1)) !== 0)) return;
    checkSymmetry(
      program.model,
      program.stateOf(row, 0),
      permutations[1 + (turn % (permutations.length - 1))]!,
    );
  }

  /** Adds a state. Returns true if it is new. */
  protected add(node: Node): boolean {
    const { program, visited } = this;
    if (this.heaps.look() && (this.heaps.isFull || this.bytes > this.options.memoryBytesMax))
      this.stop(stopReason.memory);
    while (!visited.hasRoom(1) && !this.stopped) {
      const more = visited.bytesGrown - visited.bytes;
      if (this.bytes + more > this.options.memoryBytesMax || !visited.grow()) this.stop(stopReason.memory);
    }
    if (this.stopped) return false;
    const { lo, hi } = leastFingerprint(node.row, program.packing.words, program.fingerprints.width);
    if (!visited.add(lo, hi)) return false;
    this.control[word.distinct]! += 1;
    this.control[word.inTable]! += 1;
    if (this.finding === undefined) this.#sampleSymmetry(node);
    if (node.depth > this.depth) this.control[word.level] = this.depth = node.depth;
    return true;
  }

  protected count(instance: number, isNew: boolean): void {
    this.#coverage.add(instance, 1, isNew ? 1 : 0);
    this.program.transitions.noteSteps(instance, 1);
  }

  protected instanceOf(effectAt: number): number {
    return this.program.transitions.effects.records[effectAt + field.instance]!;
  }

  #found(kind: ViolatingStep["kind"], property: string, node: Node): void {
    if (this.finding !== undefined) return;
    this.finding = { kind, property, parent: -1, instance: -1, state: -1, path: this.#pathTo(node) };
    this.stop(stopReason.violation);
  }

  #pathTo(node: Node): Path {
    const instances: Instance[] = [];
    for (let at: Node = node; at.before !== undefined; at = at.before) {
      instances.push(this.program.transitions.instances[at.instance]!);
    }
    return { initial: node.initial, instances: instances.reverse() };
  }

  #located<T>(node: Node, run: () => T): T {
    try {
      return run();
    } catch (error) {
      throw located(error, this.program, () => this.#pathTo(node));
    }
  }
}

/**
 * Depth-first search. It visits the same states as breadth-first search on other paths. It finds deep violations
 * earlier and needs the least memory for states that are not expanded yet.
 */
export class DepthFirst extends Sequential {
  /** The largest size of the stack's rows in bytes. */
  stackBytes = 0;
  /** The number of states that were found but not expanded. */
  unexpanded = 0;

  async run(): Promise<void> {
    const stack: Node[] = [];
    for (const index of this.program.model.initial.keys()) {
      const node = this.initial(index);
      if (node !== undefined && this.add(node)) stack.push(node);
    }
    const rowBytes = 4 * this.program.stride + rowOverheadBytes;
    const { transitions } = this.program;
    for (let expanded = 0; stack.length > 0 && !this.stopped; expanded++) {
      if (expanded >= transitions.nextChoice) transitions.reconsider(expanded);
      const node = stack.pop() as Node;
      if (node.depth > this.options.depthMax) {
        this.unexpanded++;
        continue;
      }
      for (const effectAt of this.enabled(node)) {
        const next = this.step(node, effectAt);
        const isNew = next !== undefined && this.add(next);
        this.count(this.instanceOf(effectAt), isNew);
        if (isNew) stack.push(next);
      }
      this.waiting = stack.length;
      this.stackBytes = Math.max(this.stackBytes, stack.length * rowBytes);
      await this.breathe();
    }
    this.unexpanded += stack.length;
    if (this.unexpanded > 0) this.stop(stopReason.depth);
  }
}

/** Random walks. Each step is drawn from all successors with equal probability. */
export class Simulation extends Sequential {
  walks = 0;
  /** The number of all steps. */
  steps = 0;

  async run(seed: number, walksMax: number): Promise<void> {
    const random = new Random(seed);
    while (this.walks < walksMax && !this.stopped) {
      this.walks++;
      let node = this.initial(random.below(this.program.model.initial.length));
      if (node !== undefined) this.add(node);
      while (node !== undefined && node.depth <= this.options.depthMax && !this.stopped) {
        const enabled = this.enabled(node);
        if (enabled.length === 0) break;
        const effectAt = enabled[random.below(enabled.length)]!;
        node = this.step(node, effectAt);
        this.steps++;
        const isNew = node !== undefined && this.add(node);
        this.count(this.instanceOf(effectAt), isNew);
      }
      await this.breathe();
    }
    this.stop(stopReason.depth);
  }
}
