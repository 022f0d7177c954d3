import { counterOf } from "../../model/index.ts";
import type { LogEntry } from "./log-entries.ts";

/** Its group is the snapshot's zxid, in hex. */
export const receivedSnapshot: RegExp = /^Getting a snapshot from leader 0x([0-9a-f]+)/;

/** Says that a server's tree is not the one that the leader had. Either group is the zxid, in decimal. */
export const digestMismatch: RegExp =
  /\bDigests are not matching\b.*\b(?:Value|Last value):(\d+)|^First digest mismatch on txn: -?\d+,-?\d+,(\d+),/;

/** For this long after a snapshot, a server applies what the leader did while it was sending. */
const fuzzyMs = 5000;
/** How many transactions that can be. */
const fuzzyTransactionsMax = 1000;

/**
 * Follows a server's snapshots, to recognize the false alarms that fuzzy or unfinished ones cause.
 *
 * A snapshot is *fuzzy* because writes continue while it is taken, so it may contain some that are newer than
 * its zxid. A server that applies those again compares their digests with a tree that is already ahead.
 */
export class SnapshotWarnings {
  /** The zxid and the time of the last snapshot that a leader sent. */
  #receivedZxid = -Infinity;
  #receivedMs = -Infinity;
  /** True while the server applies what the leader sends with that snapshot. */
  #isInSnap = false;
  /** The transaction whose digest is in the last snapshot that the server read from its disk. */
  #zxidOfSnapshotDigest: number | undefined;
  /** The name of the snapshot that the server has begun to write, and not finished. */
  #unfinishedSnapshot: string | undefined;

  read({ message, timeMs }: LogEntry): void {
    const [, received] = receivedSnapshot.exec(message) ?? [];
    if (received !== undefined) {
      this.#receivedZxid = Number.parseInt(received, 16);
      this.#receivedMs = timeMs ?? -Infinity;
    }
    if (message.startsWith("Peer state changed: ")) this.#isInSnap = message.endsWith(" - snap");

    const [, digested] = /^The digest in the snapshot .* with zxid as (0x[0-9a-f]+)/.exec(message) ?? [];
    if (digested !== undefined) this.#zxidOfSnapshotDigest = Number(digested);

    const [, begun] = /^Snapshotting: .*\/(snapshot\.\S+)$/.exec(message) ?? [];
    if (begun !== undefined) this.#unfinishedSnapshot = begun;
    if (message.startsWith("Snapshot taken in ")) this.#unfinishedSnapshot = undefined;
  }

  /** Whether an entry is such a false alarm. Call `read` with the same entry first. */
  isHarmless(entry: LogEntry): boolean {
    return this.#isFromFuzzySnapshot(entry) || this.#isAboutUnfinishedSnapshot(entry);
  }

  #isFromFuzzySnapshot({ message, timeMs = Infinity }: LogEntry): boolean {
    const match = digestMismatch.exec(message);
    if (match === null) return false;
    const zxid = Number(match[1] ?? match[2]);

    // A snapshot on disk can contain a part of the transaction that follows its digest. The server then warns
    // about that one zxid when it starts. If its tree really differs, it also warns about the next ones.
    if (zxid === this.#zxidOfSnapshotDigest) return true;
    // A new leader's snapshot has a zxid of the old epoch, and can contain the first transactions of the new
    // one.
    if (this.#isInSnap && counterOf(zxid) <= fuzzyTransactionsMax) return true;
    // A serving leader resends transactions that its snapshot already contains. Their digests describe the
    // earlier tree. The snapshot also contains some that the leader applied while it was sending. A tree that
    // really differs still shows in the digests on the disks.
    const isJustAfter = timeMs - this.#receivedMs <= fuzzyMs;
    return zxid <= this.#receivedZxid + (isJustAfter ? fuzzyTransactionsMax : 0);
  }

  /** A leader looks at its newest snapshot when a learner joins. A compressed one may still be empty. */
  #isAboutUnfinishedSnapshot({ message }: LogEntry): boolean {
    const [, name] = /^Read incorrect number of bytes from (\S+)$/.exec(message) ?? [];
    return name !== undefined && name === this.#unfinishedSnapshot;
  }
}
