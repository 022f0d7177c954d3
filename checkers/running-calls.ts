import { getEnvironmentData, setEnvironmentData, threadId } from "node:worker_threads";

/*
 * Tracks which function of a model each thread runs. A thread that is caught in an endless loop cannot report
 * that or receive signals. So each thread records what it calls, and another one watches. This file is
 * outside of `exploration`, so that the watching thread need not load the engine.
 */

const key = "zabcheck.running-calls";
const threadsMax = 256;
const nameMax = 60;
/**
 * The layout of a thread's part of the shared memory, as offsets of 32-bit words. `ticks` grows whenever a
 * call begins or ends, so a thread is stuck if it stands still while `depth`, the number of open calls, is
 * above 0. `length` and `name` hold the name of the last call. `count` is the size of the part.
 */
const word = { ticks: 0, depth: 1, length: 2, name: 3, count: 3 + nameMax } as const;

/** The word after those of all threads: 1 if they should end. */
const ending: number = word.count * threadsMax;

/** A call that has not returned. */
export interface RunningCall {
  readonly name: string;
  readonly sinceMs: number;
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
  const words = new Int32Array(new SharedArrayBuffer(4 * (ending + 1)));
  setEnvironmentData(key, words);
  const seen = Array.from({ length: threadsMax }, () => ({ ticks: 0, sinceMs: 0 }));
  const running = (nowMs: number): RunningCall | undefined => {
    let longest: RunningCall | undefined;
    for (const [thread, last] of seen.entries()) {
      const threadWords = words.subarray(thread * word.count, (thread + 1) * word.count);
      const ticks = Atomics.load(threadWords, word.ticks);
      if (ticks !== last.ticks || threadWords[word.depth] === 0)
        Object.assign(last, { ticks, sinceMs: nowMs });
      else if (longest === undefined || last.sinceMs < longest.sinceMs)
        longest = { name: nameIn(threadWords), sinceMs: last.sinceMs };
    }
    return longest;
  };
  return { running, end: () => Atomics.store(words, ending, 1) };
}

function nameIn(threadWords: Int32Array): string {
  return String.fromCodePoint(...threadWords.subarray(word.name, word.name + threadWords[word.length]!));
}

// The rest of this file runs in the watched threads. Without a watcher, it does nothing.

const sharedWords = getEnvironmentData(key) as Int32Array | undefined;
const first = word.count * (threadId % threadsMax);
const threadWords = sharedWords?.subarray(first, first + word.count);

/** Whether the user has interrupted the command. */
export function isEnding(): boolean {
  return sharedWords !== undefined && Atomics.load(sharedWords, ending) === 1;
}

let lastName = "";

/** Notes that a function of a model is called. `leave` must follow. */
export function enter(name: string): void {
  if (threadWords === undefined) return;
  if (name !== lastName) {
    const length = Math.min(name.length, nameMax);
    for (let i = 0; i < length; i++) threadWords[word.name + i] = name.charCodeAt(i);
    threadWords[word.length] = length;
    lastName = name;
  }
  threadWords[word.depth]! += 1;
  threadWords[word.ticks]! += 1;
}

/** Notes that the function has returned. */
export function leave(): void {
  if (threadWords === undefined) return;
  threadWords[word.depth]! -= 1;
  threadWords[word.ticks]! += 1;
}
