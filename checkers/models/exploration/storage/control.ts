import { lock, unlock } from "../states/growable-memory.ts";

/*
 * The shared memory through which the worker threads of a breadth-first search coordinate. They expand one
 * *level*, all states at the same depth, and then wait for each other at a *barrier*. A *pause* calls them
 * there early, so that the table of visited states can grow or be *spilled* to disk. A *stop* ends the
 * search.
 */

/** The largest number of workers. */
export const workersMax = 64;

/**
 * The position of each int in the block. Checkpoints store the block as it is, so a change here needs a new
 * `formatVersions.checkpoint` in model/formats.
 */
const positions = {
  lock: 0,
  workersAtBarrier: 1,
  barrierOpenings: 2,
  pauseReason: 3,
  stopReason: 4,
  isDone: 5,
  level: 6,
  currentLevelStates: 7,
  currentList: 8,
  listedChunks: [9, 10],
  allocatedChunks: 11,
  freeChunks: 12,
  reservedStateNumbers: 13,
  distinctStates: 14,
  tableCapacity: 15,
  violations: 16,
  nextLevelStates: 17,
  checkpointTimeMs: 18,
  checkpointDurationMs: 19,
  statesInTable: 20,
  runsOnDisk: 21,
  deduplicatedChunks: 22,
  chunksOnDisk: [23, 24],
  auditedStates: 25,
  firstHeap: 26,
} as const;

/** The size of the block's buffer. */
export const controlBytes: number = Int32Array.BYTES_PER_ELEMENT * (positions.firstHeap + workersMax);

/** A reason is stored as its index in one of these lists, so new memory reads as "none". */
const stopReasons = ["none", "violation", "time", "memory", "interrupted", "depth"] as const;
const pauseReasons = ["none", "grow table", "spill table"] as const;

/** Why a search has ended before it had explored everything. */
export type SearchStopReason = (typeof stopReasons)[number];
/** Why all workers must meet in the middle of a level. */
export type SearchPauseReason = (typeof pauseReasons)[number];

/** The counters and flags of a search. Each worker has its own ControlBlock on the same shared buffer. */
export class ControlBlock {
  /** The number of the level that is being expanded. The initial states are level 1. */
  readonly level: SharedInt;
  readonly distinctStates: SharedInt;
  readonly auditedStates: SharedInt;
  readonly violations: SharedInt;
  /** Workers reserve numbers for states a chunk at a time, so some numbers stay unused. */
  readonly reservedStateNumbers: SharedInt;

  // The table of visited states. When it is spilled, it becomes a run, and starts empty.
  readonly tableCapacity: SharedInt;
  readonly statesInTable: SharedInt;
  readonly runsOnDisk: SharedInt;

  // The frontier. It has a list of chunks for each of two levels.
  readonly currentLevelStates: SharedInt;
  readonly nextLevelStates: SharedInt;
  /** Which list, 0 or 1, is that of the current level. */
  readonly currentList: SharedInt;
  readonly allocatedChunks: SharedInt;
  readonly freeChunks: SharedInt;
  /** How many chunks of the next level have been compared with the runs. */
  readonly deduplicatedChunks: SharedInt;

  // The barrier at which workers wait for each other.
  readonly workersAtBarrier: SharedInt;
  readonly barrierOpenings: SharedInt;

  // The last checkpoint.
  readonly checkpointTimeMs: SharedInt;
  readonly checkpointDurationMs: SharedInt;

  readonly #ints: Int32Array;
  readonly #stopReason: SharedInt;
  readonly #pauseReason: SharedInt;
  readonly #isDone: SharedInt;

  constructor(buffer: SharedArrayBuffer) {
    this.#ints = new Int32Array(buffer);
    this.level = this.#intAt(positions.level);
    this.distinctStates = this.#intAt(positions.distinctStates);
    this.auditedStates = this.#intAt(positions.auditedStates);
    this.violations = this.#intAt(positions.violations);
    this.reservedStateNumbers = this.#intAt(positions.reservedStateNumbers);

    this.tableCapacity = this.#intAt(positions.tableCapacity);
    this.statesInTable = this.#intAt(positions.statesInTable);
    this.runsOnDisk = this.#intAt(positions.runsOnDisk);

    this.currentLevelStates = this.#intAt(positions.currentLevelStates);
    this.nextLevelStates = this.#intAt(positions.nextLevelStates);
    this.currentList = this.#intAt(positions.currentList);
    this.allocatedChunks = this.#intAt(positions.allocatedChunks);
    this.freeChunks = this.#intAt(positions.freeChunks);
    this.deduplicatedChunks = this.#intAt(positions.deduplicatedChunks);

    this.workersAtBarrier = this.#intAt(positions.workersAtBarrier);
    this.barrierOpenings = this.#intAt(positions.barrierOpenings);
    this.checkpointTimeMs = this.#intAt(positions.checkpointTimeMs);
    this.checkpointDurationMs = this.#intAt(positions.checkpointDurationMs);

    this.#stopReason = this.#intAt(positions.stopReason);
    this.#pauseReason = this.#intAt(positions.pauseReason);
    this.#isDone = this.#intAt(positions.isDone);
  }

