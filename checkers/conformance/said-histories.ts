import type { MessageEvent } from "../../model/index.ts";
import type { ZabZxid } from "../../model/zab/index.ts";
import { zxidOf } from "./zxids.ts";

/** What each server says about the end of its own history, by the event's position: in votes for itself, and in ACKEPOCH. */
export class SaidHistories {
  readonly #by: ReadonlyMap<number, readonly { readonly at: number; readonly zxid: ZabZxid }[]>;

  constructor(events: readonly MessageEvent[], voters: number) {
    const by = new Map<number, { at: number; zxid: ZabZxid }[]>();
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
      said.push({ at, zxid: zxidOf(zxid) });
    }
    this.#by = by;
  }

  /** What a server says next, starting at this event; undefined if it says nothing more. */
  next(server: number, at: number): ZabZxid | undefined {
    return this.#by.get(server)?.find((said) => said.at >= at)?.zxid;
  }
}
