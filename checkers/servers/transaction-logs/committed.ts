import {
  type Transaction,
  type ZnodeTree,
  digestVersion,
  initialTree,
} from "../../../model/sequential/znodes/index.ts";
import type { LoggedTransaction, ServerDisk } from "../../../model/server-disk.ts";
import { type Zxid, counterOf, epochOf, firstInEpochOf } from "../../../model/zxid.ts";
import { searchFirst, searchIndex } from "../../../model/ascending.ts";
import { minBy } from "../../support/collections.ts";
import { initialZxid, newestOf } from "../../support/zxids.ts";
import { type ServerLog, indexServerLog, purgedUpTo } from "./server-log.ts";

/** The transactions that an ensemble has committed, in order and without gaps. */
export interface CommittedLog {
  /** The last ones may have been proposed only. */
  readonly transactions: readonly Transaction[];
  /** The earliest tree that is known exactly: before the first transaction, or after one of them. */
  readonly tree: ZnodeTree | undefined;
}

interface LogPiece {
  readonly from: Zxid;
  readonly to: Zxid;
}

/** Which transactions a server has, in ascending order. */
interface LogOutline<Of extends LogPiece> extends Pick<ServerLog, "snapshots" | "purgedTo"> {
  readonly pieces: readonly Of[];
}

/**
 * Merges disks that agree into one log, as far back as it has no gap. No single disk has it all: a server
 * that got a snapshot lacks transactions, and keeps some that were never committed. So this goes back from
 * the newest transaction. `after` is the zxid before the first piece: `initialZxid` if the log is complete,
 * and undefined if it is unknown.
 */
function unbrokenPieces<Of extends LogPiece>(
  servers: readonly LogOutline<Of>[],
  firstCounter: number | undefined,
): { readonly pieces: readonly Of[]; readonly after: Zxid | undefined } {
  const pieces: Of[] = [];
  let zxid: Zxid | undefined = newestOf(servers.map((server) => server.pieces.at(-1)?.to ?? initialZxid));
  while (zxid !== undefined && zxid !== initialZxid) {
    const to: Zxid = zxid;
    const piece = servers.map((server) => pieceWith(server, to)).find((each) => each !== undefined);
    if (piece === undefined) break;
    pieces.push(piece.to === to ? piece : { ...piece, to });
    const hasPredecessor = piece.from > firstInEpochOf(piece.from, firstCounter);
    zxid = hasPredecessor ? piece.from - 1 : endOfPreviousEpoch(piece.from, servers);
  }
  return { pieces: pieces.reverse(), after: zxid };
}

function pieceWith<Of extends LogPiece>({ pieces }: LogOutline<Of>, zxid: Zxid): Of | undefined {
  const piece = searchFirst(pieces, ({ to }) => to >= zxid);
  return piece !== undefined && piece.from <= zxid ? piece : undefined;
}

/** The `unbrokenPieces` of the decoded logs. */
export function unbrokenLog(disks: readonly ServerDisk[]): {
  readonly records: readonly LoggedTransaction[];
  readonly after: Zxid | undefined;
} {
  const { pieces, after } = unbrokenPieces(
    disks.map(indexServerLog).map(({ inOrder, snapshots, purgedTo }) => ({
      pieces: inOrder.map(({ zxid, record }) => ({ from: zxid, to: zxid, record })),
      snapshots,
      purgedTo,
    })),
    disks[0]?.firstCounter,
  );
  return { records: pieces.map(({ record }) => record), after };
}

/** The `unbrokenLog`, with a tree that it continues. */
export function committedLog(disks: readonly ServerDisk[]): CommittedLog {
  const { records, after } = unbrokenLog(disks);
  const transactions = records.map(({ transaction }) => transaction);
  const tree = startingTree(disks, after, (zxid) => transactions.some(({ header }) => header.zxid === zxid));
  if (tree === undefined || after === initialZxid) return { transactions, tree };
  const later = records.filter(({ transaction }) => transaction.header.zxid > tree.lastProcessedZxid);
  return { transactions, tree: later.some((record) => becomesExact(tree, record)) ? tree : undefined };
}

