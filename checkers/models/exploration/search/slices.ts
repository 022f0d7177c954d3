import { terminated } from "../../../support/watchdog.ts";
import { runModelUntil } from "../../../support/running-calls.ts";

/** How often long work on the calling thread lets other code run. */
const sliceMs = 50;

/**
 * Runs work to its end, and lets timers and signal handlers run where it yields. Work that has not ended soon
 * after the deadline is terminated (see `runUntil`), and the result is then false.
 */
export async function runInSlices(work: Iterator<unknown>, deadline: number): Promise<boolean> {
  const runSlice = (): boolean => {
    // The last slice is not cut, because each new one would get time of its own.
    const sliceEnd = performance.now() + sliceMs;
    while (work.next().done !== true) {
      const nowMs = performance.now();
      if (nowMs > sliceEnd && nowMs < deadline) return false;
    }
    return true;
  };
  for (;;) {
    const isDone = runModelUntil(deadline, runSlice);
    if (isDone !== false) return isDone !== terminated;
    await new Promise((resolve) => setImmediate(resolve));
  }
}
