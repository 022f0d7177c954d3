import { constants } from "node:os";
import { performance } from "node:perf_hooks";

/** The signals that end a command: Ctrl-C, a supervisor, a terminal that closes. */
export const endingSignals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** The exit code with which a shell reports death by a signal. */
export function codeOfSignal(signal: NodeJS.Signals): number {
  return 128 + constants.signals[signal];
}

/**
 * This environment variable is set for a child whose standard input is a pipe from its supervisor. The child
 * exits when the pipe closes.
 */
export const supervisedVariable = "ZABCHECK_SUPERVISED";

/** This environment variable has the id of a parent that only waits for this process (larger-heap.ts). */
export const waitingParentVariable = "ZABCHECK_WAITING_PARENT";

/** Ctrl-C reaches such a parent too, which forwards it. A second signal within this time is that copy. */
const forwardingMsMax = 500;

function hasWaitingParent(): boolean {
  return process.env[waitingParentVariable] === String(process.ppid);
}

/** Users know only the id of a waiting parent. If they kill that one, this process must not continue. */
export function endWithWaitingParent(): void {
  if (process.env[waitingParentVariable] === undefined || process.channel === undefined) return;
  process.once("disconnect", () => process.kill(process.pid, "SIGKILL"));
  process.channel.unref();
}

/**
 * Runs a long operation that a user can interrupt. The first signal, or the death of the supervisor, aborts
 * it, so that it heals the ensemble and keeps its results. The second signal ends the process at once, and
 * the next sweep removes its containers. `last`: the work that remains after the first signal.
 */
export async function withInterruption<T>(
  operation: (interruption: AbortSignal) => Promise<T>,
  log: (line: string) => void,
  last = "undoing any faults, collecting and checking the results so far",
): Promise<T> {
  const controller = new AbortController();
  const end = (): void => {
    if (controller.signal.aborted) return;
    controller.abort();
    log(`ending early: ${last}; press again to quit at once`);
  };
  let firstSignalMs: number | undefined;
  let mayGetCopy = hasWaitingParent();
  const onSignal = (signal: NodeJS.Signals): void => {
    if (mayGetCopy && firstSignalMs !== undefined) {
      mayGetCopy = false;
      // Only idle time counts, because a busy process handles both signals late.
      if (idleMs() - firstSignalMs < forwardingMsMax) return;
    }
    firstSignalMs ??= idleMs();
    if (controller.signal.aborted) process.exit(codeOfSignal(signal));
    end();
  };
  for (const signal of endingSignals) process.on(signal, onSignal);
  const forget = process.env[supervisedVariable] === "1" ? onEndOfInput(end) : () => undefined;
  try {
    return await operation(controller.signal);
  } finally {
    forget();
    for (const signal of endingSignals) process.off(signal, onSignal);
  }
}

function idleMs(): number {
  return performance.eventLoopUtilization().idle;
}

/** Calls `end` when standard input has ended. This does not keep the process alive. */
function onEndOfInput(end: () => void): () => void {
  const { stdin } = process;
  stdin.on("end", end).on("error", end).resume();
  if ("unref" in stdin) stdin.unref();
  return () => {
    stdin.off("end", end).off("error", end).pause();
  };
}
