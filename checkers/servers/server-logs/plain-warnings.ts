/*
 * The warnings without an exception that a correct server logs. They come from runs, and from the calls of
 * LOG.warn in the source of 3.4.14 and 3.9.5.
 */

/** Even a rolling restart causes these, or they only follow the real reason. */
const notices: readonly RegExp[] = [
  // A start.
  /^(maxCnxns is not configured|Either no config or no quorum defined|No server failure will be tolerated|Non-optim\w+ configuration)/,
  / is relative\. Prepend |contextPath ends with|^Empty contextPath|has uncovered http methods|^Peer type from servers list|ALLOW_ANONYMOUS_LOGIN=yes\. For/,
  // The end of a connection between servers.
  /^(Send worker leaving|Interrupting SendWorker|Interrupted while waiting for message|Connection broken for id|Exception when using channel|\*+ GOODBYE)/,
  // An election, a synchronization, or a reconfiguration.
  /^(PeerState set to LOOKING|First is 0x|Truncating log to get in sync)/,
  // The first proposal after a synchronization, or of an epoch: "Got zxid 0x200000001 expected 0x1".
  /^Got zxid 0x\w+ expected 0x1$/,
  /^Got zxid 0x\w+0{7}1 expected/,
  // The start of an epoch. The last eight digits of a zxid are its counter.
  /^Commit+ing zxid 0x\w+0{8} from/,
  // Other routine messages of synchronizations and reconfigurations.
  /^(DIFF sync got new epoch proposal|Cannot send TRUNC to peer|Unable to find proposals from txnlog|Failed to (un)?register MBean)/,
  /^(Restarting Leader Election|Clobbering already-set|Suggested leader|skipACL is set|Unhandled scenario for peer)/,
  // A client or a probe that hangs up, or comes during an election.
  /^(Unable to read additional data from client|Connection request from old client|Unsuccessful handshake with session 0x0$)/,
  /^Exception causing close of session .*(not running|Connection reset|Broken pipe|: null$)/,
  // A logger can let other lines come between these and their exceptions.
  /^Unexpected exception( in LearnerHandler| causing shutdown while sock still open|, tries=.*)?:? *$/i,
  /^(Close of session \w+$|caught end of stream exception|Exception (when following the leader|while shutting down acceptor))/,
  /^(Exiting JVM with code|QuorumPeer main thread exited)/,
];

/** An operator should hear of these, but a run causes them on purpose. */
const provoked: readonly RegExp[] = [
  // Unusual settings.
  /^(Invalid autopurge|The configured |SnapCount should be|Forcing snapshot sync)|Store\.location not specified/,
  // SASL between the servers. The admin server is asked while its server does not serve, or without a login.
  /^(Using DIGEST-MD5 for quorum auth|This ZooKeeper instance is not currently serving requests for|Auth info is missing for command)/,
  // A peer is slow, away, or no longer a member.
  /^(Closing connection to peer due to transaction timeout|Enough followers present|Cannot open (secure )?channel to|destination address )/,
  /^(Ignoring notification for|Invalid server id|Couldn't find the leader|This leader is not the designated|No learner master found)/,
  /^(Exception (reading or writing challenge|when shutting down listener)|The socket is listening for the election|Last \d+ timestamps for|(sent|received)Buffer\S* )/,
  // The end of a term.
  /^(Got (IO|request processor) exception during shutdown|Interrupted while wai?ting for|Not starting Read-only server)/,
];

/** A single request, a client's connection or the load can cause these, at any time. */
const ofLoad: readonly RegExp[] = [
  /^(Incorrect password from|Authentication failed for scheme|No authentication provider|Received packet at server of unknown type)/,
  /\b(Quota exceeded: |Too many connections from|client connection (due to|despite) .*SASL)|^(Reconfig failed|Reconfiguration from version)/,
  /^(trying to do i\/o on a null socket|\w*Exception causing close of session|Unable to read additional data from client)/,
  /^(Connection request from old client|Unsuccessful handshake|Socket mode detection timed out|Failed to (un)?register MBean Connections)/,
  // A session moves twice, or ends, while its server asks the leader. -112 is SessionExpired.
  /^(Missing session \w+ for validation|Error creating upgrade request|Submitting global closeSession)|Got class \S+ErrorTxn -112\b/,
  /^(fsync-ing the write ahead log|Too busy to snap|Detected pause in JVM|Waiting for dead watchers)/,
];

/** A server loads what a crash or an older release has left, or applies a fuzzy range again. */
const ofRecovery: readonly RegExp[] = [
  /^(Delete empty tail log file|Highest txn zxid \w+ is not covering)|\bof snapshot digest does not exist/,
  /^(Got EOF ?[eE]xception while reading the|configuration znode missing)|\bshould only be allowed during upgrading/,
  /^(Ignoring NoNodeException for path|Missing quota stat node|Unhandled proposal scenario|Not expecting a sync)/,
  /^(Got zxid \w+ expected|Committing \w+(, but| without seeing txn)|Ignoring (proposal|commit)$)/,
];

function matches(patterns: readonly RegExp[], text: string): boolean {
  return patterns.some((pattern) => pattern.test(text));
}

export function isNotice(message: string): boolean {
  return matches(notices, message);
}

export function isExpectedInRun(message: string, mayRecover: boolean): boolean {
  return (
    [notices, provoked, ofLoad].some((patterns) => matches(patterns, message)) ||
    (mayRecover && matches(ofRecovery, message))
  );
}

/** The classes that handle clients and requests. One broken connection fails each request in a queue. */
const clientCode =
  /ServerCnxn|RequestProcessor|EndOfStreamException|KeeperException|\bio\.netty\.|\bjavax\.(management|security)\./;

/** True if this warning or exception becomes more frequent with more clients and requests. */
export function growsWithLoad(text: string): boolean {
  return matches(ofLoad, text) || clientCode.test(text);
}
