import type { MessageEvent } from "../../model/index.ts";
import type { ZabZxid } from "../../model/zab/index.ts";
import { zxidOf } from "./zxids.ts";

interface Said {
  readonly at: number;
  readonly zxid: ZabZxid;
  /** Its `currentEpoch`. An ACKEPOCH has -1 if the server had accepted the new epoch before. */
  readonly epoch: number;
}

/** What each server says about the end of its own history, by the event's position: in votes for itself, and in ACKEPOCH. */
export class SaidHistories {
  readonly #by: ReadonlyMap<number, readonly Said[]>;

  constructor(events: readonly MessageEvent[], voters: number) {
    const by = new Map<number, Said[]>();
    /** The epoch that each server has written, according to the messages so far. */
    const epochs = new Map<number, number>();
    for (const [at, { action, type, from, to, zxid = "0", details }] of events.entries()) {
      if (action !== "pass") continue;
      const [epoch, counter] = zxidOf(zxid);
      if (type === "NEWLEADER" || (type === "ACK" && counter === 0)) epochs.set(from, epoch);
      // A vote that could not be sent arrives after reconnecting, and may be stale.
      if (type === "NOTIFICATION" && Number(details?.["epoch"]) < (epochs.get(from) ?? 0)) continue;
      // An observer receives the vote of the previous election (`FastLeaderElection.WorkerReceiver`).
      if (type === "NOTIFICATION" && to > voters) continue;
      const votes =
        type === "NOTIFICATION" && details?.["state"] === "LOOKING" && details["leader"] === String(from);
      if (!votes && type !== "ACKEPOCH") continue;
      const said = by.get(from) ?? [];
      if (said.length === 0) by.set(from, said);
      said.push({ at, zxid: zxidOf(zxid), epoch: Number(details?.["epoch"]) });
    }
    this.#by = by;
  }

  /** What a server says next, starting at this event; undefined if it says nothing more. */
  next(server: number, at: number): ZabZxid | undefined {
    return this.#by.get(server)?.find((said) => said.at >= at)?.zxid;
  }

  /** The same for the epoch that it has written. */
  nextEpoch(server: number, at: number): number | undefined {
    return this.#by.get(server)?.find((said) => said.at >= at)?.epoch;
  }
}