  #intAt(position: number): SharedInt {
    return new SharedInt(this.#ints, position);
  }

  listedChunks(list: 0 | 1): SharedInt {
    return this.#intAt(positions.listedChunks[list]);
  }

  chunksOnDisk(list: 0 | 1): SharedInt {
    return this.#intAt(positions.chunksOnDisk[list]);
  }

  /** The size of each worker's heap, by the worker's number. */
  get heapKibibytes(): Int32Array {
    return this.#ints.subarray(positions.firstHeap);
  }

  /** Asks all workers to end the search at their next chunk. The first reason counts. */
  stop(reason: SearchStopReason): void {
    this.#stopReason.setIfZero(stopReasons.indexOf(reason));
  }

  get stopReason(): SearchStopReason {
    return stopReasons[this.#stopReason.value]!;
  }

  get isStopped(): boolean {
    return this.stopReason !== "none";
  }

  /** Calls all workers to the barrier. The first reason counts, until `endPause`. */
  requestPause(reason: SearchPauseReason): void {
    this.#pauseReason.setIfZero(pauseReasons.indexOf(reason));
  }

  get pauseReason(): SearchPauseReason {
    return pauseReasons[this.#pauseReason.value]!;
  }

  endPause(): void {
    this.#pauseReason.value = 0;
  }

  /** Lets the workers return, whether the search is complete or was stopped. */
  markDone(): void {
    this.#isDone.value = 1;
  }

  get isDone(): boolean {
    return this.#isDone.value !== 0;
  }

  /** Runs a critical section. The lock is not reentrant. */
  withLock<T>(section: () => T): T {
    lock(this.#ints, positions.lock);
    try {
      return section();
    } finally {
      unlock(this.#ints, positions.lock);
    }
  }

  get isLocked(): boolean {
    return this.#intAt(positions.lock).value !== 0;
  }

  /** All ints, for a checkpoint. */
  snapshot(): number[] {
    return [...this.#ints];
  }

  /**
   * Adopts a snapshot from between two levels, except what describes the workers and buffers of that time.
   */
  restore(snapshot: readonly number[]): void {
    this.#ints.set(snapshot);

    const transientPositions = [
      positions.lock,
      positions.workersAtBarrier,
      positions.pauseReason,
      positions.stopReason,
      positions.isDone,
      positions.allocatedChunks,
      positions.freeChunks,
      positions.deduplicatedChunks,
      positions.nextLevelStates,
      ...positions.listedChunks,
      ...positions.chunksOnDisk,
    ];
    for (const position of transientPositions) this.#ints[position] = 0;
    this.heapKibibytes.fill(0);
  }
}

/** An Int32 that threads share. Each operation is atomic. */
export class SharedInt {
  readonly #ints: Int32Array;
  readonly #position: number;

  constructor(ints: Int32Array, position: number) {
    this.#ints = ints;
    this.#position = position;
  }

  get value(): number {
    return Atomics.load(this.#ints, this.#position);
  }

  set value(value: number) {
    Atomics.store(this.#ints, this.#position, value);
  }

  /** Returns the new value. */
  add(amount: number): number {
    return Atomics.add(this.#ints, this.#position, amount) + amount;
  }

  setIfZero(value: number): void {
    Atomics.compareExchange(this.#ints, this.#position, 0, value);
  }

  /** Blocks this thread. The thread that changes the value must call `wakeWaiters`. */
  waitWhile(value: number): void {
    while (this.value === value) Atomics.wait(this.#ints, this.#position, value);
  }

  wakeWaiters(): void {
    Atomics.notify(this.#ints, this.#position);
  }
}
