import type { ExplorationOptions } from "./options.ts";
import type { BreadthFirst } from "./search/breadth-first.ts";
import type { Sequential } from "./search/sequential.ts";
import { ControlBlock } from "./storage/control.ts";
import type { SharedMemory } from "./storage/shared-memory.ts";

export const progressMs = 250;

/**
 * Ends the search when the user interrupts it, and reports progress. Returns a function
 * that stops watching.
 */
export function watch(
  search: BreadthFirst | Sequential,
  memory: SharedMemory,
  { signal, onProgress }: ExplorationOptions,
): () => void {
  const control = new ControlBlock(memory.control);
  const abort = (): void => search.stop("interrupted");
  if (signal?.aborted === true) abort();
  signal?.addEventListener("abort", abort);

  const report = (): void =>
    onProgress?.({
      distinct: control.distinctStates.value,
      level: control.level.value,
      waiting: search.waiting,
      bytes: search.bytes,
    });
  const progressTimer = onProgress === undefined ? undefined : setInterval(report, progressMs);

  return () => {
    clearInterval(progressTimer);
    signal?.removeEventListener("abort", abort);
  };
}
