import type { MessageEvent } from "../../model/index.ts";
import { Impossible } from "./deviation.ts";
import type { LearnerConnection } from "./links.ts";
import { zxidOf } from "./zxids.ts";

/** The model has no observers. This checks that a leader does not count one when it chooses its epoch. */
export class Discoveries {
  readonly #links: ReadonlyMap<string, LearnerConnection>;
  readonly #quorum: number;
  /** By leader: its newest epoch, and the position at which it first sent it. */
  readonly #newest = new Map<number, { readonly epoch: number; readonly at: number }>();

  constructor(links: ReadonlyMap<string, LearnerConnection>, quorum: number) {
    this.#links = links;
    this.#quorum = quorum;
  }

  /** Takes a LEADERINFO. Throws Impossible if it tells an observer a new epoch before a quorum of voters has connected. */
  told({ from: leader, to, link, zxid = "0" }: MessageEvent, at: number): void {
    const [epoch] = zxidOf(zxid);
    const before = this.#newest.get(leader) ?? { epoch: -1, at: -1 };
    if (epoch <= before.epoch) return;
    this.#newest.set(leader, { epoch, at });
    if (this.#links.has(link)) return;
    // A follower counts even if it has left before the response.
    const heard = [...this.#links.values()].filter(
      (each) =>
        each.leader === leader &&
        each.begin < at &&
        (each.epoch === undefined ? each.begin > before.at : each.epoch === epoch),
    );
    if (new Set(heard.map(({ learner }) => learner)).size + 1 < this.#quorum)
      throw new Impossible(leader, { kind: "observer-in-quorum", details: { epoch, observer: to } });
  }
}
