import { getHeapStatistics } from "node:v8";
import { type ResourceLimits, Worker } from "node:worker_threads";
import { watchThreads } from "../../../checkers/support/running-calls.ts";
import { moduleFile } from "../../../model/module-file.ts";
import { InputError, OperationError } from "../../../model/errors.ts";
import { parseDurationMs, parseSizeBytes } from "../../io/terminal/command-line.ts";
import { supervisedVariable, withInterruption } from "../../io/terminal/interruption.ts";

/**
 * The thread's input: the command's arguments, and details of the terminal, which only the main thread knows.
 */
export interface ThreadInput {
  readonly words: readonly string[];
  readonly terminal: { readonly isTTY: boolean; readonly columns: number };
  /** When the command began, in ms since the epoch. */
  readonly startedAtMs: number;
  /** True if an earlier thread has died of a full heap. */
  readonly hasFilledHeap: boolean;
}

/** What the thread sends: its output, and last its exit code. */
export type ThreadOutput =
  | { readonly kind: "text"; readonly stream: "stdout" | "stderr"; readonly text: string | Uint8Array }
  | { readonly kind: "exit"; readonly code: number };

/** How long a function of the model may still run after the exploration should have ended. */
const graceMs = 2000;
/** A call that has taken this long when the time is up gets a note. */
const suspiciousMs = 500;
const pollMs = 100;
/** Enough to load the command, and to refuse a `--memory` that is too small. */
const heapMiBMin = 256;
/** Node gives a full heap 16 MiB more while it ends the thread. If one scavenge promotes more, V8 ends the process. */
const youngMiBMax = 12;
const loopHint = "look for an endless loop in it";

/**
 * Runs `zabcheck explore` in a separate thread, and resolves to its exit code. This lets the main thread
 * handle signals and the time limit while a model function runs. Throws InputError if that function still
 * does not return, and the search cannot terminate it.
 */
export async function exploreInThread(words: readonly string[]): Promise<number> {
  try {
    return await runThread(words, false);
  } catch (error) {
    if (!(error instanceof OperationError && error.code === "memory")) throw error;
    process.stderr.write(
      `${words[0]}: one of its functions has filled the heap, so the search's counts are lost\n`,
    );
    return runThread(words, true);
  }
}

async function runThread(words: readonly string[], hasFilledHeap: boolean): Promise<number> {
  const threads = watchThreads();
  const { isTTY, columns } = process.stderr;
  const { [supervisedVariable]: _, ...env } = process.env;
  const terminal = { isTTY: isTTY === true, columns: columns ?? 80 };
  const input: ThreadInput = { words, terminal, startedAtMs: Date.now(), hasFilledHeap };
  const thread = new Worker(moduleFile("./thread", import.meta.url), {
    workerData: input,
    env,
    resourceLimits: { maxYoungGenerationSizeMb: youngMiBMax, ...heapLimit(words) },
  });

  let endAtMs = performance.now() + limitIn(words, "--time", parseDurationMs);
  let hasNoted = false;
  let watchdog: NodeJS.Timeout | undefined;
  const supervise = (interruption: AbortSignal): Promise<number> => {
    interruption.addEventListener("abort", () => {
      thread.postMessage("SIGINT");
      threads.end();
      endAtMs = Math.min(endAtMs, performance.now());
    });
    const stuck = new Promise<never>((_resolve, reject) => {
      watchdog = setInterval(() => {
        const call = threads.running(performance.now());
        if (call === undefined) return;
        if (call.hasDeadline && !interruption.aborted) {
          if (hasNoted || performance.now() < Math.max(endAtMs, call.sinceMs + suspiciousMs)) return;
          hasNoted = true;
          return void process.stderr.write(
            `${words[0]}: ${call.name} does not return in time; ${loopHint}\n`,
          );
        }
        // A call that has begun after the end still gets its whole grace period.
        const overdueAtMs = Math.max(endAtMs, call.sinceMs) + graceMs;
        if (performance.now() < overdueAtMs) return;
        reject(new InputError(`${words[0]}: ${call.name} does not return`, loopHint));
      }, pollMs);
    });
    return Promise.race([relayOutput(thread, words[0]!), stuck]);
  };

  try {
    return await withInterruption(supervise, () => undefined);
  } catch (error) {
    // A timer or a promise of the model can throw where nothing in the thread catches it.
    const { blameModel } = await import("../../../checkers/models/index.ts");
    throw blameModel(words[0]!, error);
  } finally {
    clearInterval(watchdog);
    await thread.terminate();
  }
}

/** Prints the thread's output, and resolves to its exit code. */
function relayOutput(thread: Worker, modelName: string): Promise<number> {
  return new Promise((resolve, reject) => {
    thread.on("message", (message: ThreadOutput) => {
      if (message.kind === "exit") resolve(message.code);
      else process[message.stream].write(message.text);
    });
    thread.once("error", (error: NodeJS.ErrnoException) => reject(translateError(error)));
    thread.once("exit", () => {
      const hint = "a model must not end the process, or wait for what never comes";
      reject(new InputError(`${modelName}: ended before it was explored`, hint));
    });
  });
}

function translateError(error: NodeJS.ErrnoException): Error {
  return error?.code === "ERR_WORKER_OUT_OF_MEMORY"
    ? new OperationError(
        "memory",
        "the model's values do not fit into memory",
        "choose smaller bounds",
        error,
      )
    : error;
}

/**
 * The search keeps to `--memory` between the calls of the model. Only V8 can end a call that allocates without
 * bound. Garbage counts as used, so the heap may be larger than the limit, but not than Node's own.
 */
function heapLimit(words: readonly string[]): ResourceLimits {
  const bytes = 2 * limitIn(words, "--memory", parseSizeBytes);
  return bytes < getHeapStatistics().heap_size_limit
    ? { maxOldGenerationSizeMb: Math.max(heapMiBMin, bytes / 2 ** 20) }
    : {};
}

/** The value of an option that sets a limit; infinite without it. */
function limitIn(words: readonly string[], flag: string, parse: (text: string) => number): number {
  const text = new RegExp(`(?:^| )${flag}[ =](\\S+)`).exec(words.join(" "))?.[1];
  try {
    return text === undefined ? Number.POSITIVE_INFINITY : parse(text);
  } catch {
    // The command itself refuses it.
    return Number.POSITIVE_INFINITY;
  }
}