/** The initial tree for a complete log. Otherwise that of the oldest snapshot which the log continues. */
function startingTree(
  disks: readonly ServerDisk[],
  after: Zxid | undefined,
  isLogged: (zxid: Zxid) => boolean,
): ZnodeTree | undefined {
  if (after === initialZxid) return treeBeforeLog(disks);
  const fitting = disks
    .flatMap(({ snapshots }) => snapshots)
    .filter(({ readTree, zxid }) => readTree !== undefined && (zxid === after || isLogged(zxid)));
  return minBy(fitting, ({ zxid }) => zxid)?.readTree?.();
}

/** Without a history, the first snapshot may show initial znodes. That of a wiped server lacks them. */
function treeBeforeLog(disks: readonly ServerDisk[]): ZnodeTree {
  const stated = disks[0]?.initialZnodes;
  const tree = initialTree(stated);
  const prepared = disks
    .flatMap(({ snapshots }) => snapshots)
    .find(({ zxid, newestZxid, nodes }) => Math.max(zxid, newestZxid) === initialZxid && nodes > tree.size);
  return stated === undefined ? (prepared?.readTree?.() ?? tree) : tree;
}

/**
 * Applies a record to the tree of a snapshot, which is fuzzy: it may have effects of later transactions.
 * Returns true if the record's digest shows that the tree is exact from now on.
 */
function becomesExact(tree: ZnodeTree, { transaction, digest }: LoggedTransaction): boolean {
  tree.applyWithoutResponse(transaction.header, transaction.body);
  if (digest?.version !== digestVersion || Number(digest.value) !== tree.digest) return false;
  // The digest does not cover ACLs, and the snapshot may be that of a server which has lost one.
  return [...tree.entries()].every(([, { acl }]) => acl.length > 0);
}

/**
 * The transaction before the first one of an epoch; undefined if no disk shows it.
 * After an epoch without transactions, only its snapshot may be known, such as 1:0.
 *
 * Within an epoch, zxids are consecutive. But 2:1 does not say where epoch 1 ended, so the servers that
 * logged 2:1 are the witnesses:
 *
 *     s1:  1:4  1:5                          2:1
 *     s2:  1:4  1:5  1:6                            (no witness; 1:6 was never committed)
 *     s3:  1:4            snapshot of 1:5    2:1
 *
 * s1 is the best one, because its log continues directly. The log of s3 has a gap, which its snapshot fills.
 */
function endOfPreviousEpoch(first: Zxid, servers: readonly LogOutline<LogPiece>[]): Zxid | undefined {
  if (epochOf(first) <= 1) return initialZxid;

  // A server is no witness if a purge may have deleted what it had before that transaction.
  const witnesses = servers
    .filter((server) => pieceWith(server, first) !== undefined && server.purgedTo < first)
    .map((server) => {
      const lastLogged =
        server.pieces[searchIndex(server.pieces, ({ to }) => to >= first) - 1]?.to ?? initialZxid;
      const snapshotBetween = server.snapshots.findLast(
        ({ zxid }) => lastLogged < zxid && zxid < first,
      )?.zxid;
      return { lastLogged, snapshotBetween };
    });
  const direct = witnesses.find(({ snapshotBetween }) => snapshotBetween === undefined);
  if (direct !== undefined) return direct.lastLogged;

  // Every witness has a snapshot after its last record, so that snapshot says where the epoch ended. One with
  // the counter 0 is the last choice: it names no transaction, so the search would stop there.
  const snapshotZxids = witnesses.flatMap(({ snapshotBetween }) => snapshotBetween ?? []);
  return snapshotZxids.find((zxid) => counterOf(zxid) > 0) ?? snapshotZxids[0];
}

/** Records of one file. `before` counts the transactions of the log that precede them. */
interface FilePiece extends LogPiece {
  readonly path: string;
  before: number;
}

