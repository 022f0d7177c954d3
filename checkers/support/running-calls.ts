import { getEnvironmentData, setEnvironmentData, threadId } from "node:worker_threads";
import { runUntil, type terminated } from "./watchdog.ts";

/*
 * Tracks which function of a model each thread runs. A thread that is caught in an endless loop cannot report
 * that or receive signals. So each thread records what it calls, and another one watches. This file is
 * outside of `../models`, so that the watching thread need not load the engine.
 */

const key = "zabcheck.running-calls";
const threadsMax = 256;
const nameMax = 60;

/** The offsets of the 32-bit words in a `ThreadSlot`. The name takes one word for each character. */
const offsets = { ticks: 0, depth: 1, hasDeadline: 2, nameLength: 3, name: 4 } as const;
const wordsPerThread = offsets.name + nameMax;

/** The word after those of all threads: 1 if they should end. */
const endFlagOffset = wordsPerThread * threadsMax;

/** One thread's part of the shared memory. Only that thread writes it. */
class ThreadSlot {
  readonly #words: Int32Array;
  #lastName: string | undefined;

  constructor(sharedWords: Int32Array, thread: number) {
    this.#words = sharedWords.subarray(thread * wordsPerThread, (thread + 1) * wordsPerThread);
  }

  /**
   * Grows whenever a call begins or ends. So a thread is stuck if this stands still while it is in a call.
   */
  get ticks(): number {
    return Atomics.load(this.#words, offsets.ticks);
  }

  get isInCall(): boolean {
    return this.#words[offsets.depth] !== 0;
  }

  /** True while the thread terminates its calls at the deadline by itself. */
  get hasDeadline(): boolean {
    return this.#words[offsets.hasDeadline] === 1;
  }

  /** A call that is terminated never leaves, so the depth is restored afterwards. */
  withDeadline<T>(work: () => T): T {
    const before = this.#words.slice(offsets.depth, offsets.hasDeadline + 1);
    this.#words[offsets.hasDeadline] = 1;
    try {
      return work();
    } finally {
      this.#words.set(before, offsets.depth);
    }
  }

  /** The name of the call that began last. */
  get name(): string {
    const length = this.#words[offsets.nameLength]!;
    return String.fromCodePoint(...this.#words.subarray(offsets.name, offsets.name + length));
  }

  enterCall(name: string): void {
    if (name !== this.#lastName) this.#writeName(name);
    this.#words[offsets.depth]! += 1;
    this.#words[offsets.ticks]! += 1;
  }

  leaveCall(): void {
    this.#words[offsets.depth]! -= 1;
    this.#words[offsets.ticks]! += 1;
  }

  #writeName(name: string): void {
    const length = Math.min(name.length, nameMax);
    for (let i = 0; i < length; i++) this.#words[offsets.name + i] = name.charCodeAt(i);
    this.#words[offsets.nameLength] = length;
    this.#lastName = name;
  }
}

/** A call that has not returned. */
export interface RunningCall {
  readonly name: string;
  readonly sinceMs: number;
  /** True if it ends at the deadline without help. */
  readonly hasDeadline: boolean;
}

/** Watches threads from outside. */
export interface ThreadWatch {
  /** The call that has been running for the longest time. Ask now and then. */
  readonly running: (nowMs: number) => RunningCall | undefined;
  /** Stops work that the threads do without listening to events (see `isEnding`). */
  readonly end: () => void;
}

/** Watches the threads that are started from now on. */
export function watchThreads(): ThreadWatch {
  const words = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT * (endFlagOffset + 1)));
  setEnvironmentData(key, words);
  const threads = Array.from({ length: threadsMax }, (_, thread) => ({
    slot: new ThreadSlot(words, thread),
    lastTicks: 0,
    lastProgressMs: 0,
  }));

  const running = (nowMs: number): RunningCall | undefined => {
    let longest: RunningCall | undefined;
    for (const thread of threads) {
      const { ticks, isInCall, hasDeadline } = thread.slot;
      if (ticks !== thread.lastTicks || !isInCall) {
        thread.lastTicks = ticks;
        thread.lastProgressMs = nowMs;
      } else if (longest === undefined || thread.lastProgressMs < longest.sinceMs) {
        longest = { name: thread.slot.name, sinceMs: thread.lastProgressMs, hasDeadline };
      }
    }
    return longest;
  };
  return { running, end: () => Atomics.store(words, endFlagOffset, 1) };
}

// The rest of this file runs in the watched threads. Without a watcher, it does nothing.

const sharedWords = getEnvironmentData(key) as Int32Array | undefined;
const ownSlot = sharedWords && new ThreadSlot(sharedWords, threadId % threadsMax);

/** Whether the user has interrupted the command. */
export function isEnding(): boolean {
  return sharedWords !== undefined && Atomics.load(sharedWords, endFlagOffset) === 1;
}

/** `runUntil` for work that calls the functions of a model. */
export function runModelUntil<T>(deadline: number, work: () => T): T | typeof terminated {
  const run = (): T | typeof terminated => runUntil(deadline, work);
  return ownSlot === undefined ? run() : ownSlot.withDeadline(run);
}

/** Notes that a function of a model is called. `leaveCall` must follow. */
export function enterCall(name: string): void {
  ownSlot?.enterCall(name);
}

/** Notes that the function has returned. */
export function leaveCall(): void {
  ownSlot?.leaveCall();
}
