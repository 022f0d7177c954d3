import { assert } from "../../../../model/errors.ts";
import { awaitBarrier } from "./barrier.ts";
import { runInSlices } from "./slices.ts";
import { Coverage } from "../storage/coverage.ts";
import { batchMax, Expansion, type ViolatingStep } from "./expansion.ts";
import { chunkIntsFor, Frontier } from "../storage/frontier.ts";
import { Heaps } from "../storage/heap-limit.ts";
import { locateError, pathTo } from "./paths.ts";
import type { Program } from "./program.ts";
import { ControlBlock, type SearchPauseReason, type SearchStopReason } from "../storage/control.ts";
import { removeDuplicates, spillTable, type SpillState } from "../storage/delayed-duplicates.ts";
import { linkBytes, parentLinksIn } from "../storage/parent-links.ts";
import type { SharedMemory } from "../storage/shared-memory.ts";
import { VisitedSet } from "../storage/visited.ts";

export interface SearchOptions {
  readonly deadlock: boolean;
  /** The worker's number, from 0. */
  readonly worker: number;
  readonly workers: number;
  /** A limit for all workers together. */
  readonly memoryBytesMax: number;
  /** The folder for what does not fit into memory; null if the search should end then. */
  readonly spill: string | null;
  /** `performance.now()` at which to stop. */
  readonly deadline: number;
  /** Levels beyond this one are not explored. */
  readonly depthMax: number;
  /** With more states than this, no further level is begun. */
  readonly statesMax?: number;
  /** Called at the end of each level but the last, while all workers wait. */
  readonly betweenLevels?: (frontier: Frontier) => void;
}

/** The share of the allowed memory that the frontier may take before it goes to disk. */
export const frontierShare = 0.2;
/** The smallest number of states that is worth writing to disk. */
const spilledStatesMin = 20_000;

/** The number of initial states between two looks at the time and at signals. */
const initialChunk = 256;

/** The memory that a worker takes for the runtime, beside its heap and its tables. */
const workerBytes = 2 ** 25;

class ChunkTooLarge extends Error {}

/**
 * One worker's part of a breadth-first search. All workers share the table of visited states, the frontier,
 * and the counters and flags of `control`.
 *
 * A worker takes chunks (blocks of states) of the current level from the frontier and expands them, until
 * none is left. Then it waits at a barrier, where the last one to arrive starts the next level. A worker that
 * finds the table full requests a pause. That brings all workers to the barrier in the middle of a level, and
 * the last one grows the table or *spills* it: writes it to disk and empties it.
 */
export class BreadthFirst {
  readonly program: Program;
  readonly control: ControlBlock;
  readonly visited: VisitedSet;
  readonly frontier: Frontier;
  readonly coverage: Coverage;
  readonly findings: ViolatingStep[] = [];
  readonly #expansion: Expansion;
  readonly #options: SearchOptions;
  readonly #memory: SharedMemory;
  readonly #heaps: Heaps;
  /** The number of expanded states. */
  #expandedCount = 0;

