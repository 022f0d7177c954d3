import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";
import { type LoggedTrigger, OpenTriggers } from "./triggers.ts";

/** The thread proposes its last write just before it ends. So the trigger begins this much earlier. */
const beforeEndMs = 100;

/**
 * Finds a PrepRequestProcessor, the thread that prepares a leader's proposals, that ends only when its server
 * leads again:
 *
 *     PrepRequestProcessor (sid:1) started   the thread of the first term
 *     LOOKING
 *     LEADING                                that thread still runs, and is now *stale*
 *     PrepRequestProcessor exited loop!      the trigger begins
 *     LOOKING                                the trigger ends
 */
export class LateProposals {
  readonly triggers: LoggedTrigger[] = [];
  readonly #triggersOfTerm = new OpenTriggers();
  #runningThreads = 0;
  /** How many of the running threads belong to an earlier term, while the server leads. */
  #staleThreads = 0;

  /** `events` are those that this entry reports. */
  read({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    if (events.some(({ kind }) => kind === "starts")) this.#runningThreads = 0;

    if (/^PrepRequestProcessor \(sid:\d+\) started/.test(message)) this.#runningThreads++;
    else if (message === "PrepRequestProcessor exited loop!") this.#endThread(timeMs);
    else if (message === "LEADING") this.#staleThreads = this.#runningThreads;
    else if (message === "LOOKING") this.#endTerm(timeMs);
  }

  #endThread(timeMs: number | undefined): void {
    if (this.#runningThreads === 0) return;
    this.#runningThreads--;
    if (this.#staleThreads === 0 || timeMs === undefined) return;
    this.#staleThreads--;
    this.triggers.push(this.#triggersOfTerm.begin("proposal-outlives-term", timeMs - beforeEndMs));
  }

  #endTerm(timeMs: number | undefined): void {
    this.#staleThreads = 0;
    this.#triggersOfTerm.end(timeMs);
  }
}
