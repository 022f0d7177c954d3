import { makeZxid } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/**
 * Finds a new leader that ended sessions before its start was complete. Releases before 3.6 do not log that
 * moment.
 */
export class EarlyExpiries {
  readonly all: LoggedTrigger[] = [];
  #starting: ServerEvent | undefined;
  #expired = 0;

  /** `events` are those that this entry reports. */
  take({ message }: LogEntry, events: readonly ServerEvent[]): void {
    if (events.length > 0) {
      this.#starting = events.find(({ kind }) => kind === "leads");
      this.#expired = 0;
    }
    const { epoch, timeMs } = this.#starting ?? {};
    if (epoch === undefined) return;
    if (message.startsWith("Expiring session ")) this.#expired++;
    if (message !== "Peer state changed: leading - broadcast") return;
    const zxids = { after: makeZxid(epoch, 0), to: makeZxid(epoch, this.#expired) };
    if (this.#expired > 0) this.all.push({ kind: "expiry-in-start", timeMs, zxids });
    this.#starting = undefined;
  }
}