  constructor(program: Program, memory: SharedMemory, options: SearchOptions) {
    this.program = program;
    this.#options = options;
    this.#memory = memory;
    this.control = new ControlBlock(memory.control);
    this.#heaps = new Heaps(this.control, options);
    this.visited = new VisitedSet(this.control, memory.visited, options);

    const { spill, memoryBytesMax } = options;
    this.frontier = new Frontier(memory, {
      worker: options.worker,
      workers: options.workers,
      chunkInts: chunkIntsFor(program.strideMax),
      hasMemory: () => this.#isWithinMemoryLimit(),
      spill: spill === null ? undefined : { folder: spill, frontierBytesMax: frontierShare * memoryBytesMax },
    });
    this.coverage = new Coverage(memory.coverage);

    this.#expansion = new Expansion(program, {
      control: this.control,
      visited: this.visited,
      frontier: this.frontier,
      parents: memory.parents,
      checksDeadlock: options.deadlock,
      makeRoom: (states) => this.#makeRoom(states),
      reportViolation: (violation) => this.#recordViolation(violation),
    });
  }

  /**
   * Adds the initial states as the first level, and lets other code run now and then. One worker does this
   * before the others start.
   */
  begin(afterChunk?: () => void): Promise<void> {
    return this.#perform(this.#addInitialStates(), afterChunk);
  }

  *#addInitialStates(): Generator<void> {
    const { initial } = this.program.model;
    const endsChunk = (index: number): boolean => index > 0 && index % initialChunk === 0;

    // Packing a state can widen the format of rows. So all are packed once before the first one is stored.
    for (const [index, state] of initial.entries()) {
      if (endsChunk(index)) yield;
      if (endsChunk(index) && this.control.isStopped) return this.#endLevel();
      this.program.rowOf(state);
    }

    for (const [index, state] of initial.entries()) {
      if (endsChunk(index)) yield;
      if (endsChunk(index) && this.control.isStopped) break;
      const row = this.program.rowOf(state);
      try {
        if (!this.#expansion.addInitial(row, index)) this.stop("memory");
      } catch (error) {
        throw locateError(error, this.program, () => ({ initial: index, instances: [] }));
      }
    }

    this.#publishCoverage();
    this.#expansion.finish();
    this.#endLevel();
  }

  /** Explores until all workers are done, and lets other code run now and then. */
  run(afterChunk?: () => void): Promise<void> {
    return this.#perform(this.#steps(), afterChunk);
  }

  *#steps(): Generator<void> {
    while (!this.control.isDone) yield this.#step();
  }

  /** Looks at the clock after each chunk. If a chunk is terminated, only the counts and `findings` stay valid. */
  async #perform(chunks: Generator<void>, afterChunk?: () => void): Promise<void> {
    const { deadline } = this.#options;
    const timedChunks = chunks.map(() => {
      afterChunk?.();
      if (!this.control.isDone && performance.now() > deadline) this.stop("time");
    });
    if (await runInSlices(timedChunks, deadline)) return;
    this.stop("time");
    this.control.markDone();
  }

  /** Closes its files. */
  close(): void {
    this.frontier.close();
  }

  /** Ends the search at the next chunk. The first reason counts. */
  stop(reason: SearchStopReason): void {
    this.control.stop(reason);
  }

  /** Expands one chunk, or waits for the other workers. */
  #step(): void {
    if (this.control.pauseReason !== "none") return this.#synchronize();

    const chunk = this.control.isStopped ? undefined : this.frontier.takeChunk();
    if (chunk === undefined) {
      // The level is used up. The partly filled chunk of successors must reach the frontier before it
      // advances.
      this.#expansion.finish();
      return this.#synchronize();
    }

    this.program.catchUp();
    this.#heaps.measure();
    const hasMemory = !this.#heaps.isFull && !this.program.store.isFull;
    const wasExpanded = hasMemory && this.#expand(chunk);
    if (!wasExpanded) this.stop("memory");
    this.frontier.pool.release(chunk);
  }

  /** Returns false if there is no memory. */
  #expand(chunk: number): boolean {
    // Now and then, the engine chooses again which actions it caches and which it runs directly.
    if (this.#expandedCount >= this.program.transitions.nextChoice) {
      this.#publishCoverage();
      this.program.transitions.reconsider(this.#expandedCount);
    }
    this.#expandedCount += this.frontier.pool.headers.get(chunk).rowCount;

    this.program.transitions.checkMemory = this.#throwIfChunkTooLarge;
    try {
      return this.#expansion.expand(chunk);
    } catch (error) {
      if (error instanceof ChunkTooLarge) return false;
      const { currentState } = this.#expansion;
      throw locateError(error, this.program, () =>
        pathTo(this.program, parentLinksIn(this.#memory.parents), currentState),
      );
    } finally {
      this.program.transitions.checkMemory = undefined;
    }
  }

  /** The steps and the values of a single chunk can fill the memory, and cannot go to disk. */
  readonly #throwIfChunkTooLarge = (): void => {
    if (!this.#heaps.sample()) return;
    const { workers, memoryBytesMax } = this.#options;
    const bytes = this.#heaps.bytes + workers * (this.program.bytes + this.#expansion.stepBytes);
    if (this.#heaps.isFull || bytes > memoryBytesMax) throw new ChunkTooLarge();
  };

  /** Waits for all workers, at the end of a level or because one needs a larger table. */
  #synchronize(): void {
    this.#publishCoverage();
    // Spilling removes duplicates from the frontier, so the frontier must have all of this worker's states.
    if (this.control.pauseReason === "spill table") this.#expansion.finish();
    awaitBarrier(this.control, this.#options.workers, () => this.#actAtBarrier());
    // The table may have grown at the barrier, which makes this worker's view of it stale.
    this.visited.refresh();
  }

  /** The last worker to arrive runs this while the others wait. */
  #actAtBarrier(): void {
    const { pauseReason } = this.control;
    this.control.endPause();
    switch (pauseReason) {
      case "none":
        return this.#endLevel();
      case "spill table":
        return spillTable(this.#spillState());
      case "grow table":
        if (!this.visited.grow()) this.stop("memory");
    }
  }

  /** Starts the next level, or ends the search. */
  #endLevel(): void {
    const { control } = this;
    // The table has forgotten the states that were written to disk, so it may have taken some of them as new.
    if (control.runsOnDisk.value > 0) removeDuplicates(this.#spillState());
    if (control.isStopped) return control.markDone();

    const nextLevelStates = this.frontier.advance();
    // A violation ends the search only here, after its whole level. So the counts and the violated properties
    // do not depend on which worker was faster.
    if (control.violations.value > 0) this.stop("violation");
    if (nextLevelStates === 0) return control.markDone();

    control.level.add(1);
    const { depthMax, statesMax = Infinity } = this.#options;
    if (control.level.value >= depthMax || control.distinctStates.value > statesMax) this.stop("depth");
    if (control.isStopped) return control.markDone();

    this.#options.betweenLevels?.(this.frontier);
  }

  #recordViolation(finding: ViolatingStep): void {
    // One finding for each property is enough: all findings of a level are equally deep.
    if (this.findings.some(({ property }) => property === finding.property)) return;
    this.findings.push(finding);
    this.control.violations.add(1);
  }

  /** Adds this worker's counts for each instance (an action with its parameters) to the shared ones. */
  #publishCoverage(): void {
    this.control.withLock(() => {
      for (const { instance, generated, distinct } of this.#expansion.counts.drain()) {
        this.coverage.add(instance, { generated, distinct });
        this.program.transitions.noteSteps(instance, generated);
      }
    });
  }

  /** Grows or spills the table until this many states fit. Returns false if neither is possible. */
  #makeRoom(states: number): boolean {
    // Every other worker may be adding a batch, too.
    const statesOfAllWorkers = states + (this.#options.workers - 1) * batchMax;
    while (!this.visited.hasRoom(statesOfAllWorkers)) {
      // The attempt at the barrier has failed. Without this test, we would request it again forever.
      if (this.control.stopReason === "memory") return false;
      const remedy = this.#remedyForFullTable();
      if (remedy === "none") return false;

      this.control.requestPause(remedy);
      this.#synchronize();
    }
    return true;
  }

  #remedyForFullTable(): SearchPauseReason {
    const { spill, memoryBytesMax } = this.#options;
    const { bytes, bytesGrown } = this.visited;
    const canGrow = this.bytes - bytes + bytesGrown <= memoryBytesMax;
    if (spill === null) return canGrow ? "grow table" : "none";

    // The states' links to their parents cannot go to disk, so the table leaves half of the memory to them.
    if (canGrow && bytesGrown <= memoryBytesMax / 2) return "grow table";

    const isWorthSpilling = this.control.statesInTable.value >= spilledStatesMin;
    return isWorthSpilling && this.#isWithinMemoryLimit() ? "spill table" : "none";
  }

  #spillState(): SpillState {
    const { program, control, visited, frontier, coverage } = this;
    const folder = this.#options.spill;
    // Without a folder, the table is never spilled, and a checkpoint with spilled states is refused.
    assert(folder !== null, "a folder for spilled states");
    return {
      control,
      visited,
      frontier,
      coverage,
      parents: parentLinksIn(this.#memory.parents),
      strides: program.allStrides(),
      width: program.fingerprints.width,
      folder,
    };
  }

  #isWithinMemoryLimit(): boolean {
    return this.bytes <= this.#options.memoryBytesMax;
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
    return this.frontier.unexpandedCount;
  }

  get parentBytes(): number {
    return linkBytes * this.control.reservedStateNumbers.value;
  }
}
