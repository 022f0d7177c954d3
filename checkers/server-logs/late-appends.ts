import type { Zxid } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";
import type { LoggedTrigger } from "./triggers.ts";

/** An observer votes with the smallest Java long. Only the first proposal of its DIFF shows its zxid. */
const voteOfObserver = 2 ** 63;

/**
 * Finds a server whose log has grown beyond its vote, because the log thread of an earlier term was never
 * stopped.
 */
export class LateAppends {
  readonly triggers: LoggedTrigger[] = [];
  #hasLogThread = false;
  /** Its last vote, if a log thread still ran then. */
  #vote: { readonly zxid: Zxid; readonly timeMs: number | undefined } | undefined;

  /** `events` are those that this entry reports. */
  read({ message, timeMs }: LogEntry, events: readonly ServerEvent[]): void {
    if (message.startsWith("Configuring CommitProcessor with")) this.#hasLogThread = true;
    if (message === "SyncRequestProcessor exited!" || events.some(({ kind }) => kind === "starts"))
      this.#hasLogThread = false;

    const [, vote] = /^New election\. .* proposed zxid=(0x[0-9a-f]+)/.exec(message) ?? [];
    if (vote !== undefined) this.#vote = this.#hasLogThread ? { zxid: Number(vote), timeMs } : undefined;

    const [, first] = /^Got zxid (0x[0-9a-f]+) expected 0x1$/.exec(message) ?? [];
    if (first !== undefined && this.#vote?.zxid === voteOfObserver)
      this.#vote = { ...this.#vote, zxid: Number(first) - 1 };

    // If the next transaction is in the log already, the old thread has appended it after the vote.
    const [, repeated, last] = /^Current zxid (\d+) is <= (\d+)/.exec(message) ?? [];
    if (this.#vote === undefined || Number(repeated) !== this.#vote.zxid + 1) return;
    const zxids = { after: this.#vote.zxid, to: Number(last) };
    this.triggers.push({ kind: "append-after-term", timeMs: this.#vote.timeMs, zxids });
  }
}
