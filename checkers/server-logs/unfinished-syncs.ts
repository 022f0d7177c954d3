import { type Zxid, formatZxid, makeZxid } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { SuspectRange } from "./suspect-ranges.ts";

/** After these, a server's memory has all that its log has. */
const caughtUp = /^(Learner received UPTODATE|0 txns have been persisted|Reading configuration from)/;

/**
 * Finds the elections that a follower entered between NEWLEADER and UPTODATE. It has logged transactions by then that it has not
 * applied. They come after the zxid of its vote, and are not newer than its epoch. It reads the votes of 3.6 and later.
 */
export class UnfinishedSyncs {
  readonly all: SuspectRange[] = [];
  #isUnfinished = false;
  #vote: { readonly id: string; readonly zxid: Zxid; readonly timeMs: number | undefined } | undefined;

  take({ message, timeMs }: LogEntry): void {
    if (message.startsWith("Learner received NEWLEADER")) this.#isUnfinished = true;
    else if (caughtUp.test(message)) this.#isUnfinished = false;
    const [, id, zxid] = /^New election\. My id = +(\d+), proposed zxid=(0x[0-9a-f]+)/.exec(message) ?? [];
    if (id !== undefined) {
      this.#vote = this.#isUnfinished ? { id, zxid: Number(zxid), timeMs } : undefined;
      this.#isUnfinished = false;
    }
    const vote = this.#vote;
    if (vote === undefined) return;
    // A server also sends its vote to itself, and only that line has the epoch.
    const [, sender, epoch] =
      /^Notification: .* n\.sid:(\d+),.* n\.leader:\1,.* n\.peerEpoch:(0x[0-9a-f]{1,5}),/.exec(message) ?? [];
    if (sender !== vote.id) return;
    this.#vote = undefined;
    this.all.push({
      symptom: "votes without what it logged in a synchronization",
      what: `lost its leader between NEWLEADER and UPTODATE, and voted without what it had logged after ${formatZxid(vote.zxid)}.`,
      after: vote.zxid,
      to: makeZxid(Number(epoch), 0xffff_ffff),
      timeMs: vote.timeMs,
    });
  }
}