/**
 * A `committedLog` that stays in its files. It holds only the transactions that were read last, and the tree
 * before them.
 */
export class LogStream {
  /** How many transactions have been read. */
  position = 0;
  readonly #pieces: readonly FilePiece[];
  readonly #records: Generator<LoggedTransaction, undefined>;
  readonly #tree: ZnodeTree | undefined;
  #isExact: boolean;
  readonly #held: LoggedTransaction["transaction"][] = [];

  /** All logs of the `disks` must be skimmed. `readLog` decodes a file's records one by one. */
  constructor(disks: readonly ServerDisk[], readLog: (path: string) => Iterable<LoggedTransaction>) {
    const outlines = disks.map(({ skimmed = [], snapshots: all }) => {
      const snapshots = all.filter(({ invalid }) => invalid === undefined);
      const pieces = skimmed.flatMap(({ path, runs }) =>
        runs.map(({ from, to }) => ({ from, to, path, before: 0 })),
      );
      return {
        pieces: pieces.sort((a, b) => a.to - b.to),
        snapshots,
        purgedTo: purgedUpTo(skimmed, snapshots),
      };
    });
    const { pieces, after } = unbrokenPieces(outlines, disks[0]?.firstCounter);
    let count = 0;
    for (const piece of pieces) {
      piece.before = count;
      count += piece.to - piece.from + 1;
    }
    this.#pieces = pieces;
    this.#records = recordsOf(pieces, readLog);
    this.#tree = startingTree(disks, after, (zxid) => this.positionOf(zxid) !== undefined);
    this.#isExact = after === initialZxid;
  }

  get isEmpty(): boolean {
    return this.#pieces.length === 0;
  }

  /** What it holds. That changes with the next call of `readUpTo` or `keep`. */
  get current(): CommittedLog {
    return { transactions: this.#held, tree: this.#isExact ? this.#tree : undefined };
  }

  /** The number of transactions up to this one; undefined if the log lacks it. */
  positionOf(zxid: Zxid): number | undefined {
    const piece = searchFirst(this.#pieces, ({ to }) => to >= zxid);
    return piece === undefined || zxid < piece.from ? undefined : piece.before + zxid - piece.from + 1;
  }

  /** It holds at most twice `count` transactions afterwards, and drops none of the last `count`. */
  readUpTo(position: number, count: number): void {
    for (; this.position < position; this.position++) {
      const { value: record } = this.#records.next();
      if (record === undefined) return;
      const tree = this.#tree;
      if (!this.#isExact && tree !== undefined && record.transaction.header.zxid > tree.lastProcessedZxid)
        this.#isExact = becomesExact(tree, record);
      if (this.#held.push(record.transaction) >= 2 * count) this.keep(count);
    }
  }

  /** Applies all but the last `count` transactions to the tree, and drops them. */
  keep(count: number): void {
    const { tree } = this.current;
    for (const { header, body } of this.#held.splice(0, this.#held.length - count))
      if (tree !== undefined && header.zxid > tree.lastProcessedZxid) tree.applyWithoutResponse(header, body);
  }

  close(): void {
    this.#records.return(undefined);
  }
}

/** Ends early if a file no longer has a record that it had when it was skimmed. */
function* recordsOf(
  pieces: readonly FilePiece[],
  readLog: (path: string) => Iterable<LoggedTransaction>,
): Generator<LoggedTransaction, undefined> {
  let at = 0;
  let wanted = pieces[0]?.from;
  while (wanted !== undefined) {
    const first: Zxid = wanted;
    const { path } = pieces[at]!;
    for (const record of readLog(path)) {
      const { zxid } = record.transaction.header;
      if (zxid !== wanted) continue;
      yield record;
      wanted = zxid < pieces[at]!.to ? zxid + 1 : pieces[++at]?.from;
      if (pieces[at]?.path !== path) break;
    }
    if (wanted === first) return;
  }
}
