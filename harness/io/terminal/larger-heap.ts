import { spawn } from "node:child_process";
import { realpathSync } from "node:fs";
import { availableMemory, machineMemory } from "../../../checkers/support/machine-memory.ts";
import { OperationError } from "../../../model/errors.ts";
import { exitCodes } from "./exit-codes.ts";
import { codeOfSignal, endingSignals, waitingParentVariable } from "./interruption.ts";

/** Every heap has this much room. Asking V8 for its limit would add several ms to each small check. */
const smallestHeapBytes = 2 ** 24;
/** The largest share of the machine's memory for this process. */
const heapShareMax = 0.75;
/** The size of the young generation's halves, in MiB. Larger ones take more memory, and save no time. */
const semiSpaceMiB = 8;
/** How V8 ends a process whose heap is full, and how Linux does if no memory is left. */
const memoryIsFull: ReadonlySet<string | null> = new Set(["SIGABRT", "SIGKILL"]);

/** The size that `--max-old-space-size` gives this process's heap; undefined if it has Node's default. */
export function chosenHeapBytes(): number | undefined {
  const options = [process.env["NODE_OPTIONS"], ...process.execArgv].join(" ");
  const mebibytes = /.*--max[-_]old[-_]space[-_]size=(\d+)/.exec(options)?.[1];
  return mebibytes === undefined ? undefined : Number(mebibytes) * 2 ** 20;
}

/** The largest heap that this machine can give. */
export function largestHeapBytes(): number {
  return heapShareMax * machineMemory();
}

/** The heap that this process may fill. */
export function usableHeapBytes(): number {
  // The module is loaded here so that a small check does not wait for it.
  const limit = chosenHeapBytes() ?? process.getBuiltinModule("node:v8").getHeapStatistics().heap_size_limit;
  return Math.min(limit, largestHeapBytes());
}

/**
 * Runs this same command again with the largest heap if it may need more than this process has. Resolves to
 * its exit code, or to undefined if this process must do the work. Throws OperationError with this hint if
 * the larger heap was not sufficient either.
 */
export async function withLargerHeap(neededBytes: number, hint: string): Promise<number | undefined> {
  if (neededBytes <= smallestHeapBytes || neededBytes <= usableHeapBytes()) return undefined;
  const heapMiB = Math.floor(largestHeapBytes() / 2 ** 20);
  if (heapMiB * 2 ** 20 <= usableHeapBytes() || !isCommandLine()) return undefined;

  const heapOptions = [`--max-old-space-size=${heapMiB}`, `--max-semi-space-size=${semiSpaceMiB}`];
  const { code, signal } = await runAgainWith(heapOptions);
  if (memoryIsFull.has(signal)) {
    const freeMiB = Math.floor(availableMemory() / 2 ** 20);
    throw new OperationError(
      "memory",
      `the command ended with ${signal}, probably because it needs more memory (its limit was ${heapMiB} MiB, and ${freeMiB} MiB are free)`,
      hint,
    );
  }
  return signal === null ? (code ?? exitCodes.internal) : codeOfSignal(signal);
}

/** False if another program has called our commands. To start that one again would repeat its work. */
function isCommandLine(): boolean {
  const script = process.argv[1];
  return script !== undefined && /[/\\]harness[/\\]cli\.[jt]s$/.test(realpathSync(script));
}

/** How a child process has ended: with an exit code, or by a signal. */
interface ChildExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** Runs this same command in a child with more options for Node, and forwards the ending signals to it. */
async function runAgainWith(nodeOptions: readonly string[]): Promise<ChildExit> {
  const words = [...process.execArgv, ...nodeOptions, ...process.argv.slice(1)];
  const env = { ...process.env, [waitingParentVariable]: String(process.pid) };
  // The channel carries no messages. It closes if this process is killed, and the child then ends too.
  const child = spawn(process.execPath, words, { stdio: ["inherit", "inherit", "inherit", "ipc"], env });
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
  for (const signal of endingSignals) process.on(signal, forward);
  const exit = await new Promise<ChildExit>((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", (code, signal) => resolve({ code, signal }));
  });
  for (const signal of endingSignals) process.off(signal, forward);
  return exit;
}
