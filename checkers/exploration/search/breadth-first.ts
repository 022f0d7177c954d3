import { awaitBarrier } from "./barrier.ts";
import { makeYielder } from "./yielding.ts";
import { Coverage } from "../storage/coverage.ts";
import { batchMax, Expansion, type ViolatingStep } from "./expansion.ts";
import { chunkIntsFor, Frontier } from "../storage/frontier.ts";
import { Heaps } from "../storage/heap-limit.ts";
import { locateError, pathTo } from "./paths.ts";
import type { Program } from "./program.ts";
import { lock, unlock } from "../states/growable-memory.ts";
import { removeDuplicates, writeOut, type SpillState } from "../storage/delayed-duplicates.ts";
import { pauseReason, stopReason, word, type SharedMemory } from "../storage/shared-memory.ts";
import { Visited } from "../storage/visited.ts";

export interface SearchOptions {
  readonly deadlock: boolean;
  /** The worker's number, from 0. */
  readonly worker: number;
  readonly workers: number;
  /** A limit for all workers together. */
  readonly memoryBytesMax: number;
  /** The folder for what does not fit into memory; null if the search should end then. */
  readonly spill: string | null;
  /** Levels beyond this one are not explored. */
  readonly depthMax: number;
  /** Called at the end of each level but the last, while all workers wait. */
  readonly betweenLevels?: (frontier: Frontier) => void;
}

/** The share of the allowed memory that the frontier may take before it goes to disk. */
export const frontierShare = 0.2;
/** The smallest number of states that is worth writing to disk. */
const spilledStatesMin = 20_000;

/** The memory that a worker takes for the runtime, beside its heap and its tables. */
const workerBytes = 2 ** 25;

/**
 * One worker's part of a breadth-first search. All workers share `memory`, and coordinate through the ints
 * of `control`, which `word` names.
 *
 * A worker takes chunks of the current level from the frontier and expands them, until none is left. Then it
 * waits at a barrier, where the last one to arrive starts the next level. A worker that finds the table of
 * visited states full sets `word.pause`. That brings all workers to the barrier in the middle of a level, and
 * the last one grows the table or writes it to disk.
 */
export class BreadthFirst {
  readonly program: Program;
  readonly control: Int32Array;
  readonly visited: Visited;
  readonly frontier: Frontier;
  readonly coverage: Coverage;
  readonly findings: ViolatingStep[] = [];
  readonly #expansion: Expansion;
  readonly #options: SearchOptions;
  readonly #memory: SharedMemory;
  readonly #heaps: Heaps;
  /** The number of expanded states. */
  #expanded = 0;

  constructor(program: Program, memory: SharedMemory, options: SearchOptions) {
    this.program = program;
    this.#options = options;
    this.#memory = memory;
    this.control = new Int32Array(memory.control);
    this.#heaps = new Heaps(this.control, options.worker);
    this.visited = new Visited(this.control, memory.visited);
    const { spill, memoryBytesMax } = options;
    this.frontier = new Frontier(memory, {
      worker: options.worker,
      workers: options.workers,
      chunkInts: chunkIntsFor(program.strideMax),
      hasMemory: () => this.#hasMemory(0),
      spill: spill === null ? undefined : { folder: spill, frontierBytesMax: frontierShare * memoryBytesMax },
    });
    this.coverage = new Coverage(memory.coverage);
    const hooks = {
      makeRoom: (states: number): boolean => this.#makeRoom(states),
      found: (finding: ViolatingStep): void => this.#recordViolation(finding),
    };
    this.#expansion = new Expansion(program, this.visited, this.frontier, memory.parents, hooks, options);
  }

