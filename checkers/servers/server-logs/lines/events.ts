import type { Zxid } from "../../../../model/index.ts";

/** An event without fields. */
type Plain = object;

/**
 * What a message or an exception can say, with its fields. A field is optional if some release leaves it out,
 * or an excerpt may have cut it off. `event-table.ts` has the words.
 */
export interface LineEvents {
  // The process.
  readsConfiguration: Plain;
  startsPeer: Plain;
  startsStandalone: Plain;
  /** The only warning that each start logs, since 3.6. */
  warnsAtStart: Plain;
  bindsPort: Plain;
  /** The last step of a standalone server's start, since 3.5. */
  managesContainers: Plain;
  lacksJetty: Plain;
  lacksEpochFile: Plain;
  release: { major: number; minor: number; patch: number };
  bufferLimit: { bytes: number };
  /** Settings that change how it reads its files: "true" or "false". */
  digests: { isOn: string };
  lastZxids: { isOn: string };
  trustsEmpty: { isOn: string };
  optimizesWatches: Plain;
  quorumTls: Plain;
  /** The setting learner.closeSocketAsync: "true" or "false". */
  learnerClose: { isAsync: string };
  /** The setting learner.asyncSending is on. */
  sendsAsync: Plain;
  stops: Plain;
  fails: Plain;
  /** Printed by the JVM itself, bypassing the logger. */
  jvmDies: Plain;
  /** The JVM runs its command for an OutOfMemoryError, which zkServer.sh sets to `kill -9`. */
  jvmKillsItself: Plain;
  /** A java.lang.Error, or an exception that wraps one. */
  jvmError: Plain;
  /** The last line of a failure whose reason came before. */
  exits: Plain;

  // An election.
  looking: Plain;
  leading: Plain;
  following: Plain;
  observing: Plain;
  /** Since 3.6: "following", "synchronization", "snap". */
  peerState: { role: string; phase?: string; mode?: string };
  election: Plain;
  vote: { id?: number; zxid: Zxid };
  notification: { sender: number; leader?: number; epoch?: number };
  waitsForVotes: Plain;
  electionTimeout: { ms: number };
  /** It has reached a peer with a greater id, which must call back. */
  hangsUp: { id: number };
  callFails: { id: number; address: string };
  /** A connection for votes that was open has ended. */
  linkBreaks: { id: number };
  isCalled: Plain;

  // A leader or an observer master.
  established: { zxid?: Zxid };
  leaderEnds: Plain;
  /** The reason of an orderly `leaderEnds`. */
  peerShutsDown: Plain;
  learnerJoins: { id: number };
  learnerLeaves: { address: string };
  closesLearner: { id: number };
  closesLearnerInLine: { id: number };
  syncsLearner: { id: number; zxid: Zxid };
  forcesSnap: Plain;
  syncsFromFiles: { id?: number };
  gapInFiles: Plain;
  gapAtEndOfFiles: Plain;
  commitGap: { zxid: Zxid };
  rollover: Plain;

  // A learner. The zxid of a synchronization is the leader's.
  leaderCallFails: { address: string };
  observesMaster: { id: number };
  diff: { zxid?: Zxid };
  trunc: { zxid?: Zxid };
  snap: { zxid?: Zxid };
  newLeader: Plain;
  persisted: { count: number };
  setsEpoch: { epoch: number };
  upToDate: Plain;
  proposalGap: { zxid: Zxid; expected?: Zxid };
  losesLeader: Plain;
  /** It has closed its socket, or has left that to another thread. */
  hasLeftLeader: Plain;
  readTimesOut: Plain;
  pingAnswerFails: Plain;
  refusesOlderLeader: Plain;

  // The threads of a term.
  commitThreadStarts: Plain;
  commitThreadEnds: Plain;
  logThreadEnds: Plain;
  senderEnds: Plain;
  processorsEnd: Plain;

  // The disk.
  readsSnapshot: { zxid?: Zxid };
  snapshotLoaded: { zxid: Zxid };
  snapshotDigest: { zxid: Zxid };
  writesSnapshot: { zxid?: Zxid; file?: string };
  snapshotTaken: Plain;
  ignoresAcl: { id: number };
  lacksAcl: { id: number };
  shortSnapshot: { file: string };
  createsLog: { zxid: Zxid };
  deletesLog: { zxid: Zxid };
  repeatsZxid: { zxid: Zxid; last: Zxid };
  replaysRepeat: Plain;
  hole: { next: Zxid; previous: Zxid };
  digestMismatch: { zxid: Zxid };
  cannotReplay: Plain;

  // Clients.
  sessionEstablished: Plain;
  /** Of any server. The number is exact only in its first bytes. */
  commitsSession: { session: number };
  sessionActivity: Plain;
  authenticates: Plain;
  /** A client could not get as far as a session. A probe that only connects and hangs up does not count. */
  refusesClient: Plain;
  notRunning: Plain;
  revalidates: { session: string };
  invalidSession: { session: string };
  refusesSession: Plain;
  clientAhead: { seen?: Zxid; own?: Zxid };
  /** It is about a connection that has a session, unlike that of a port scanner. */
  ofSession: Plain;
  longRequest: Plain;
  /** A large tree, or a large part of it, is a common cause. */
  suggestsLargeTree: Plain;
  /** The audit log has the level ERROR for each refused write, such as one with a wrong version. */
  auditsRefusal: Plain;
  requestFails: Plain;
  dumpsRequest: Plain;

  /** Only the library of a client logs it. */
  ofClient: Plain;

  // An exception usually follows these. Lines of other threads may come between the two.
  errorAnnounces: Plain;
  warningAnnounces: Plain;

  // Exceptions.
  /** What a thread throws that meets a server which is half stopped. */
  mayBeShutdownRace: Plain;
  /** A committed write failed on the server's own tree, so the response has no Stat to serialize. */
  responseWithoutStat: Plain;
  logWithoutHeader: Plain;
  /** A server that cannot load its database logs the exception, and then again as the cause of this one. */
  cannotRunPeer: Plain;
  inConnectToLeader: Plain;
  inSyncWithLeader: Plain;
  inEpochFile: Plain;
  inTransactionLog: Plain;
  inAppend: Plain;
  inLogThread: Plain;
}

/** The events of one message or exception. Most have none, and some several. */
export type Said = { readonly [kind in keyof LineEvents]?: Readonly<LineEvents[kind]> };
