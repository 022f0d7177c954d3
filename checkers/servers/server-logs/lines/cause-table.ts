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

const inputOutput = "java.io.IOException: ~";

/**
 * It has what stock servers from 3.4.14 on log, without faults and with each kind of
 * fault. What begins with a package is an exception, as `textOfException` writes it.
 *
 * A programming error never belongs here. It gets a record in model/defects, with `toleratedAs`.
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
  [
    "shutdown",
    "java.lang.Exception: ~shutdown Leader",
    "java.lang.Exception: ~shutdown Follower",
    "java.lang.Exception: ~shutdown Observer",
    /^java\.lang\.InterruptedException\b|^java\.util\.concurrent\.RejectedExecutionException\b|^javax\.management\./,
  ],
  ["connections", /^(java\.net|java\.nio\.channels|javax\.net|javax\.security|io\.netty)\./],
  // A client has hung up during its TLS handshake.
  ["connections", "Unsuccessful handshake with session 0x0$"],
  // A peer that stalls or hangs up before its first bytes of TLS is taken for one without TLS.
  ["connections", `${inputOutput}Blocked insecure connection attempt`],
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
  // An observer master's thread can outlive its term, and its REVALIDATE (type 6) can land in the next
  // handshake. The leader hangs up, and the follower connects again.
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

/** An exception that only a mistake in the code throws, or one that wraps it. */
export const programmingError: RegExp =
  /(^|; caused by )java\.(lang|util)\.(NullPointer|ClassCast|Arithmetic|\w*IndexOutOfBounds|NegativeArraySize|ArrayStore|IllegalMonitorState|ConcurrentModification|NoSuchElement)Exception\b/;

/** Exceptions of a routine class that no client, broken connection or shutdown can cause. */
const neverRoutine: readonly RegExp[] = [
  // A transaction is decoded from memory, after all of its bytes have arrived.
  /^java\.io\..* at .*\bSerializeUtils\.deserializeTxn\b/,
  // Anybody can send nonsense to a server's ports, but a learner reads only from its leader.
  /^java\.io\.IOException: Unreasonable length.* at .*\b(Learner\.readPacket|DataTree\.deserialize)\b/,
  /^org\.apache\.zookeeper\.KeeperException\$(DataInconsistency|RuntimeInconsistency|SystemError)/,
  /(^|; caused by )[\w.]+\.(OutOf\w*Memory|StackOverflow|Assertion)Error\b/,
  programmingError,
];

export function causeOf(text: string): Cause | undefined {
  const cause = causeTable.keyOf(text);
  if (cause === undefined || !routineCauses.has(cause)) return cause;
  return neverRoutine.some((pattern) => pattern.test(text)) ? undefined : cause;
}