  /** Adds the initial states as the first level. One worker does this before the others start. */
  begin(): void {
    const { initial } = this.program.model;
    // Packs all of them once before the first one is stored, because each can need wider fields.
    for (const state of initial) this.program.rowOf(state);
    for (const [index, state] of initial.entries()) {
      const row = this.program.rowOf(state);
      try {
        if (!this.#expansion.addInitial(row, index)) this.stop(stopReason.memory);
      } catch (error) {
        throw locateError(error, this.program, () => ({ initial: index, instances: [] }));
      }
    }
    this.#publishCounts();
    this.#publishCoverage();
    this.#expansion.finish();
    this.#endLevel();
  }

  /** Explores on the calling thread, and lets other code run now and then. For one worker. */
  async run(afterChunk?: () => void): Promise<void> {
    const yieldIfDue = makeYielder();
    while (this.control[word.done] === 0) {
      this.#step();
      afterChunk?.();
      await yieldIfDue();
    }
  }

  /** Explores until all workers are done. */
  runInWorker(): void {
    while (Atomics.load(this.control, word.done) === 0) this.#step();
  }

  /** Closes its files. */
  close(): void {
    this.frontier.close();
  }

  /** Ends the search at the next chunk. The first reason counts. */
  stop(reason: number): void {
    Atomics.compareExchange(this.control, word.stop, stopReason.none, reason);
  }

  /** Expands one chunk, or waits for the other workers. */
  #step(): void {
    const { control } = this;
    if (Atomics.load(control, word.pause) !== pauseReason.none) return this.#synchronize();
    const chunk = Atomics.load(control, word.stop) === stopReason.none ? this.frontier.take() : undefined;
    if (chunk === undefined) {
      this.#expansion.finish();
      return this.#synchronize();
    }
    this.program.catchUp();
    this.#heaps.sample();
    const hasMemory = !this.#heaps.isFull && !this.program.store.isFull;
    const wasExpanded = hasMemory && this.#expand(chunk);
    if (!wasExpanded) this.stop(stopReason.memory);
    this.#publishCounts();
    this.frontier.release(chunk);
  }

  /** Returns false if there is no memory. */
  #expand(chunk: number): boolean {
    // Now and then, the engine chooses again which actions it caches and which it runs directly.
    if (this.#expanded >= this.program.transitions.nextChoice) {
      this.#publishCoverage();
      this.program.transitions.reconsider(this.#expanded);
    }
    this.#expanded += this.frontier.rowCount(chunk);
    try {
      return this.#expansion.expand(chunk);
    } catch (error) {
      const { currentState } = this.#expansion;
      throw locateError(error, this.program, () =>
        pathTo(this.program, new Int32Array(this.#memory.parents), currentState),
      );
    }
  }

  /** Waits for all workers, at the end of a level or because one needs a larger table. */
  #synchronize(): void {
    this.#publishCounts();
    this.#publishCoverage();
    // Duplicates are removed before the table is written to disk. For that, all chunks must have been handed
    // over.
    if (Atomics.load(this.control, word.pause) === pauseReason.writeOut) this.#expansion.finish();
    awaitBarrier(this.control, this.#options.workers, () => this.#actAtBarrier());
    this.visited.refresh();
  }

  /** The last worker to arrive runs this while the others wait, so it needs no atomic operations. */
  #actAtBarrier(): void {
    const reason = this.control[word.pause]!;
    this.control[word.pause] = pauseReason.none;
    if (reason === pauseReason.none) return this.#endLevel();
    if (reason === pauseReason.writeOut) return writeOut(this.#spillState());
    const hasGrown = this.visited.grow();
    if (!hasGrown) this.stop(stopReason.memory);
  }

  #recordViolation(finding: ViolatingStep): void {
    // One finding for each property is enough: all findings of a level are equally deep.
    if (this.findings.some(({ property }) => property === finding.property)) return;
    this.findings.push(finding);
    Atomics.add(this.control, word.findings, 1);
  }

  /** Adds this worker's counts to the shared ones. */
  #publishCounts(): void {
    const expansion = this.#expansion;
    Atomics.add(this.control, word.distinct, expansion.added);
    Atomics.add(this.control, word.inTable, expansion.added);
    Atomics.add(this.control, word.audited, expansion.audited);
    expansion.added = expansion.audited = 0;
  }

