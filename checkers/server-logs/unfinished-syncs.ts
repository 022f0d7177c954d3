import { type Zxid, counterOf, epochOf, makeZxid } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";
import type { LoggedTrigger } from "./triggers.ts";

const counterMax = 0xffff_ffff;

/** After these, a server's memory has all that its log has. */
const caughtUp = /^(Learner received UPTODATE|Reading configuration from)/;

/** A vote whose zxid lacks transactions that its server has logged. */
interface IncompleteVote {
  /** The server's myid. */
  readonly id: string;
  readonly zxid: Zxid;
  readonly unappliedMax: number;
  readonly timeMs: number | undefined;
}

/**
 * Finds the elections that a follower entered between NEWLEADER and UPTODATE. It has logged transactions by
 * then that it has not applied. They come after the zxid of its vote, and are not newer than its epoch. The
 * patterns come from logs of 3.8.7.
 */
export class UnfinishedSyncs {
  readonly triggers: LoggedTrigger[] = [];
  /** How many logged transactions it has not applied. It is `counterMax` until a line has the number. */
  #unappliedMax = 0;
  /** True while the election of the last trigger lasts. */
  #isElecting = false;
  /** It waits here until a later line shows its epoch. */
  #vote: IncompleteVote | undefined;

  read({ message, timeMs }: LogEntry): void {
    this.#takeEndOfElection(message);
    this.#takeSyncProgress(message);
    this.#takeVote(message, timeMs);
    if (this.#vote !== undefined) this.#takeNotification(message, this.#vote);
  }

  #takeEndOfElection(message: string): void {
    // A server that dies in that election reads its disk again, and votes with all of it. So the trigger is
    // withdrawn.
    const hasRestarted = message.startsWith("Reading configuration from");
    if (hasRestarted && this.#isElecting) this.triggers.pop();
    if (hasRestarted || /^(FOLLOWING|LEADING)$/.test(message)) this.#isElecting = false;
  }

  #takeSyncProgress(message: string): void {
    const [, persisted] = /^(\d+) txns have been persisted/.exec(message) ?? [];
    if (message.startsWith("Learner received NEWLEADER")) this.#unappliedMax = counterMax;
    else if (persisted !== undefined) this.#unappliedMax = Number(persisted);
    else if (caughtUp.test(message)) this.#unappliedMax = 0;
  }

  #takeVote(message: string, timeMs: number | undefined): void {
    const [, id, zxid] = /^New election\. My id = +(\d+), proposed zxid=(0x[0-9a-f]+)/.exec(message) ?? [];
    if (id === undefined) return;
    const unappliedMax = this.#unappliedMax;
    this.#vote = unappliedMax > 0 ? { id, zxid: Number(zxid), unappliedMax, timeMs } : undefined;
    this.#unappliedMax = 0;
  }

  /** A server also sends its vote to itself, and only that notification has the epoch. */
  #takeNotification(message: string, vote: IncompleteVote): void {
    const [, sender, hexEpoch] =
      /^Notification: .* n\.sid:(\d+),.* n\.leader:\1,.* n\.peerEpoch:(0x[0-9a-f]{1,5}),/.exec(message) ?? [];
    if (sender !== vote.id) return;
    this.#vote = undefined;
    this.#isElecting = true;

    const epoch = Number(hexEpoch);
    const appliedInEpoch = epochOf(vote.zxid) === epoch ? counterOf(vote.zxid) : 0;
    const lastLogged = makeZxid(epoch, Math.min(appliedInEpoch + vote.unappliedMax, counterMax));
    this.triggers.push({
      kind: "vote-without-logged",
      zxids: { after: vote.zxid, to: lastLogged },
      timeMs: vote.timeMs,
    });
  }
}
