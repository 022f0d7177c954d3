import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/** The thread applies its last write just before it ends, and the server notices the wrong digest with the next one. */
const beforeEndMs = 100;
const afterEndMs = 5000;

/** Finds a CommitProcessor that ends only when its server is in a later term. */
export class LateCommits {
  readonly all: LoggedTrigger[] = [];
  #running = 0;
  /** How many of the running ones belong to an earlier term. */
  #late = 0;

  /** `events` are those that this entry reports. */
  take({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    if (events.some(({ kind }) => kind === "starts")) [this.#running, this.#late] = [0, 0];
    if (/^Configuring CommitProcessor with \w+ worker threads/.test(message)) this.#running++;
    if (/^(FOLLOWING|LEADING|OBSERVING)$/.test(message)) this.#late = this.#running;
    if (message !== "CommitProcessor exited loop!" || this.#running === 0) return;
    this.#running--;
    if (this.#late === 0 || timeMs === undefined) return;
    this.#late--;
    this.all.push({
      kind: "commit-outlives-term",
      timeMs: timeMs - beforeEndMs,
      untilMs: timeMs + afterEndMs,
    });
  }
}
