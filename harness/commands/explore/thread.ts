import { writeSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import { codeOfSignal } from "../../terminal/interruption.ts";
import { exitCodeOfCommand } from "../../terminal/run-command.ts";
import type { ThreadOrder } from "./in-thread.ts";

/** The thread of `exploreInThread`: runs the command, and reports its exit code once everything is printed. */
const { words, terminal } = workerData as ThreadOrder;
// A thread's output passes through the main thread, one stream at a time. A progress bar would then be erased too late,
// along with the first results. So the thread writes directly.
const write = (text: string): boolean => {
  try {
    writeSync(2, text);
  } catch {
    // The reader is gone or too slow.
  }
  return true;
};
Object.assign(process.stderr, terminal, { write });

const onSignal = (signal: NodeJS.Signals): void => {
  // If there is no listener yet, there is nothing to shut down gracefully.
  if (!process.emit(signal, signal)) parentPort?.postMessage(codeOfSignal(signal));
};
parentPort?.on("message", onSignal).unref();

const code = await exitCodeOfCommand(async () =>
  (await import("./explore-command.ts")).exploreCommand(words),
);
await new Promise<void>((resolve) => process.stdout.write("", () => resolve()));
parentPort?.postMessage(code);
