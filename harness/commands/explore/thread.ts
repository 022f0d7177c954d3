import { parentPort, workerData } from "node:worker_threads";
import { codeOfSignal } from "../../io/terminal/interruption.ts";
import { exitCodeOfCommand } from "../../io/terminal/run-command.ts";
import type { ThreadInput, ThreadOutput } from "./in-thread.ts";

/**
 * The thread of `exploreInThread`: runs the command, and reports its exit code once everything is printed.
 */
const input = workerData as ThreadInput;

function send(message: ThreadOutput): void {
  parentPort?.postMessage(message);
}

// Node passes a thread's output to the main thread one stream at a time. A progress bar would then be erased
// too late, along with the first results. Messages keep their order.
for (const stream of ["stdout", "stderr"] as const) {
  process[stream].write = (text) => {
    send({ kind: "text", stream, text });
    return true;
  };
}
Object.assign(process.stderr, input.terminal);

const onSignal = (signal: NodeJS.Signals): void => {
  // If there is no listener yet, there is nothing to shut down gracefully.
  if (!process.emit(signal, signal)) send({ kind: "exit", code: codeOfSignal(signal) });
};
parentPort?.on("message", onSignal).unref();

// Node would wrap a reason that is not an Error, and so hide that the model is to blame.
process.on("unhandledRejection", (reason) => {
  throw reason;
});

const code = await exitCodeOfCommand(async () =>
  (await import("./explore-command.ts")).exploreCommand(input.words, input),
);
send({ kind: "exit", code });
