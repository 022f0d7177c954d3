import { type Pattern, Table } from "./table.ts";

/*
 * The warnings without an exception that a correct server logs. They come from runs, and from the calls of
 * LOG.warn in the source of 3.4.14 and 3.9.5.
 */

export type Occasion = "notice" | "provoked" | "load" | "recovery";

/** Even a rolling restart causes these, or they only follow the real reason. */
const notices: readonly Pattern[] = [
  // A start.
  "maxCnxns is not configured",
  "Either no config or no quorum defined",
  "No server failure will be tolerated",
  "Non-optimal configuration",
  "Non-optimial configuration",
  "{} is relative. Prepend ",
  "Peer type from servers list",
  "Invalid autopurge",
  "The configured ",
  "SnapCount should be",
  "Using DIGEST-MD5 for quorum auth",
  /contextPath ends with|^Empty contextPath|has uncovered http methods|ALLOW_ANONYMOUS_LOGIN=yes\. For/,
  // The end of a connection between servers.
  "Send worker leaving",
  "Interrupting SendWorker",
  "Interrupted while waiting for message",
  "Connection broken for id",
  "Exception when using channel",
  "*{} GOODBYE",
  // An election, a synchronization, or a reconfiguration.
  "PeerState set to ~LOOKING",
  "First is 0x",
  "Truncating log to get in sync",
  // The first proposal after a synchronization, or of an epoch. The last eight digits of a zxid are its counter.
  "Got zxid 0x{:w} expected 0x1$",
  "Got zxid 0x{:w}00000001 expected",
  // The start of an epoch.
  "Committing zxid 0x{:w}00000000 from",
  "Commiting zxid 0x{:w}00000000 from",
  // Other routine messages of synchronizations and reconfigurations.
  "DIFF sync got new epoch proposal",
  "Cannot send TRUNC to peer",
  "Unable to find proposals from txnlog",
  "Failed to register MBean",
  "Failed to unregister MBean",
  "Restarting Leader Election",
  "Clobbering already-set",
  "Suggested leader",
  "skipACL is set",
  "Unhandled scenario for peer",
  // A client or a probe that hangs up, or comes during an election.
  "Unable to read additional data from client",
  "Connection request from old client",
  "Unsuccessful handshake with session 0x0$",
  /^Exception causing close of session .*(not running|Connection reset|Broken pipe|: null$)/,
  // A logger can let other lines come between these and their exceptions.
  /^Unexpected exception( in LearnerHandler| causing shutdown while sock still open|, tries=.*)?:? *$/i,
  "Close of session {:w}$",
  "caught end of stream exception",
  "Exception when following the leader",
  "Exception while shutting down acceptor",
  "Exiting JVM with code",
  "QuorumPeer main thread exited",
];

/** An operator should hear of these, but a run causes them on purpose. */
const provoked: readonly Pattern[] = [
  // Unusual settings.
  "Forcing snapshot sync",
  "{}Store.location~ not specified",
  // The admin server is asked while its server does not serve, or without a login.
  "This ZooKeeper instance is not currently serving requests for",
  "Auth info is missing for command",
  // A peer is slow, away, or no longer a member.
  "Closing connection to peer due to transaction timeout",
  "Enough followers present",
  "Cannot open channel to",
  "Cannot open secure channel to",
  "destination address ",
  "Ignoring notification for",
  "Invalid server id",
  "Couldn't find the leader",
  "This leader is not the designated",
  "No learner master found",
  "Exception reading or writing challenge",
  "Exception when shutting down listener",
  "The socket is listening for the election",
  "Last {:d} timestamps for",
  /^(sent|received)Buffer\S* /,
  // The end of a term.
  "Got IO exception during shutdown",
  "Got request processor exception during shutdown",
  "Interrupted while waiting for",
  "Interrupted while wating for",
  "Not starting Read-only server",
];

/** A single request, a client's connection or the load can cause these, at any time. */
const ofLoad: readonly Pattern[] = [
  "Incorrect password from",
  "Authentication failed for scheme",
  "No authentication provider",
  "Received packet at server of unknown type",
  "{}Quota exceeded: ",
  "{}Too many connections from",
  "{}client connection due to {}SASL",
  "{}client connection despite {}SASL",
  "Reconfig failed",
  "Reconfiguration from version",
  "trying to do i/o on a null socket",
  "Exception causing close of session",
  "{:w}Exception causing close of session",
  "Unable to read additional data from client",
  "Connection request from old client",
  "Unsuccessful handshake",
  "Socket mode detection timed out",
  "Failed to register MBean ~Connections",
  "Failed to unregister MBean ~Connections",
  // A session moves twice, or ends, while its server asks the leader. -112 is SessionExpired.
  "Missing session {:w} for validation",
  "Error creating upgrade request",
  "Submitting global closeSession",
  /Got class \S+ErrorTxn -112\b/,
  "fsync-ing the write ahead log",
  "Too busy to snap",
  "Detected pause in JVM",
  "Waiting for dead watchers",
];

