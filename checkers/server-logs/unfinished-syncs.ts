import { type Zxid, counterOf, epochOf, makeZxid } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { LoggedTrigger } from "./triggers.ts";

const counterMax = 0xffff_ffff;

/** After these, a server's memory has all that its log has. */
const caughtUp = /^(Learner received UPTODATE|Reading configuration from)/;

/**
 * Finds the elections that a follower entered between NEWLEADER and UPTODATE. It has logged transactions by
 * then that it has not applied. They come after the zxid of its vote, and are not newer than its epoch. The
 * patterns come from logs of 3.8.7.
 */
export class UnfinishedSyncs {
  readonly all: LoggedTrigger[] = [];
  /** The number of logged transactions that it has not applied; infinite if the release does not say. */
  #unapplied = 0;
  /** True while the election of the last trigger lasts. */
  #isElecting = false;
  /** A vote that lacks `count` logged transactions, until a later line shows its epoch. */
  #vote:
    | {
        readonly id: string;
        readonly zxid: Zxid;
        readonly count: number;
        readonly timeMs: number | undefined;
      }
    | undefined;

  take({ message, timeMs }: LogEntry): void {
    // A server that dies in that election reads its disk again, and votes with all of it.
    if (this.#isElecting && message.startsWith("Reading configuration from")) this.all.pop();
    if (/^(FOLLOWING|LEADING)$|^Reading configuration from/.test(message)) this.#isElecting = false;

    const [, persisted] = /^(\d+) txns have been persisted/.exec(message) ?? [];
    if (message.startsWith("Learner received NEWLEADER")) this.#unapplied = Infinity;
    else if (persisted !== undefined) this.#unapplied = Number(persisted);
    else if (caughtUp.test(message)) this.#unapplied = 0;

    const [, id, zxid] = /^New election\. My id = +(\d+), proposed zxid=(0x[0-9a-f]+)/.exec(message) ?? [];
    if (id !== undefined) {
      this.#vote =
        this.#unapplied > 0 ? { id, zxid: Number(zxid), count: this.#unapplied, timeMs } : undefined;
      this.#unapplied = 0;
    }

    const vote = this.#vote;
    if (vote === undefined) return;
    // A server also sends its vote to itself, and only that line has the epoch.
    const [, sender, epoch] =
      /^Notification: .* n\.sid:(\d+),.* n\.leader:\1,.* n\.peerEpoch:(0x[0-9a-f]{1,5}),/.exec(message) ?? [];
    if (sender !== vote.id) return;
    this.#vote = undefined;
    const applied = epochOf(vote.zxid) === Number(epoch) ? counterOf(vote.zxid) : 0;
    this.#isElecting = true;
    this.all.push({
      kind: "vote-without-logged",
      zxids: { after: vote.zxid, to: makeZxid(Number(epoch), Math.min(applied + vote.count, counterMax)) },
      timeMs: vote.timeMs,
    });
  }
}
