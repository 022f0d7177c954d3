import type { InitialZnode } from "./sequential/znodes/initial-znodes.ts";
import type { Acl } from "./sequential/znodes/operations.ts";
import type { Transaction } from "./sequential/znodes/transactions.ts";
import type { ZnodeTree } from "./sequential/znodes/tree.ts";
import type { ServerConfig } from "./server-config.ts";
import type { Zxid } from "./zxid.ts";

/**
 * The decoded contents of a server's disk: the format shared by the reader of ZooKeeper's files and the
 * checker that compares servers.
 */
export interface ServerDisk {
  /** "s1", or whatever its directory is called. */
  readonly name: string;
  /**
   * Its folder's path without generic words (`placeOfServer`). "zk1/data/version-2" and "zk1/datalog" have
   * the same place, which shows that they belong to one server.
   */
  readonly place?: string;
  /**
   * The older logs of a disk that has too many transactions to keep in memory. `logs` then has only the newer
   * ones. One file can have its beginning here, and its end there. Absent if all logs were decoded.
   */
  readonly skimmed?: readonly SkimmedLog[];
  /** From currentEpoch.tmp, which a server left when it ended while it wrote its epoch. */
  readonly unfinishedEpoch?: EpochFile;
  /** The server's number in the configuration, from its file `myid`; absent where there is no such file. */
  readonly id?: number;
  /** Absent if no file with settings was given. */
  readonly config?: ServerConfig;
  /** The counter of each leader's first transaction, if a setting changes it from 1. */
  readonly firstCounter?: number;
  /** What the ensemble had before its first transaction, if a history says so. */
  readonly initialZnodes?: readonly InitialZnode[];
  /** Sorted by the zxids in their names, which is how the server reads them. */
  readonly logs: readonly LogFile[];
  /** Logs with the zxid of another in their names, such as log.8.bak beside log.8. A start can read both. */
  readonly copiedLogs?: readonly SkimmedLog[];
  /** In the order of their zxids. */
  readonly snapshots: readonly SnapshotFile[];
  /** Absent where there is no such file. */
  readonly currentEpoch?: EpochFile;
  readonly acceptedEpoch?: EpochFile;
  /** Files with a ZooKeeper file name but other content. They are skipped and deserve a warning. */
  readonly malformedFiles?: readonly MalformedFile[];
}

export interface MalformedFile {
  readonly path: string;
  /** The expected content, and the content found. */
  readonly reason: string;
  /** True if zabcheck could not open it, so that its content may be right. */
  readonly isUnread?: true;
}

export interface LogFile {
  /** The file's path, for people. */
  readonly path: string;
  /** The zxid in its name: the first that was to be written into it. */
  readonly firstZxid: Zxid;
  readonly records: readonly LoggedTransaction[];
  readonly end: LogEnd;
  /** The records that are longer than `recordBytesUsualMax`. */
  readonly oversized?: readonly OversizedRecord[];
}

export interface OversizedRecord {
  readonly offset: number;
  readonly bytes: number;
  /** True for a closeSession. Unlike other transactions, it is not limited by the size of a request. */
  readonly isSessionEnd: boolean;
}

/**
 * Twice the default of jute.maxbuffer. A server refuses to read a longer record
 * (BinaryInputArchive.checkLength).
 */
export const recordBytesUsualMax: number = 2 * 0xfffff;

/** A log whose checksums were verified, and of whose records only the headers were read. */
export interface SkimmedLog extends Omit<LogFile, "records"> {
  /** In the order of the file. */
  readonly runs: readonly ZxidRun[];
}

/**
 * Records with consecutive zxids. Every multiple of `runLengthMax` begins a new run, so that the sums of
 * different servers can be compared block by block.
 */
export interface ZxidRun {
  readonly from: Zxid;
  readonly to: Zxid;
  /** The sum of the checksums of their headers. */
  readonly sum: number;
}

export const runLengthMax = 4096;

/** One record of a transaction log. */
export interface LoggedTransaction {
  readonly transaction: Transaction;
  /** Where the record begins in its file, in bytes. */
  readonly offset: number;
  /** Equal only for records with the same header and transaction. Excludes the digest that follows them. */
  readonly content: string;
  /** The leader's digest of the tree after this transaction (3.6 and later). */
  readonly digest?: TreeDigest;
  /** True if the data is not UTF-8 text; the transaction then shows it as "base64,...". */
  readonly binary?: true;
}

export interface TreeDigest {
  readonly version: number;
  /** In hex. */
  readonly value: string;
}

/** How a log ends for the server that reads it. The server never sees anything after the end. */
export type LogEnd =
  /** At the end of the file, or at its preallocated zeros. */
  | { readonly kind: "clean"; readonly offset: number; readonly salvaged?: SalvagedRecords }
  /** In a record that was only partly written. */
  | {
      readonly kind: "torn";
      /** True if the file has no byte at all. */
      readonly isEmpty?: boolean;
      /** The length that the record claims, if that much of it is there. */
      readonly length?: number;
      readonly offset: number;
      readonly reason: string;
      readonly salvaged?: SalvagedRecords;
    }
  /** At a record whose checksum or content is wrong; a server refuses to start from such a log. */
  | {
      readonly kind: "damaged";
      /** True if the record is right except for one zero, at the end of a preallocated block. */
      readonly isPadded?: true;
      readonly offset: number;
      readonly reason: string;
      readonly salvaged?: SalvagedRecords;
    }
  /** The file could not be opened or read to its end, so the rest of its content is unknown. */
  | {
      readonly kind: "unread";
      readonly offset: number;
      readonly reason: string;
      readonly salvaged?: undefined;
    };

