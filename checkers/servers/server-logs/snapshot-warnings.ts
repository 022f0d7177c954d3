import { type Zxid, firstInEpochOf, successorOf } from "../../../model/index.ts";
import type { ParsedEntry } from "./lines/index.ts";

/** For this long after a snapshot, a server applies what the leader did while it was sending. */
const fuzzyMs = 5000;
/** How many transactions that can be. */
const fuzzyTransactionsMax = 1000;

/**
 * Follows a server's snapshots, to recognize the false alarms that fuzzy or unfinished ones cause.
 *
 * A server that applies a fuzzy range again compares its digests with a tree that is already ahead.
 */
export class SnapshotWarnings {
  #received: { readonly zxid: Zxid; readonly timeMs: number | undefined } | undefined;
  /** True while the server applies what the leader sends with that snapshot. */
  #isInSnap = false;
  /** The transaction whose digest is in the last snapshot that the server read from its disk. */
  #zxidOfSnapshotDigest: number | undefined;
  /** The name of the snapshot that the server has begun to write, and not finished. */
  #unfinishedSnapshot: string | undefined;
  readonly #firstCounter: number;

  constructor(firstCounter: number) {
    this.#firstCounter = firstCounter;
  }

  read({ says, timeMs }: ParsedEntry): void {
    if (says.snap?.zxid !== undefined) this.#received = { zxid: says.snap.zxid, timeMs };
    if (says.peerState) this.#isInSnap = says.peerState.mode === "snap";
    this.#zxidOfSnapshotDigest = says.snapshotDigest?.zxid ?? this.#zxidOfSnapshotDigest;
    this.#unfinishedSnapshot = says.writesSnapshot?.file ?? this.#unfinishedSnapshot;
    if (says.snapshotTaken) this.#unfinishedSnapshot = undefined;
  }

  /** Whether an entry is such a false alarm. Call `read` with the same entry first. */
  isHarmless(entry: ParsedEntry): boolean {
    return this.#isFromFuzzySnapshot(entry) || this.#isAboutUnfinishedSnapshot(entry);
  }

  #isFromFuzzySnapshot({ says, timeMs }: ParsedEntry): boolean {
    const zxid = says.digestMismatch?.zxid;
    if (zxid === undefined) return false;

    // A snapshot on disk can contain a part of the transaction that follows its digest. The server then warns
    // about that one zxid when it starts. If its tree really differs, it also warns about the next ones.
    if (zxid === this.#zxidOfSnapshotDigest) return true;
    // A new leader's snapshot has a zxid of the old epoch, and can contain the first transactions of the new
    // one.
    if (this.#isInSnap && zxid - firstInEpochOf(zxid, this.#firstCounter) < fuzzyTransactionsMax) return true;
    return this.#mayBeInReceivedSnapshot(zxid, timeMs);
  }

  /**
   * A serving leader resends transactions that its snapshot already contains. Their digests describe an
   * earlier tree than the learner has. The snapshot also contains some transactions after its own zxid, which
   * the leader applied while it was sending. A tree that really differs still shows in the digests on the
   * disks.
   */
  #mayBeInReceivedSnapshot(zxid: Zxid, timeMs: number | undefined): boolean {
    const received = this.#received;
    if (received === undefined) return false;
    if (zxid <= received.zxid) return true;
    if (timeMs === undefined || received.timeMs === undefined) return false;
    const next = successorOf(received.zxid, received.zxid, this.#firstCounter);
    return timeMs - received.timeMs <= fuzzyMs && zxid < next + fuzzyTransactionsMax;
  }

  /** A leader looks at its newest snapshot when a learner joins. A compressed one may still be empty. */
  #isAboutUnfinishedSnapshot({ says: { shortSnapshot } }: ParsedEntry): boolean {
    return shortSnapshot !== undefined && shortSnapshot.file === this.#unfinishedSnapshot;
  }
}
