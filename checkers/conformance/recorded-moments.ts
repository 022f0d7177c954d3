import type { MessageEvent } from "../../model/index.ts";
import type { ZabZxid } from "../../model/zab/index.ts";
import type { LearnerConnection } from "./links.ts";
import { same, zxidOf } from "./zxids.ts";

/** What the whole record says about a moment. A moment is a position among the events. */
export class RecordedMoments {
  readonly #events: readonly MessageEvent[];
  readonly #links: ReadonlyMap<string, LearnerConnection>;

  constructor(events: readonly MessageEvent[], links: ReadonlyMap<string, LearnerConnection>) {
    this.#events = events;
    this.#links = links;
  }

  /** Whether a server may name its history by this epoch alone: it has led in it, or its leader's snapshot had that name. */
  hasBegun(s: number, zxid: ZabZxid, before: number): boolean {
    if (zxid[1] !== 0) return false;
    return [...this.#links.values()].some(
      ({ leader, learner, epoch, sync, begin }) =>
        begin < before &&
        ((leader === s && epoch === zxid[0]) ||
          (learner === s && sync.mode !== "DIFF" && same(sync.zxid, zxid))),
    );
  }

  /**
   * True if a learner has accepted this epoch: it reports it to its next leader, or reports a later one to its own learners.
   */
  hasAccepted(j: number, epoch: number, since: number): boolean {
    const next = this.#events.find(
      ({ type, from, action }, at) =>
        at >= since &&
        from === j &&
        ((type === "FOLLOWERINFO" && action === "pass") ||
          (type === "LEADERINFO" && (action === "pass" || action === "hold"))),
    );
    if (next === undefined) return false;
    const [named] = zxidOf(next.zxid ?? "0");
    return next.type === "LEADERINFO" ? named > epoch : named === epoch;
  }

  /** Whether learners will connect to this leader in this epoch. */
  continues(i: number, epoch: number, after: number): boolean {
    return [...this.#links.values()].some(
      (link) => link.leader === i && link.epoch === epoch && link.begin > after,
    );
  }
}
