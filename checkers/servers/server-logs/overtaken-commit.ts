import type { ParsedEntry, Said } from "./lines/index.ts";

/** How far the server has come towards the race. Each phase needs the one before it. */
type Phase = "no thread" | "thread runs" | "thread outlives term" | "overtaken";

/**
 * Tells a race at the end of a term from a hole in the log. Both log "Committed proposal cached out of
 * order".
 *
 * The CommitProcessor applies a write to the tree, and then caches it. A server that ends its term does not
 * wait for that thread, and replays its log from the tree's zxid. If the thread is between its two steps, the
 * cache lacks exactly one transaction, and the replay throws.
 */
export class OvertakenCommit {
  #phase: Phase = "no thread";

  /** True from the replay's first error until the server's next election or start. */
  get isOvertaken(): boolean {
    return this.#phase === "overtaken";
  }

  read({ says }: ParsedEntry): void {
    this.#phase = nextPhase(this.#phase, says);
  }
}

function nextPhase(phase: Phase, says: Said): Phase {
  if (says.election || says.readsConfiguration) return "no thread";
  // The server repeats its shutdown, and fails again with a wider gap.
  if (phase === "overtaken") return phase;

  if (says.commitThreadStarts) return "thread runs";
  if (says.commitThreadEnds) return "no thread";
  if (phase === "thread runs" && says.processorsEnd) return "thread outlives term";
  const skipsOneTransaction = says.hole !== undefined && says.hole.next - says.hole.previous === 2;
  return phase === "thread outlives term" && skipsOneTransaction ? "overtaken" : phase;
}
