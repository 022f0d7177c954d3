import type { HeapInfo } from "node:v8";
import { type Context, createContext, runInNewContext, Script } from "node:vm";
import { availableMemory } from "./machine-memory.ts";

/*
 * A *deadline* is a value of `performance.now()`. A search compares the clock with it between its steps, and
 * then ends in good order. But one step may take long, or fill the heap, above all if it is a user's function.
 * So every search runs in `runUntil`, which has V8 terminate it wherever it is.
 */

/** How long work may take to notice its deadline, before it is terminated. */
const graceMs = 250;
/** What work gets if it begins even later. */
const leastMs = 50;
/** Almost 25 days. Node refuses a longer timeout. */
const timeoutMaxMs = 2 ** 31 - 1;

/** The result of work that did not end by itself. Its `finally` blocks have not run, so trust none of its data. */
export const terminated: unique symbol = Symbol("terminated");

let sandbox: { readonly context: Context; readonly script: Script } | undefined;

/** Returns what `work` returns, unless it outlasts the deadline and its grace. A call starts a thread. */
export function runUntil<T>(deadline: number, work: () => T): T | typeof terminated {
  const timeout = Math.ceil(Math.max(leastMs, deadline + graceMs - performance.now()));
  if (timeout > timeoutMaxMs) return work();

  const { context, script } = (sandbox ??= { context: createContext(), script: new Script("work()") });
  let result: T | typeof terminated = terminated;
  context["work"] = (): void => void (result = work());
  try {
    script.runInContext(context, { timeout, displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
  } finally {
    context["work"] = undefined;
  }
  return result;
}

/** True for what V8 throws if a single array, string, map or set would be too large. */
function isTooLarge(error: unknown): boolean {
  const message = /^Invalid (?:typed array|array|string) length|maximum size exceeded|allocation failed/;
  return error instanceof RangeError && message.test(error.message);
}

export interface WatchdogLimits {
  readonly deadline: number;
  /** What the work may hold by its own estimate. */
  readonly bytesMax: number;
  /** The size of its input, which takes time and memory of its own. */
  readonly operations: number;
  /** False if the work calls a user's functions. */
  readonly isOwnCode: boolean;
  readonly sliceMs?: number;
}

/** Why work must give up its data. After "interrupted" it may begin again, and gets longer slices. */
export type Trouble = "time" | "memory" | "interrupted";

/** What an operation may cost apart from any search. */
const perOperation = { ms: 0.01, bytes: 1000 };
/** Our own code does not take long to begin with this many operations, so its first slice needs no thread. */
const fewOperations = 1000;
/** About as fast as code can fill memory. */
const filledBytesPerMs = 2 ** 21;
/** Garbage counts as used, so the measured memory may exceed the estimate by this factor, and by these bytes. */
const garbage = { factor: 2, bytes: 2 ** 28 };
/** The shares of the free heap and of the machine's free memory that work may take. A table grows by doubling. */
const shareMax = { heap: 0.75, machine: 0.4 };
const youngBytesMax = 96 * 2 ** 20;
/** A slice may take up to this many times as long as an earlier one. */
const sliceGrowthMax = 4;

/** True if work has given up its data since the last collection. */
let hasGarbage = false;

/**
 * Runs work in slices, and measures the memory between them.
 *
 * A full heap ends the process, and nothing can measure it during a slice. So a slice with a user's code is
 * terminated before it can have filled the heap. What it has used by then tells a slow step from a large one.
 */
export class Watchdog {
  readonly #limits: WatchdogLimits;
  /** The least memory that was in use. The work is charged with the rest. */
  #base: MemoryUse = memoryUse();
  /** How long a slice may take, judging by the earlier ones. */
  #provenMs = 0;
  #hasBegun = false;

  constructor(limits: WatchdogLimits) {
    this.#limits = limits;
  }

  get deadline(): number {
    return this.#limits.deadline;
  }

  /** Runs one slice, which should return soon after `sliceEnd`. */
  run(slice: (sliceEnd: number) => void): Trouble | undefined {
    if (hasGarbage) this.#collectGarbage();
    const trouble = this.#runSlice(slice);
    hasGarbage ||= trouble !== undefined;
    return trouble;
  }

  #runSlice(slice: (sliceEnd: number) => void): Trouble | undefined {
    const { deadline, operations, isOwnCode, sliceMs = 100 } = this.#limits;
    const startMs = performance.now();
    const work = (): void => slice(Math.min(deadline, startMs + sliceMs));
    const isHarmless = isOwnCode && !this.#hasBegun && operations <= fewOperations;
    this.#hasBegun = true;
    const endMs = isHarmless
      ? Infinity
      : Math.min(deadline, startMs + Math.max(sliceMs, this.#allowedMs() - graceMs));

    let isTerminated: boolean;
    try {
      isTerminated = runUntil(endMs, work) === terminated;
    } catch (error) {
      if (!isTooLarge(error)) throw error;
      return "memory";
    }

    const fullness = this.#fullness();
    const tookMs = performance.now() - startMs;
    this.#provenMs = Math.max(this.#provenMs, tookMs * Math.min(sliceGrowthMax, 1 / fullness));
    if (!isTerminated) return fullness > 1 ? "memory" : undefined;
    if (endMs === deadline) return "time";
    // Another try is worthwhile only with at least twice the time.
    return fullness > 0.5 ? "memory" : "interrupted";
  }

  #allowedMs(): number {
    const { operations, isOwnCode } = this.#limits;
    if (isOwnCode) return Infinity;
    const fillingMs = (shareMax.heap * this.#base.freeHeapBytes) / filledBytesPerMs;
    return Math.max(this.#provenMs, fillingMs + perOperation.ms * operations);
  }

  /** How much of its memory the work has used; 1 for all of it. */
  #fullness(): number {
    const { bytesMax, operations } = this.#limits;
    const now = this.#measure();
    const inputBytes = perOperation.bytes * operations;
    const heapBytes = this.#base.freeHeapBytes - now.freeHeapBytes - inputBytes;
    const bytes = now.bytes - this.#base.bytes - inputBytes;
    return Math.max(
      0,
      heapBytes / (shareMax.heap * this.#base.freeHeapBytes),
      bytes / (garbage.factor * bytesMax + garbage.bytes),
      // Asking the machine takes longer than a small check.
      bytes < garbage.bytes / 4 ? 0 : bytes / (shareMax.machine * (bytes + availableMemory())),
    );
  }

  /** Garbage would be charged to later work, or hide its growth. Node has no other way to collect it at once. */
  #collectGarbage(): void {
    hasGarbage = false;
    const { setFlagsFromString } = process.getBuiltinModule("node:v8");
    setFlagsFromString("--expose-gc");
    (runInNewContext("gc") as () => void)();
    setFlagsFromString("--no-expose-gc");
    this.#measure();
  }

  #measure(): MemoryUse {
    const now = memoryUse();
    if (now.bytes < this.#base.bytes) this.#base = now;
    return now;
  }
}

interface MemoryUse {
  /** The heap, and the buffers outside of it. */
  readonly bytes: number;
  readonly freeHeapBytes: number;
}

/** V8's limit includes the young generation, which holds nothing for long. */
export function oldSpaceBytesMax({ heap_size_limit: limit }: HeapInfo): number {
  return limit - Math.min(youngBytesMax, limit / 2);
}

function memoryUse(): MemoryUse {
  const heap = process.getBuiltinModule("node:v8").getHeapStatistics();
  return {
    bytes: heap.used_heap_size + heap.external_memory,
    freeHeapBytes: Math.max(1, oldSpaceBytesMax(heap) - heap.used_heap_size),
  };
}