  /** Adds this worker's counts for each instance (an action with its parameters) to the shared ones. */
  #publishCoverage(): void {
    const { generated, distinct } = this.#expansion;
    lock(this.control, word.lock);
    try {
      for (let instance = 0; instance < generated.length; instance++) {
        if (generated[instance] === 0 && distinct[instance] === 0) continue;
        this.coverage.add(instance, generated[instance]!, distinct[instance]!);
        this.program.transitions.noteSteps(instance, generated[instance]!);
        generated[instance] = distinct[instance] = 0;
      }
    } finally {
      unlock(this.control, word.lock);
    }
  }

  /** Starts the next level, or ends the search. One worker runs this while the others wait. */
  #endLevel(): void {
    const { control } = this;
    // The table has forgotten the states that were written to disk, so it may have taken some of them as new.
    const hasStatesOnDisk = control[word.runs]! > 0;
    if (hasStatesOnDisk) removeDuplicates(this.#spillState());
    if (control[word.stop] !== stopReason.none) {
      control[word.done] = 1;
      return;
    }
    const states = this.frontier.advance();
    if (states > 0) control[word.level] = control[word.level]! + 1;
    if (control[word.findings]! > 0) this.stop(stopReason.violation);
    else if (states > 0 && control[word.level]! >= this.#options.depthMax) this.stop(stopReason.depth);
    if (states === 0 || control[word.stop] !== stopReason.none) control[word.done] = 1;
    else this.#options.betweenLevels?.(this.frontier);
  }

  /**
   * Grows the table, or writes it to disk, until this many states fit. Returns false if neither is possible.
   */
  #makeRoom(states: number): boolean {
    this.#publishCounts();
    // Every other worker may be adding a batch, too.
    const atOnce = states + (this.#options.workers - 1) * batchMax;
    while (!this.visited.hasRoom(atOnce)) {
      if (Atomics.load(this.control, word.stop) === stopReason.memory) return false;
      const remedy = this.#remedyForFullTable();
      if (remedy === undefined) return false;
      // If another worker has asked for a pause already, its reason stands.
      Atomics.compareExchange(this.control, word.pause, pauseReason.none, remedy);
      this.#synchronize();
    }
    return true;
  }

  /** The `pauseReason` that makes room in the table of visited states; undefined if none can. */
  #remedyForFullTable(): number | undefined {
    const { spill, memoryBytesMax } = this.#options;
    const { bytes, bytesGrown } = this.visited;
    // The table can go to disk, but the states' links to their parents cannot. So it leaves them half.
    const mayGrow = spill === null || bytesGrown <= memoryBytesMax / 2;
    if (mayGrow && this.#hasMemory(bytesGrown - bytes)) return pauseReason.grow;

    const isWorthWriting = this.control[word.inTable]! >= spilledStatesMin;
    return spill !== null && this.#hasMemory(0) && isWorthWriting ? pauseReason.writeOut : undefined;
  }

  #spillState(): SpillState {
    const { program, control, visited, frontier, coverage } = this;
    return {
      control,
      visited,
      frontier,
      coverage,
      parents: new Int32Array(this.#memory.parents, 0, this.#memory.parents.byteLength >>> 2),
      strides: program.allStrides(),
      width: program.fingerprints.width,
      folder: this.#options.spill ?? "",
    };
  }

  /** True if the search may take this many more bytes. */
  #hasMemory(more: number): boolean {
    return this.bytes + more <= this.#options.memoryBytesMax;
  }

  /** The memory that all workers take together, in bytes. */
  get bytes(): number {
    return (
      this.visited.bytes +
      this.parentBytes +
      this.frontier.bytes +
      this.#memory.values.byteLength +
      this.#heaps.bytes +
      this.#options.workers * (workerBytes + this.program.bytes)
    );
  }

  /** The number of states that were found but not explored yet. */
  get waiting(): number {
    return this.frontier.unexpanded;
  }

  /** Each state has two Int32s: its parent and its instance. */
  get parentBytes(): number {
    return 8 * this.control[word.numbers]!;
  }
}