/** A server loads what a crash or an older release has left, or applies a fuzzy range again. */
const ofRecovery: readonly Pattern[] = [
  "Delete empty tail log file",
  "Highest txn zxid {:w} is not covering",
  "{} of snapshot digest does not exist",
  "Got EOF exception while reading the",
  "Got EOFException while reading the",
  "configuration znode missing",
  "{}should only be allowed during upgrading",
  "Ignoring NoNodeException for path",
  "Missing quota stat node",
  "Unhandled proposal scenario",
  "Not expecting a sync",
  "Got zxid {:w} expected",
  "Committing {:w}, but",
  "Committing {:w} without seeing txn",
  "Ignoring proposal$",
  "Ignoring commit$",
];

/** A warning can have several occasions. */
export const occasionTable: Table<Occasion> = /* @__PURE__ */ new Table<Occasion>([
  ["notice", notices],
  ["provoked", provoked],
  ["load", ofLoad],
  ["recovery", ofRecovery],
]);

/** The classes that handle clients and requests. One broken connection fails each request in a queue. */
export const clientCode: RegExp =
  /ServerCnxn|RequestProcessor|EndOfStreamException|KeeperException|\bio\.netty\.|\bjavax\.(management|security)\./;

/** The classes and threads that connect the servers with each other. */
export const quorumCode: RegExp = /Quorum|Learner|Leader|Follower|ListenerHandler/;

/** What the root cause of an exception, or a warning without one, says about a connection. */
export const connectionTable: Table<"timeout" | "unreachable" | "disconnected" | "ended"> =
  /* @__PURE__ */ new Table([
    ["timeout", [/Read timed out/, "{}Timeout while waiting for"]],
    [
      "unreachable",
      [
        /\b(Connect|NoRouteToHost|UnknownHost|UnresolvedAddress)Exception\b|connect timed out/i,
        "Cannot open channel to",
      ],
    ],
    [
      "disconnected",
      [
        /\b(EOF|ClosedChannel|AsynchronousClose)Exception\b|Socket (is )?closed|Connection reset|Broken pipe|Channel eof|outbound has (been )?closed|peer shut down/,
        "{}Failed connect to",
      ],
    ],
    // A client hangs up or is turned away, or a reconfiguration ends a term. A client that is ahead of one
    // server tries another. If it is ahead of all, `nothing-forgotten` reports that.
    [
      "ended",
      [
        /\b(EndOfStream|CancelledKey)Exception\b/,
        "{}ZooKeeperServer not running",
        "{}ZK down",
        "{}as it has seen zxid",
        "{}changes proposed in reconfig",
      ],
    ],
  ] as const);

/** Warnings that hide the setting to which they refer. They are matched on the exception, and then the message. */
export const meaningTable: Table<string> = /* @__PURE__ */ new Table([
  // These lengths are the bytes of "GET ", "POST" and "HEAD".
  ["something sent HTTP to a port of ZooKeeper", [/\b(1195725856|1347375956|1212498244)\b/]],
  [
    "a transaction log or snapshot is empty, as after a full disk",
    ["{}EOFException{}~FileHeader.deserialize"],
  ],
  [
    "joining the leader took longer than initLimit or syncLimit, as with a large tree",
    [/Read timed out.*\bLearner\.(register|sync)WithLeader/],
  ],
  ["a request was longer than jute.maxbuffer, or malformed", ["{}Len error"]],
  ["a follower was silent for longer than syncLimit or initLimit", [/Read timed out.*\bLearnerHandler\b/]],
  [
    "the leader was silent for longer than syncLimit or initLimit",
    [/Read timed out.*when (following|observing) the leader/],
  ],
  [
    "a TLS handshake failed over a certificate, which may have expired",
    [/^io\.netty\..*(certificate_(unknown|expired)|bad_certificate)/],
  ],
  ["a client's address has reached maxClientCnxns", ["Too many connections from"]],
]);

/** Such a message does not say what the server was doing. */
export const vagueMessage: RegExp = /^Unexpected exception|exiting abnormally/;
