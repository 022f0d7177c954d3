import type { MessageEvent } from "../../model/index.ts";
import { DeviationError } from "./deviation.ts";
import type { LearnerConnection } from "./links.ts";
import { parseZxid } from "./zxids.ts";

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

  /**
   * Takes a LEADERINFO. Throws DeviationError if it tells an observer a new epoch before a quorum of voters
   * has connected.
   */
  checkLeaderInfo({ from: leader, to, link, zxid = "0" }: MessageEvent, at: number): void {
    const [epoch] = parseZxid(zxid);
    const before = this.#newest.get(leader) ?? { epoch: -1, at: -1 };
    if (epoch <= before.epoch) return;
    this.#newest.set(leader, { epoch, at });
    const goesToVoter = this.#links.has(link);
    if (goesToVoter) return;
    // A follower counts even if it has left before the response.
    const isForThisEpoch = (connection: LearnerConnection): boolean =>
      connection.epoch === undefined ? connection.begin > before.at : connection.epoch === epoch;
    const connected = [...this.#links.values()].filter(
      (connection) => connection.leader === leader && connection.begin < at && isForThisEpoch(connection),
    );
    const votersWithLeader = new Set(connected.map(({ learner }) => learner)).size + 1;
    if (votersWithLeader < this.#quorum)
      throw new DeviationError(leader, { kind: "observer-in-quorum", details: { epoch, observer: to } });
  }
}
