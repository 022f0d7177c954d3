import { makeZxid } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/**
 * Finds a new leader that ended sessions before its start was complete. Releases before 3.6 do not log that
 * moment.
 */
export class EarlyExpiries {
  readonly triggers: LoggedTrigger[] = [];
  #starting: ServerEvent | undefined;
  #expiredCount = 0;

  /** `events` are those that this entry reports. */
  read({ message }: LogEntry, events: readonly ServerEvent[]): void {
    if (events.length > 0) {
      this.#starting = events.find(({ kind }) => kind === "leads");
      this.#expiredCount = 0;
    }
    const { epoch, timeMs } = this.#starting ?? {};
    if (epoch === undefined) return;
    if (message.startsWith("Expiring session ")) this.#expiredCount++;
    if (message !== "Peer state changed: leading - broadcast") return;
    const zxids = { after: makeZxid(epoch, 0), to: makeZxid(epoch, this.#expiredCount) };
    if (this.#expiredCount > 0) this.triggers.push({ kind: "expiry-in-start", timeMs, zxids });
    this.#starting = undefined;
  }
}
