import { counterOf, epochOf, isFirstInEpoch, lastCounter } from "../../../model/index.ts";
import type { ParsedEntry, Said } from "./lines/index.ts";

/** A server names a zxid with each new log file. Few settings let a file have more transactions than this. */
const transactionsInFileMax = 2 ** 24;
/** A leader resigns with its open proposals, and accepts this many by default. */
const openProposalsMax = 1000;

/**
 * Follows how far a server's epoch has come. A leader that has used up its zxids resigns with an exception
 * (ZOOKEEPER-1277). That is an election without a fault, and right only at the end of the counters.
 */
export class Rollovers {
  /** True if the last entry was the server's first vote with the end of a used-up epoch. */
  hasJustEndedEpoch = false;
  readonly #firstCounter: number;
  /** A counter that the current term has reached. */
  #counter: number;
  #lastEndedEpoch = 0;

  constructor(firstCounter: number) {
    this.#firstCounter = firstCounter;
    this.#counter = firstCounter;
  }

  read({ says }: ParsedEntry): void {
    if (says.createsLog) this.#counter = counterOf(says.createsLog.zxid);
    // The old leader's exception can come after its vote, so only the next term starts again.
    if (says.leading) this.#counter = this.#firstCounter;

    const vote = (says.election && says.vote?.zxid) ?? 0;
    this.hasJustEndedEpoch =
      counterOf(vote) >= lastCounter - openProposalsMax && epochOf(vote) > this.#lastEndedEpoch;
    if (this.hasJustEndedEpoch) this.#lastEndedEpoch = epochOf(vote);
  }

  /** True for the exception of a rollover, if the epoch was near its end. */
  isDueRollover({ rollover }: Said): boolean {
    return this.#counter > lastCounter - transactionsInFileMax && rollover !== undefined;
  }

  /** Leaders and followers expect an epoch to begin at 1, whatever the setting says. */
  isAboutFirstCounter({ proposalGap, commitGap }: Said): boolean {
    const zxid = (proposalGap ?? commitGap)?.zxid;
    return this.#firstCounter > 1 && zxid !== undefined && isFirstInEpoch(zxid, this.#firstCounter);
  }
}
