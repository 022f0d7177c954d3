import { type Zxid, firstInEpochOf, successorOf } from "../../../model/index.ts";
import { type LogEntry, hexIn } from "./log-entries.ts";

/**
 * Causes of logged errors that are not defects of the server. Connections break whenever a server starts,
 * stops or is slow, and a server that stops interrupts its threads; the other causes come from outside.
 */
export const causes = [
  "connections",
  "elections",
  "rollovers",
  "shutdown",
  "purges",
  "fuzzy snapshots",
  "disk",
  "damaged files",
  "corrupt files",
  "reconfiguration",
] as const;
export type Cause = (typeof causes)[number];

/** These need no fault to explain them. */
export const routineCauses: ReadonlySet<Cause> = new Set([
  "connections",
  "elections",
  "rollovers",
  "shutdown",
  "purges",
  "fuzzy snapshots",
]);

interface Ordinary {
  readonly cause: Cause;
  /**
   * Tested on messages, and on exceptions as `textOfException` writes them. The first that matches counts.
   */
  readonly pattern: RegExp;
}

/**
 * Collected from runs of 3.4.14, 3.6.4, 3.8.4, 3.8.6, 3.9.3 and 3.9.5, without faults and with each kind of
 * fault. What begins with a package is an exception.
 */
const table: readonly Ordinary[] = [
  {
    cause: "disk",
    pattern: /\b(No space left on device|Input\/output error|Read-only file system|Disk quota exceeded)\b/,
  },
  // With autopurge, a starting server deletes old snapshots while it looks for the newest ones.
  {
    cause: "purges",
    pattern:
      /^java\.[\w.]+\.(FileNotFound|NoSuchFile)Exception: \S+\/snapshot\.[0-9a-f]+\b.* at .*\bSnapStream\.isValid/,
  },
  // Java's `mkdirs` does not say why it failed.
  { cause: "disk", pattern: /\bUnable to create (data|snap) directory\b/ },
  // A synced snapshot has failed in its temporary file. The server then tries to delete the final one.
  { cause: "disk", pattern: /^Could not delete empty snapshot file: / },
  // The end of a process can leave a file incomplete, but cannot change its bytes.
  { cause: "corrupt files", pattern: /\bCRC (check failed|corruption)\b|\b[Ii]nvalid magic number\b/ },
  {
    cause: "damaged files",
    pattern:
      /^java\.io\.(EOFException|IOException|FileNotFoundException).* at (FileTxnLog|FileSnap|SnapStream|FileHeader|TxnHeader|FileTxnSnapLog|Util)\b/,
  },
  {
    cause: "damaged files",
    pattern: /^Last transaction was partial|^Read incorrect number of bytes from snapshot/,
  },
  {
    cause: "reconfiguration",
    pattern:
      /\bMy id \d+ not in the peer list\b|\bchanges proposed in reconfig\b|\/zoo\.cfg\S* \(Permission denied\)|^setLastSeenQuorumVerifier called with stale config/,
  },
  {
    // A standalone server accepts a client or a four-letter word before it has a database, and then fails to
    // forget that connection.
    cause: "connections",
    pattern:
      /^java\.lang\.NullPointerException.* at ZooKeeperServer\.removeCnxn, (NIO|Netty)ServerCnxn\.close, .*ServerCnxn\.(cleanupWriterSocket|doIO)/,
  },
  {
    // In 3.4, a connection that closes can abort the selector's round before it has cleared its keys. The
    // next round then tries to accept a client again, finds none, and logs this. No client is affected.
    cause: "connections",
    pattern: /^java\.lang\.NullPointerException: .*"sc" is null at NIOServerCnxnFactory\.run\b/,
  },
  { cause: "shutdown", pattern: /^java\.lang\.Exception: shutdown (Leader|Follower|Observer)\b/ },
  {
    cause: "shutdown",
    pattern: /^java\.lang\.InterruptedException\b|^java\.util\.concurrent\.RejectedExecutionException\b/,
  },
  { cause: "shutdown", pattern: /^javax\.management\./ },
  {
    // A session that begins while its server stops is missing in JMX.
    cause: "shutdown",
    pattern: /^java\.lang\.NullPointerException\b.* at ServerCnxnFactory\.registerConnection\b/,
  },
  {
    // A server does not wait for its threads at the end of a term. Their last request or handshake finds the
    // role gone.
    cause: "shutdown",
    pattern:
      /^java\.lang\.NullPointerException: .*ZooKeeperServer\.get(Leader|Learner|Follower|Observer)\(\)" is null/,
  },
  {
    cause: "connections",
    pattern: /^(java\.net|java\.nio\.channels|javax\.net|javax\.security|io\.netty)\./,
  },
  {
    // A client has hung up during its TLS handshake. A server that does not serve fails to count that.
    cause: "connections",
    pattern:
      /^Unsuccessful handshake with session 0x0$|^java\.lang\.NullPointerException: .*zkServer" is null at NettyServerCnxnFactory\$CertificateVerifier\./,
  },
  // A peer that stalls or hangs up before its first bytes of TLS is taken for one without TLS.
  { cause: "connections", pattern: /^java\.io\.IOException: Blocked insecure connection attempt\b/ },
  {
    // With Netty, a server that has just stopped serving fails to count a new connection. It would have
    // refused that one anyway.
    cause: "shutdown",
    pattern:
      /^java\.lang\.NullPointerException: .*zkServer" is null at NettyServerCnxnFactory\$CnxnChannelHandler\.channelActive\b/,
  },
  // A client of the admin server has hung up.
  { cause: "connections", pattern: /^org\.eclipse\.jetty\.io\.EofException\b/ },
  { cause: "connections", pattern: /^java\.io\.(EOFException|InterruptedIOException)\b/ },
  {
    cause: "connections",
    pattern:
      /^java\.io\.IOException: (ZooKeeperServer not running|ZK down|Connection |Failed connect to |Broken pipe|Unreasonable length|Len error)/,
  },
  {
    // An observer master lacks transactions that its observer needs. The observer connects again, and gets a
    // snapshot.
    cause: "elections",
    pattern: /^LearnerHandler is too far behind \(/,
  },
  {
    // An observer master has accepted a connection just before its term ended, and now refuses that observer.
    cause: "shutdown",
    pattern: /^java\.lang\.RuntimeException: ObserverMaster is not running\b/,
  },
  {
    // An observer master's thread can outlive its term, and forward a session before the next connection to a
    // leader exists.
    cause: "shutdown",
    pattern:
      /^java\.lang\.NullPointerException: .*(leaderOs|sender)" is null at .*\bObserverMaster\.revalidateSession\b/,
  },
  {
    // The same thread's REVALIDATE (type 6) can also land in the next handshake. The leader hangs up, and the
    // follower connects again.
    cause: "elections",
    pattern: /^(First packet )?6,-1,#[0-9a-f]+,v\{\}/,
  },
  {
    // A leader and a learner find that they are incompatible, and look for a leader again.
    cause: "elections",
    pattern:
      /^java\.io\.IOException: (Follower is ahead of the leader|Leaders epoch, |Error: Epoch of leader is lower)/,
  },
  { cause: "connections", pattern: /^org\.apache\.zookeeper\.(KeeperException|server\.ServerCnxn)\b/ },
  { cause: "connections", pattern: /^Unhandled scenario for peer sid: \d+ fall back to use snapshot/ },
  // The rest is from the source of 3.4.14 and 3.9.4, which logs these errors without their exception.
  {
    cause: "connections",
    pattern:
      /^Exception handling connection, addr|^Unexpected remote address |^Failed to authenticate session /,
  },
  { cause: "elections", pattern: /^Unable to insert (an )?element in the (queue|recvQueue) / },
  { cause: "purges", pattern: /^Unable to get size of most recent snapshot/ },
  // A commit processor stops after an exception. Its worker logs that exception, which is checked by itself.
  { cause: "shutdown", pattern: /^Exception thrown by downstream processor/ },
];

/** Exceptions of a routine class that no client, broken connection or shutdown can cause. */
const neverRoutine: readonly RegExp[] = [
  // A transaction is decoded from memory, after all of its bytes have arrived.
  /^java\.io\..* at .*\bSerializeUtils\.deserializeTxn\b/,
  // Anybody can send nonsense to a server's ports, but a learner reads only from its leader.
  /^java\.io\.IOException: Unreasonable length.* at .*\b(Learner\.readPacket|DataTree\.deserialize)\b/,
  /^org\.apache\.zookeeper\.KeeperException\$(DataInconsistency|RuntimeInconsistency|SystemError)/,
  /(^|; caused by )[\w.]+\.(OutOf\w*Memory|StackOverflow|Assertion)Error\b/,
  /; caused by java\.\w+\.(NullPointer|ClassCast|ConcurrentModification)Exception\b/,
];

export function ordinaryCause(text: string): Cause | undefined {
  const cause = table.find(({ pattern }) => pattern.test(text))?.cause;
  if (cause === undefined || !routineCauses.has(cause)) return cause;
  return neverRoutine.some((pattern) => pattern.test(text)) ? undefined : cause;
}

/** Its group is the snapshot's zxid, in hex. */
export const receivedSnapshot: RegExp = /^Getting a snapshot from leader 0x([0-9a-f]+)/;

/** Says that a server's tree is not the one that the leader had. Either group is the zxid, in decimal. */
export const digestMismatch: RegExp =
  /\bDigests are not matching\b.*\b(?:Value|Last value):(\d+)|^First digest mismatch on txn: -?\d+,-?\d+,(\d+),/;

export function mismatchedZxid(message: string): Zxid | undefined {
  const match = digestMismatch.exec(message);
  return match === null ? undefined : Number(match[1] ?? match[2]);
}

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

  read({ message, timeMs }: LogEntry): void {
    const receivedZxid = hexIn(message, receivedSnapshot);
    if (receivedZxid !== undefined) this.#received = { zxid: receivedZxid, timeMs };
    // "Peer state changed: following - synchronization - snap".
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

  #isFromFuzzySnapshot({ message, timeMs }: LogEntry): boolean {
    const zxid = mismatchedZxid(message);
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
  #isAboutUnfinishedSnapshot({ message }: LogEntry): boolean {
    const [, name] = /^Read incorrect number of bytes from (\S+)$/.exec(message) ?? [];
    return name !== undefined && name === this.#unfinishedSnapshot;
  }
}
