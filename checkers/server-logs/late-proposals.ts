import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/** The thread proposes its last write just before it ends. */
const beforeEndMs = 100;

/**
 * Finds a PrepRequestProcessor that ends only when its server leads again. The trigger lasts until the end of
 * that term.
 */
export class LateProposals {
  readonly triggers: LoggedTrigger[] = [];
  #running = 0;
  /** How many of the running threads belong to an earlier term, while the server leads. */
  #staleThreads = 0;

  /** `events` are those that this entry reports. */
  read({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    if (events.some(({ kind }) => kind === "starts")) this.#running = 0;
    if (/^PrepRequestProcessor \(sid:\d+\) started/.test(message)) this.#running++;
    if (message === "LEADING") this.#staleThreads = this.#running;
    if (message === "LOOKING") this.#endTerm(timeMs);

    if (message !== "PrepRequestProcessor exited loop!" || this.#running === 0) return;
    this.#running--;
    if (this.#staleThreads === 0 || timeMs === undefined) return;
    this.#staleThreads--;
    this.triggers.push({ kind: "proposal-outlives-term", timeMs: timeMs - beforeEndMs });
  }

  #endTerm(untilMs: number | undefined): void {
    this.#staleThreads = 0;
    // A trigger that has an end already keeps it.
    for (const [index, trigger] of this.triggers.entries()) this.triggers[index] = { untilMs, ...trigger };
  }
}