/** Complete records found after the end of a log. */
export interface SalvagedRecords {
  readonly records: readonly LoggedTransaction[];
  /** True if the search for them stopped before the end of the file. */
  readonly isIncomplete: boolean;
}

export interface SnapshotFile {
  readonly path: string;
  /**
   * The zxid in its name. It contains every transaction up to that zxid, and maybe later ones (snapshots are
   * fuzzy).
   */
  readonly zxid: Zxid;
  /** Why a server would not load it; undefined for a valid one. */
  readonly invalid: string | undefined;
  /**
   * True if a server does not even try it, because its end or its beginning is wrong
   * (SnapStream.isValidSnapshot).
   */
  readonly isSkipped?: boolean;
  /** Why a server that expects these parts after the znodes would not load it. Absent if those are invalid. */
  readonly endProblems?: EndProblems;
  /** The size of its longest data of a znode. */
  readonly dataBytesMax?: number;
  /** Why its validity is unknown: it could not be opened or read. */
  readonly unread?: string;
  readonly sessions: number;
  readonly nodes: number;
  /** The newest transaction that left a trace on a node (czxid, mzxid, pzxid). */
  readonly newestZxid: Zxid;
  /**
   * The digest of the nodes in the file (see nodeDigest), for every release; absent where the file is not
   * valid.
   */
  readonly treeDigest?: number;
  /** The content of /zookeeper/config, which names the ensemble's members (3.5 and later). */
  readonly configuration?: string;
  /** The digest of the tree in the server's memory when it finished the file (3.6 and later). */
  readonly digest?: TreeDigest & { readonly zxid: Zxid };
  /** Reads the tree from the file on every call; absent if the file is not valid. */
  readonly readTree?: () => ZnodeTree;
  /** Like `readTree`, for the snapshot's ACLs. */
  readonly readAcls?: () => SnapshotAcls;
  /** Reads the znodes depth first, without keeping them. It is there however large a valid file is. */
  readonly readSizes?: () => Iterable<ZnodeSize>;
}

/** What a znode adds to the size of a tree. */
export interface ZnodeSize {
  readonly path: string;
  readonly dataBytes: number;
  readonly ephemeralOwner: string;
}

/** The optional parts at the end of a snapshot. A server writes and expects them by its release and settings. */
export type SnapshotEnd = "digest" | "last zxid" | "digest and last zxid";

/** After a fatal problem, a server tries no older snapshot. */
export type EndProblems = {
  readonly [end in SnapshotEnd]?: { readonly reason: string; readonly isFatal: boolean };
};

/**
 * A snapshot begins with a table of ACLs, so a znode that changes later can have an id that the table lacks.
 */
export interface SnapshotAcls {
  readonly table: ReadonlyMap<number, readonly Acl[]>;
  readonly idByPath: ReadonlyMap<string, number>;
}

/** A snapshot, and what a server's own classes are to replay over it. */
export interface PlannedRestore {
  readonly server: string;
  readonly snapshot: SnapshotFile;
  readonly transactions: readonly Transaction[];
  /** The zxid of the tree after these transactions. */
  readonly to: Zxid;
  /** Where the records of these transactions are, in bytes. */
  readonly logs: readonly { readonly path: string; readonly start: number; readonly end: number }[];
}

/** A copy of a server's data, and what the build has loaded from it. */
export interface LoadedState {
  readonly server: string;
  /** The last zxid with which its classes start, or their exception. Absent if they gave no result. */
  readonly loaded?: Zxid | string | undefined;
  /** The size of the tree with which they start. */
  readonly tree?: { readonly znodes: number; readonly bytes: number } | undefined;
}

/** A server's data with files that were damaged on purpose, or that come from two moments. */
export interface DiskState extends LoadedState {
  /** What was done: "the newest snapshot empty, after a purge". No other state of its run has this name. */
  readonly name: string;
  /** The last transaction in the logs that were not damaged, or 0. */
  readonly logged: Zxid;
  /** The name of the same state without its purge. */
  readonly unpurged?: string | undefined;
  /** The name of the state that lacks the snapshots which are broken in this one. */
  readonly withoutBroken?: string | undefined;
}

/** A server's data as a kill at a failpoint would have left it. */
export interface CrashState extends LoadedState {
  /** On the server's clock. */
  readonly timeMs: number;
  /** "FileTxnLog.commit before FileChannel.force". */
  readonly place: string;
  /** The last transaction that the server had acknowledged, or 0. */
  readonly acknowledged: Zxid;
}

/** What a server's own classes have made of a `PlannedRestore`. */
export type RestoreResult =
  /** The tree has the znodes that can be reached from the root, and the sessions. */
  | { readonly tree: ZnodeTree }
  /** The classes threw this exception. `applied` is the last zxid before that. */
  | { readonly exception: string; readonly applied: Zxid };

export interface EpochFile {
  readonly path: string;
  readonly epoch: number;
}

/** A server replays its logs, in order, from the last one that starts at or before its snapshot, or else all. */
export function logsAfter<Log extends { readonly firstZxid: Zxid }>(
  logs: readonly Log[],
  snapshotZxid: Zxid,
): readonly Log[] {
  const first = logs.findLastIndex(({ firstZxid }) => firstZxid <= snapshotZxid);
  return first === -1 ? logs : logs.slice(first);
}
