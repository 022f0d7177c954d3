import { type Pattern, Table } from "./table.ts";

/**
 * Causes of logged errors that are not defects of the server. Connections break whenever a server starts,
 * stops or is slow, and a server that stops interrupts its threads; the other causes come from outside.
 */
export type Cause =
  | "connections"
  | "elections"
  | "rollovers"
  | "shutdown"
  | "purges"
  | "fuzzy snapshots"
  | "disk"
  | "damaged files"
  | "corrupt files"
  | "reconfiguration";

/** These need no fault to explain them. */
export const routineCauses: ReadonlySet<Cause> = new Set([
  "connections",
  "elections",
  "rollovers",
  "shutdown",
  "purges",
  "fuzzy snapshots",
]);

const nullPointer = "java.lang.NullPointerException";
const inputOutput = "java.io.IOException: ~";

/**
 * It has what stock servers from 3.4.14 on log, without faults and with each kind of
 * fault. What begins with a package is an exception, as `textOfException` writes it.
 */
const rows: readonly (readonly [Cause, ...Pattern[]])[] = [
  ["disk", /\b(No space left on device|Input\/output error|Read-only file system|Disk quota exceeded)\b/],
  // With autopurge, a starting server deletes old snapshots while it looks for the newest ones.
  [
    "purges",
    /^java\.[\w.]+\.(FileNotFound|NoSuchFile)Exception: \S+\/snapshot\.[0-9a-f]+\b.* at .*\bSnapStream\.isValid/,
  ],
  // Java's `mkdirs` does not say why it failed.
  ["disk", "{}Unable to create data directory", "{}Unable to create snap directory"],
  // A synced snapshot has failed in its temporary file. The server then tries to delete the final one.
  ["disk", "Could not delete empty snapshot file: "],
  // The end of a process can leave a file incomplete, but cannot change its bytes.
  [
    "corrupt files",
    "{}CRC check failed",
    "{}CRC corruption",
    "{}invalid magic number",
    "{}Invalid magic number",
  ],
  [
    "damaged files",
    /^java\.io\.(EOFException|IOException|FileNotFoundException).* at (FileTxnLog|FileSnap|SnapStream|FileHeader|TxnHeader|FileTxnSnapLog|Util)\b/,
    "Last transaction was partial",
    "Read incorrect number of bytes from ~snapshot",
  ],
  [
    "reconfiguration",
    "{}My id {:d} not in the peer list",
    "{}changes proposed in reconfig",
    /\/zoo\.cfg\S* \(Permission denied\)/,
    "setLastSeenQuorumVerifier called with stale config",
  ],
  // A vote with a newer configuration restarts the election, which sets the proposed leader to -1. An
  // election that is just ending returns that leader. The server fails to find it, and looks again.
  [
    "reconfiguration",
    /^java\.lang\.NullPointerException: .*"leaderServer" is null at Follower\.followLeader\b/,
  ],
  // A standalone server accepts a client or a four-letter word before it has a database, and then fails to
  // forget that connection.
  [
    "connections",
    /^java\.lang\.NullPointerException.* at ZooKeeperServer\.removeCnxn, (NIO|Netty)ServerCnxn\.close, .*ServerCnxn\.(cleanupWriterSocket|doIO)/,
  ],
  // In 3.4, a connection that closes can abort the selector's round before it has cleared its keys. The next
  // round then tries to accept a client again, finds none, and logs this. No client is affected.
  ["connections", /^java\.lang\.NullPointerException: .*"sc" is null at NIOServerCnxnFactory\.run\b/],
  [
    "shutdown",
    "java.lang.Exception: ~shutdown Leader",
    "java.lang.Exception: ~shutdown Follower",
    "java.lang.Exception: ~shutdown Observer",
    /^java\.lang\.InterruptedException\b|^java\.util\.concurrent\.RejectedExecutionException\b|^javax\.management\./,
  ],
  // A session that begins while its server stops is missing in JMX.
  ["shutdown", `${nullPointer}{} at ~ServerCnxnFactory.registerConnection`],
  // A server does not wait for its threads at the end of a term. Their last request or handshake finds the
  // role gone.
  [
    "shutdown",
    /^java\.lang\.NullPointerException: .*ZooKeeperServer\.get(Leader|Learner|Follower|Observer)\(\)" is null/,
  ],
  ["connections", /^(java\.net|java\.nio\.channels|javax\.net|javax\.security|io\.netty)\./],
  // A client has hung up during its TLS handshake. A server that does not serve fails to count that.
  [
    "connections",
    "Unsuccessful handshake with session 0x0$",
    /^java\.lang\.NullPointerException: .*zkServer" is null at NettyServerCnxnFactory\$CertificateVerifier\./,
  ],
  // A peer that stalls or hangs up before its first bytes of TLS is taken for one without TLS.
  ["connections", `${inputOutput}Blocked insecure connection attempt`],
  // With Netty, a server that has just stopped serving fails to count a new connection. It would have refused
  // that one anyway.
  [
    "shutdown",
    /^java\.lang\.NullPointerException: .*zkServer" is null at NettyServerCnxnFactory\$CnxnChannelHandler\.channelActive\b/,
  ],
  // A server stops while JaCoCo's agent sends its coverage.
  ["shutdown", /^java\.lang\.RuntimeException: java\.net\.SocketException: .* at ExecutionDataWriter\./],
  // A client of the admin server has hung up.
  ["connections", /^org\.eclipse\.jetty\.io\.EofException\b/],
  [
    "connections",
    /^java\.io\.(EOFException|InterruptedIOException)\b|^java\.io\.IOException: (Connection |Broken pipe)/,
    `${inputOutput}ZooKeeperServer not running`,
    `${inputOutput}ZK down`,
    `${inputOutput}Failed connect to `,
    `${inputOutput}Unreasonable length`,
    `${inputOutput}Len error`,
  ],
  // An observer master lacks transactions that its observer needs. The observer connects again, and gets a
  // snapshot.
  ["elections", "LearnerHandler is too far behind ("],
  // An observer master has accepted a connection just before its term ended, and now refuses that observer.
  ["shutdown", "java.lang.RuntimeException: ~ObserverMaster is not running"],
  // An observer master's thread can outlive its term, and forward a session before the next connection to a
  // leader exists.
  [
    "shutdown",
    /^java\.lang\.NullPointerException: .*(leaderOs|sender)" is null at .*\bObserverMaster\.revalidateSession\b/,
  ],
  // The same thread's REVALIDATE (type 6) can also land in the next handshake. The leader hangs up, and the
  // follower connects again.
  ["elections", /^(First packet )?6,-1,#[0-9a-f]+,v\{\}/],
  // A leader and a learner find that they are incompatible, and look for a leader again.
  [
    "elections",
    `${inputOutput}Follower is ahead of the leader`,
    `${inputOutput}Leaders epoch, `,
    `${inputOutput}Error: Epoch of leader is lower`,
  ],
  [
    "connections",
    /^org\.apache\.zookeeper\.(KeeperException|server\.ServerCnxn)\b/,
    "Unhandled scenario for peer sid: {:d} fall back to use snapshot",
  ],
  // The rest is from the source of 3.4.14 and 3.9.4, which logs these errors without their exception.
  [
    "connections",
    "Exception handling connection, addr",
    "Unexpected remote address ",
    "Failed to authenticate session ",
  ],
  ["elections", "Unable to insert an element in the queue ", "Unable to insert element in the recvQueue "],
  ["purges", "Unable to get size of most recent snapshot"],
  // A commit processor stops after an exception. Its worker logs that exception, which is checked by itself.
  ["shutdown", "Exception thrown by downstream processor"],
];

export const causeTable: Table<Cause> = /* @__PURE__ */ new Table(
  rows.map(([cause, ...patterns]) => [cause, patterns] as const),
);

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

export function causeOf(text: string): Cause | undefined {
  const cause = causeTable.keyOf(text);
  if (cause === undefined || !routineCauses.has(cause)) return cause;
  return neverRoutine.some((pattern) => pattern.test(text)) ? undefined : cause;
}
