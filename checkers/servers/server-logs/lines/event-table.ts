import type { LineEvents, Said } from "./events.ts";
import { type Pattern, Table } from "./table.ts";

/** The first pattern of a kind that matches gives its fields, so the one with most fields comes first. */
const rows: { readonly [kind in keyof LineEvents]: readonly Pattern[] } = {
  readsConfiguration: ["Reading configuration from"],
  startsPeer: ["Starting quorum peer"],
  startsStandalone: ["Starting server$"],
  warnsAtStart: ["maxCnxns is not configured"],
  bindsPort: ["binding to port"],
  managesContainers: ["Using checkIntervalMs="],
  lacksJetty: ["Unable to load jetty"],
  lacksEpochFile: ["currentEpoch~ not found"],
  release: ["Server environment:~zookeeper.version~={major:d}.{minor:d}.{patch:d}"],
  // A few words may precede the number: "jute.maxbuffer value is 1048575".
  bufferLimit: [/\bjute\.maxbuffer\D{1,12}(?<bytes>\d+)/],
  digests: ["zookeeper.digest.enabled~ = {isOn:w}$"],
  lastZxids: ["zookeeper.serializeLastProcessedZxid.enabled~ = {isOn:w}$"],
  trustsEmpty: ["zookeeper.snapshot.trust.empty~ : {isOn:w}$"],
  optimizesWatches: ["Using ~{}.WatchManagerOptimized~ as watch manager"],
  quorumTls: ["Using TLS encrypted quorum communication"],
  learnerClose: ["{}learner.closeSocketAsync~ = {isAsync:w}$"],
  sendsAsync: ["{}learner.asyncSending~ = true$"],
  stops: [
    "Exiting normally",
    "QuorumPeer main thread exited",
    // systemd. SIGTERM ends a JVM with the status 143.
    /^(zk|\S*zookeeper)\S*: Main process exited, .*status=(0|15|143)\b/,
    /^(zk|\S*zookeeper)\S*: (Deactivated successfully|Succeeded)\.$/,
    // Docker Compose.
    /^\S*(zk|zoo)\S* exited with code (0|143)\b/,
    // zkServer.sh.
    /^Stopping zookeeper \.\.\. STOPPED/,
  ],
  fails: [
    /^Exiting JVM with code [1-9]/,
    "{}exiting abnormally",
    "Unable to load database on disk",
    "Severe unrecoverable error",
    /^(zk|\S*zookeeper)\S*: (Main process exited|.* killed by the OOM killer)/,
    /^\S*(zk|zoo)\S* exited with code \d/,
    // The main thread has thrown. Other threads can keep the process alive, but it serves nobody.
    /^Thread Thread\[(#1,)?main,\d+,main\] died/,
    // zkServer.sh, and the shell that has started the JVM.
    /^Starting zookeeper \.\.\. FAILED TO START|^(\S+: line \d+: +\d+ )?Killed( {2}|$)/,
  ],
  jvmDies: [
    /^# (A fatal error has been detected|There is insufficient memory for the Java Runtime)/,
    /^(Terminating|Aborting) due to java\.lang\./,
    /^Error(: Could not (create the Java|find or load main)| occurred during initialization of)/,
  ],
  jvmKillsItself: [/# +Executing .*\bkill /],
  jvmError: [
    /^(?:# |Exception: |(?:Terminating|Aborting) due to )?(?:[a-z][\w$]*\.)+[\w$]*Error\b/,
    /^[\w$.]+(?:[: ].*)?; caused by (?:[a-z][\w$]*\.)+[\w$]*Error\b/,
    // The kernel does not say whose JVM it was, so this is no certain end.
    /\bKilled process \d+ \(java\)/,
    // A collector may have put anything in front of it. After a path, it may be a client's text.
    /\bjava\.lang\.(?<![ :='"]\/.*)\w*Error\b/,
  ],
  // The audit log also records each failed start, just before the exit.
  exits: ["Exiting JVM with code {:d}", /^user=\S+\s+operation=serverStart\s+result=failure$/],

  looking: ["LOOKING$"],
  leading: ["LEADING$"],
  following: ["FOLLOWING$"],
  observing: ["OBSERVING$"],
  peerState: [
    "Peer state changed: {role:w} - {phase:w} - {mode:w}$",
    "Peer state changed: {role:w} - {phase:w}",
    "Peer state changed: {role:w}",
  ],
  election: ["New election"],
  vote: ["New election. My id ={id:d}, proposed zxid=0x{zxid:x}", "{}proposed zxid=0x{zxid:x}"],
  notification: [
    "Notification: {} n.sid:{sender:d},{} n.leader:{leader:d},{} n.peerEpoch:0x{epoch:x},",
    "Notification: {}n.sid:{sender:d}",
    "Notification: {} {sender:d} (n.sid)",
  ],
  waitsForVotes: ["Notification time out", "Notification: my state:~LOOKING"],
  electionTimeout: ["Notification time out: {ms:d}"],
  hangsUp: [
    "Have smaller server identifier, {}(myId:{:d} --> sid:{id:d}",
    "Have smaller server identifier, {}({id:d}, {:d})",
  ],
  callFails: [
    "Cannot open channel to {id:d} at election address {address:s}",
    "Cannot open secure channel to {id:d} at election address {address:s}",
  ],
  linkBreaks: ["Connection broken for id {id:d}", "Exception when using channel: for id {id:d}"],
  isCalled: ["Received connection request"],

  established: [
    "Have quorum of supporters, sids: {}; starting up{}zxid: 0x{zxid:x}",
    "Have quorum of supporters",
  ],
  // 3.4 logs the reason in an exception.
  leaderEnds: ["{}Shutdown called. For the reason ", "{}shutdown Leader! reason: "],
  peerShutsDown: ["{}For the reason ~quorum Peer shutdown", "{}reason: ~quorum Peer shutdown"],
  learnerJoins: ["Follower sid: {id:d}"],
  learnerLeaves: ["*{} GOODBYE sid:{:d} {address:s}", "*{} GOODBYE {address:s}"],
  closesLearner: [
    "Synchronously closing socket to learner {id:d}",
    "Asynchronously closing socket to learner {id:d}",
  ],
  closesLearnerInLine: ["Synchronously closing socket to learner {id:d}"],
  syncsLearner: [
    "Synchronizing with Learner sid: {id:d} {} peerLastZxid=0x{zxid:x}",
    "Synchronizing with Follower sid: {id:d} {} peerLastZxid=0x{zxid:x}",
  ],
  forcesSnap: ["Forcing snapshot sync - "],
  syncsFromFiles: ["Use txnlog and committedLog for peer sid: {id:d}", "Use txnlog"],
  gapInFiles: ["Detected gap between"],
  gapAtEndOfFiles: ["Detected gap between end of txnlog"],
  commitGap: ["Committing zxid 0x{zxid:x} from ", "Commiting zxid 0x{zxid:x} from "],
  rollover: ["{}XidRolloverException", "{}: zxid lower 32 bits have rolled over"],

  leaderCallFails: ["Unexpected exception, {}connecting to {address:s}", "Failed connect to {address:s}"],
  observesMaster: ["Observing new leader sid={id:d}"],
  diff: ["Getting a diff from the leader 0x{zxid:x}", "Getting a diff from the leader"],
  trunc: [
    "Truncating log to get in sync with the leader 0x{zxid:x}",
    "Truncating log to get in sync with the leader",
  ],
  snap: ["Getting a snapshot from leader 0x{zxid:x}", "Getting a snapshot from leader"],
  newLeader: ["Learner received NEWLEADER"],
  persisted: ["{count:d} txns have been persisted"],
  setsEpoch: ["Set the current epoch to {epoch:d}"],
  upToDate: ["Learner received UPTODATE"],
  proposalGap: ["Got zxid 0x{zxid:x} expected 0x{expected:x}$", "Got zxid 0x{zxid:x} expected"],
  losesLeader: ["Exception when following the leader", "Exception when observing the leader"],
  hasLeftLeader: ["Disconnected from leader ", "shutdown called$"],
  readTimesOut: [/^java\.net\.SocketTimeoutException: Read timed out/],
  pingAnswerFails: [/^java.* at .*\bLearner\.writePacket, Learner\.ping\b/],
  refusesOlderLeader: ["{}Leaders epoch, {:s} is less than accepted epoch"],

  commitThreadStarts: ["Configuring CommitProcessor with {:w} worker"],
  commitThreadEnds: ["CommitProcessor exited loop!"],
  logThreadEnds: ["SyncRequestProcessor exited!"],
  senderEnds: ["LearnerSender exited"],
  processorsEnd: ["shutdown of request processor complete"],

  readsSnapshot: ["Reading snapshot ~{}snapshot.{zxid:x}", "Reading snapshot "],
  snapshotLoaded: ["Snapshot loaded in {} highest zxid is 0x{zxid:x}"],
  snapshotDigest: ["The digest in the snapshot {} with zxid as 0x{zxid:x}"],
  writesSnapshot: ["Snapshotting: 0x{zxid:x} to {}/{file:s}$", "Snapshotting: 0x{zxid:x}", "Snapshotting: "],
  snapshotTaken: ["Snapshot taken in "],
  ignoresAcl: ["Ignoring acl {id:d} as it does not exist in the cache"],
  lacksAcl: ["ERROR: ACL not available for long {id:d}"],
  shortSnapshot: ["Read incorrect number of bytes from {file:s}$"],
  createsLog: ["Creating new log file~{} log.{zxid:x}"],
  deletesLog: ["Delete empty tail log file~{} log.{zxid:x}"],
  repeatsZxid: ["Current zxid {zxid:d} is <= {last:d}"],
  replaysRepeat: ["{}(next log)"],
  hole: ["{}0x{next:x} is not the next proposal of 0x{previous:x}"],
  digestMismatch: [
    "{}Digests are not matching~{}Value:{zxid:d}",
    "{}Digests are not matching~{}Last value:{zxid:d}",
    "First digest mismatch on txn: {:d},{:d},{zxid:d},",
  ],
  cannotReplay: ["Error updating DB$"],

  sessionEstablished: ["Established session"],
  commitsSession: ["Committing global session 0x{session:x}"],
  sessionActivity: ["Committing global session", "Submitting global closeSession", "Expiring session"],
  authenticates: ["Authenticated Id ", "Successfully authenticated client"],
  refusesClient: [
    "{}Too many connections from",
    "{}Error accepting new connection",
    "Closing client connection due to {}SASL",
    "Refusing session request for not-read-only client",
    "{}Connection throttle rejected connection",
    "Client authentication scheme(s) ",
    // 3.4 logs only the exception.
    /^java\.[\w.]+Exception: Too many open files\b.* at NIOServerCnxnFactory\.run\b/,
    /^Failed to initialize a channel\.|^io\.netty\..*(Handshake|\.SSL)Exception\b/,
    // A client without TLS at the port for TLS: these bytes are the length of its first request.
    /^io\.netty\..*: not an SSL\/TLS record: 0000002[cd]/,
  ],
  notRunning: ["{}ZooKeeperServer not running", "{}ZK down"],
  revalidates: ["Revalidating client: {session:w}"],
  invalidSession: ["Invalid session {session:w} for client"],
  // Since 3.9 the session's id is in brackets.
  refusesSession: ["Refusing session{} request "],
  clientAhead: ["{} as it has seen zxid 0x{seen:x}{}our last zxid is 0x{own:x}", "{} as it has seen zxid "],
  ofSession: [/ of session 0x0*[1-9a-f]/],
  longRequest: ["java.io.IOException: ~Len error"],
  suggestsLargeTree: [
    /Read timed out.*\bLearner\.(register|sync)WithLeader/,
    /\bOutOfMemoryError: (Java heap space|GC overhead)/,
    /^java\.io\.IOException: Unreasonable length.* at .*\b(Learner|Follower|FileTxnLog|Util|DataTree|DataNode)\b/,
  ],
  auditsRefusal: [/^session=0x\w+\s+user=.*\soperation=\w+\s.*\bresult=failure$/],
  requestFails: ["Failed to process "],
  dumpsRequest: ["Dumping request buffer"],

  ofClient: [
    "Client environment:",
    "Initiating client connection",
    "Opening socket connection to server",
    "Socket connection established",
    "Session establishment complete",
    "Client session timed out, have not heard from server",
    "Session 0x{:x} for se",
    // Curator, kazoo, and the library for C.
    /^State change: [A-Z]+$|^Connecting to \S+:\d+, use_ssl|^Connection dropped: |^Zookeeper connection (established|lost)/,
    /^:\d+(\(0x\w+\))?:ZOO_[A-Z]+@/,
  ],

  errorAnnounces: [
    /^(Unexpected|Exception|Error|Failed|Unable|Interrupted|Couldn't|Could not)\b/,
    "Severe unrecoverable error",
  ],
  warningAnnounces: ["Exception when ", "Exception while ", "Error while "],

  mayBeShutdownRace: [/^java\.[\w.]+\.(NullPointer|RejectedExecution)Exception\b/],
  responseWithoutStat: [
    /^java\.lang\.NullPointerException\b.* at (Create2|SetData|SetACL)Response\.serialize\b/,
  ],
  logWithoutHeader: ["java.io.EOFException{} at ~FileHeader.deserialize"],
  cannotRunPeer: ["java.lang.RuntimeException: ~Unable to run quorum server"],
  inConnectToLeader: ["{}connectToLeader", "{}Failed connect to "],
  inSyncWithLeader: ["{}Learner.syncWithLeader"],
  inEpochFile: [
    "{}QuorumPeer.writeLongToFile",
    "{}QuorumPeer.setCurrentEpoch",
    "{}QuorumPeer.setAcceptedEpoch",
    "{}AtomicFileWritingIdiom",
  ],
  inTransactionLog: ["{}FileTxnLog."],
  inAppend: ["{}FileTxnLog.append"],
  inLogThread: ["{}SyncRequestProcessor."],
};

export const eventTable: Table<string> = /* @__PURE__ */ new Table(Object.entries(rows));

const nothing: Said = {};

export function eventsIn(text: string): Said {
  const matches = eventTable.matches(text);
  return matches.length === 0 ? nothing : Object.fromEntries(matches);
}

/** Why a server has refused to start, as far as its log can tell. */
export type LoggedRefusal =
  | "no-snapshot"
  | "bad-snapshots"
  | "empty-log"
  | "bad-log"
  | "long-record"
  | "hole"
  | "replay"
  | "epoch"
  | "myid"
  | "not-member"
  | "folders"
  | "port";

export const refusalTable: Table<LoggedRefusal> = /* @__PURE__ */ new Table<LoggedRefusal>([
  ["no-snapshot", ["{}No snapshot found, but there are log entries"]],
  ["bad-snapshots", ["{}Not able to find valid snapshots"]],
  ["empty-log", ["{}EOFException{}~FileHeader.deserialize", "{}Unable to run quorum server~{}EOFException"]],
  ["bad-log", ["{}CRC check failed", "{}invalid magic number"]],
  ["long-record", ["{}Unreasonable length"]],
  ["hole", ["{}Committed proposal cached out of order"]],
  ["replay", ["{}Failed to fetch acls for"]],
  ["epoch", ["{}The current epoch, ", "{}The accepted epoch, ", "{}Found {} in {:s}Epoch"]],
  ["myid", ["{}myid~ file is missing", "{}serverid {} is not a number"]],
  ["not-member", ["{}My id {:d} not in the peer list"]],
  ["folders", ["{}Snapshot directory has log files", "{}Log directory has snapshot files"]],
  ["port", [/BindException/]],
]);
