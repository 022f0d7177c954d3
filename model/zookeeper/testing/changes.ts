/*
 * How the modelled Java methods differ between ZooKeeper's releases, and what the model makes of that.
 * Without this audit, an old release's model silently has every fix that nobody has recorded.
 *
 * Method: take the body of each of `auditedMethods` at each of `auditedReleases`, from its tag or else from
 * its sources on Maven Central. Strip comments, layout, strings, logging and metrics. Compare each release
 * with the one before it in its line, and a line's first release with one of the line before. `git log -S`
 * or a defect's record names the issue. A language model read the differences and labelled them; no label was
 * tested by an exploration or on servers.
 *
 * Not covered: any other method, even if one of these calls it, such as `PrepRequestProcessor.pRequest`,
 * `RequestThrottler`, `QuorumCnxManager` and `SnapStream`; and behaviour that is the same in all releases.
 *
 * These differences have no row, because the model has nothing that they could change:
 *
 * - renaming, moved code, types, character sets, clocks, JMX, exit codes, and hooks for tests;
 * - the bytes of packets and files: digests, compression, padding, and when to roll, flush or take a snapshot;
 * - when sockets are closed, when a learner's handler is registered, and limits on connections and syncs;
 * - kinds of requests, ACLs, watches, and local or expired sessions. That is nearly all that changed in
 *   `FinalRequestProcessor.processRequest` and `DataTree.processTxn`.
 */

/** One string for each line. To add a release, compare its methods first. */
export const auditedReleases: readonly string[] = [
  "3.4.10 3.4.11 3.4.12 3.4.13 3.4.14",
  "3.5.3 3.5.4 3.5.5 3.5.6 3.5.7 3.5.8 3.5.9 3.5.10",
  "3.6.0 3.6.1 3.6.2 3.6.3 3.6.4",
  "3.7.0 3.7.1 3.7.2",
  "3.8.0 3.8.1 3.8.2 3.8.3 3.8.4 3.8.5 3.8.6 3.8.7",
  "3.9.0 3.9.1 3.9.2 3.9.3 3.9.4 3.9.5 3.9.6 3.9.7",
  "3.10.0",
].flatMap((line) => line.split(" "));

/** By class, with all overloads. Some exist only in some releases. `WorkerReceiver` is a whole class. */
export const auditedMethods = {
  AckRequestProcessor: ["processRequest"],
  CommitProcessor: ["processWrite", "run", "shutdown"],
  DataTree: ["processTxn"],
  FastLeaderElection: [
    "checkLeader",
    "getVoteTracker",
    "lookForLeader",
    "ooePredicate",
    "receivedFollowingNotification",
    "receivedLeadingNotification",
    "termPredicate",
    "totalOrderPredicate",
    "WorkerReceiver",
  ],
  FileSnap: ["deserialize", "serialize"],
  FileTxnIterator: ["init", "next"],
  FileTxnLog: ["append", "commit", "truncate"],
  FileTxnSnapLog: ["fastForwardFromEdits", "restore", "save", "truncateLog"],
  FinalRequestProcessor: ["processRequest"],
  Follower: ["followLeader", "processPacket"],
  FollowerRequestProcessor: ["run"],
  FollowerZooKeeperServer: ["appendRequest", "commit", "logRequest", "shutdown"],
  Leader: [
    "getEpochToPropose",
    "lead",
    "processAck",
    "propose",
    "revalidateSession",
    "shutdown",
    "startForwarding",
    "startZkServer",
    "tryToCommit",
    "waitForEpochAck",
    "waitForNewLeaderAck",
  ],
  LeaderSessionTracker: ["checkSession", "setOwner"],
  Learner: [
    "enforceContinuousProposal",
    "registerWithLeader",
    "request",
    "revalidate",
    "shutdown",
    "syncWithLeader",
    "validateSession",
    "writePacket",
    "writePacketNow",
  ],
  LearnerHandler: ["queueCommittedProposals", "run", "syncFollower"],
  LearnerZooKeeperServer: ["revalidateSession", "shutdown", "shutdownComponents"],
  Observer: ["observeLeader", "processPacket"],
  ObserverZooKeeperServer: ["commitRequest", "shutdown"],
  PrepRequestProcessor: ["run"],
  QuorumPeer: [
    "getLastLoggedZxid",
    "loadDataBase",
    "run",
    "setAcceptedEpoch",
    "setCurrentEpoch",
    "updateElectionVote",
  ],
  ReadOnlyZooKeeperServer: ["shutdown", "shutdownComponents", "startup"],
  SendAckRequestProcessor: ["processRequest"],
  SessionTrackerImpl: ["checkSession"],
  StateSummary: ["isMoreRecentThan"],
  SyncRequestProcessor: ["flush", "run", "shutdown"],
  ToBeAppliedRequestProcessor: ["processRequest"],
  Vote: ["equals"],
  ZKDatabase: [
    "addCommittedProposal",
    "append",
    "clear",
    "commit",
    "deserializeSnapshot",
    "fastForwardDataBase",
    "getProposalsFromTxnLog",
    "loadDataBase",
    "truncateLog",
  ],
  ZooKeeperCriticalThread: ["handleException"],
  ZooKeeperServer: [
    "canShutdown",
    "loadData",
    "processConnectRequest",
    "processTxn",
    "reopenSession",
    "shutdown",
    "shutdownComponents",
    "startdata",
    "startServing",
    "startup",
    "startupWithServerState",
    "submitRequest",
    "takeSnapshot",
  ],
} as const;

type Audited = typeof auditedMethods;
type Method = { [Class in keyof Audited]: `${Class}.${Audited[Class][number]}` }[keyof Audited];

interface Change {
  /** The number of the ZOOKEEPER issue that the commit names; absent if it was not traced. */
  readonly issue?: number;
  /** As for `includesChange`. "3.5.0" stands for any difference between 3.4 and 3.5.3. */
  readonly firsts: readonly string[];
  /** The main ones. */
  readonly methods: readonly Method[];
}

/** Modelled by `code.fixed`. A commit can fix other issues than the one that it names. */
export const fixChanges: readonly (Change & { readonly fixes: readonly string[] })[] = [
  {
    issue: 2355,
    firsts: ["3.4.11", "3.5.4"],
    methods: ["Learner.syncWithLeader"],
    fixes: ["ZOOKEEPER-2355"],
  },
  {
    issue: 2845,
    firsts: ["3.4.12", "3.5.4"],
    methods: ["ZooKeeperServer.shutdown", "ZKDatabase.fastForwardDataBase"],
    fixes: ["ZOOKEEPER-2845"],
  },
  { issue: 1413, firsts: ["3.5.0"], methods: ["LearnerHandler.syncFollower"], fixes: ["ZOOKEEPER-2832"] },
  {
    issue: 2872,
    firsts: ["3.5.10", "3.6.0"],
    methods: ["Learner.syncWithLeader", "FileSnap.serialize"],
    fixes: ["ZOOKEEPER-2872"],
  },
  { issue: 2418, firsts: ["3.6.0"], methods: ["LearnerHandler.syncFollower"], fixes: ["ZOOKEEPER-2418"] },
  {
    issue: 3642,
    firsts: ["3.5.10", "3.6.3", "3.7.0"],
    methods: ["Learner.shutdown", "ZooKeeperServer.shutdown"],
    fixes: ["ZOOKEEPER-3642"],
  },
  {
    issue: 3911,
    firsts: ["3.5.10", "3.6.3", "3.7.0"],
    methods: ["Learner.syncWithLeader", "ZooKeeperServer.startup"],
    fixes: ["ZOOKEEPER-3911"],
  },
  {
    issue: 4785,
    firsts: ["3.8.5", "3.9.2"],
    methods: ["Learner.syncWithLeader"],
    fixes: ["ZOOKEEPER-4643", "ZOOKEEPER-4646", "ZOOKEEPER-4685"],
  },
  {
    issue: 4394,
    firsts: ["3.9.3"],
    methods: ["Learner.syncWithLeader"],
    fixes: ["ZOOKEEPER-3023", "ZOOKEEPER-4394", "ZOOKEEPER-4785"],
  },
  {
    issue: 4712,
    firsts: ["3.9.3"],
    methods: ["ZooKeeperServer.shutdown", "LearnerZooKeeperServer.shutdown"],
    fixes: ["ZOOKEEPER-4712"],
  },
  {
    issue: 4925,
    firsts: ["3.9.4"],
    methods: ["Learner.syncWithLeader", "ZKDatabase.addCommittedProposal"],
    fixes: ["ZOOKEEPER-4925"],
  },
];

/** Modelled by another member of `Code`. */
export const flagChanges: readonly (Change & {
  readonly flag: "is34" | "locksSnapshots" | "keepsSyncMode";
})[] = [
  {
    issue: 1413,
    firsts: ["3.5.0"],
    methods: ["LearnerHandler.syncFollower", "LearnerHandler.queueCommittedProposals"],
    flag: "is34",
  },
  { issue: 107, firsts: ["3.5.0"], methods: ["Learner.syncWithLeader"], flag: "is34" },
  { firsts: ["3.5.0"], methods: ["ZooKeeperServer.loadData", "QuorumPeer.loadDataBase"], flag: "is34" },
  {
    issue: 3459,
    firsts: ["3.5.10"],
    methods: ["Learner.syncWithLeader", "Learner.shutdown"],
    flag: "keepsSyncMode",
  },
  { issue: 4571, firsts: ["3.9.0"], methods: ["ZooKeeperServer.takeSnapshot"], flag: "locksSnapshots" },
  { issue: 4858, firsts: ["3.9.4"], methods: ["ZooKeeperServer.takeSnapshot"], flag: "locksSnapshots" },
];

/** Not modelled, although they change modelled behaviour. docs/limits.md lists them for users. */
export const gaps: readonly (Change & {
  readonly issue: number;
  readonly gap: string;
  readonly onlyWith?: "rounds" | "3.4";
})[] = [
  {
    issue: 3701,
    firsts: ["3.5.7", "3.6.0"],
    methods: ["FileTxnSnapLog.truncateLog"],
    gap: "Before, a server survives a failed TRUNC, and silently skips its snapshots. In the model it exits.",
  },
  {
    issue: 3104,
    firsts: ["3.5.5"],
    methods: ["LearnerHandler.run"],
    gap: "Before, NEWLEADER is queued ahead of commits that the snapshot has. The model's SNAP is atomic.",
  },
  {
    issue: 2959,
    firsts: ["3.4.13", "3.5.4"],
    methods: ["Leader.getEpochToPropose", "Leader.waitForEpochAck"],
    gap: "Before, observers count towards the quorum of a new epoch. In the model they never do.",
  },
  {
    issue: 2307,
    firsts: ["3.5.8", "3.6.3", "3.7.0"],
    methods: ["QuorumPeer.setAcceptedEpoch", "QuorumPeer.setCurrentEpoch"],
    gap: "Before, an epoch that could not be written stays in memory. The model has only the disk's.",
  },
  {
    issue: 3140,
    firsts: ["3.6.0"],
    methods: ["LearnerHandler.syncFollower", "LearnerHandler.run"],
    gap: "Before, forwarding after SNAP starts at the learner's zxid, so 3.4 can skip a proposal.",
    onlyWith: "3.4",
  },
  {
    issue: 107,
    firsts: ["3.5.0"],
    methods: ["Leader.processAck", "Leader.tryToCommit"],
    gap: "3.4 commits any proposal that has a quorum. The model commits only the oldest one.",
  },
  {
    issue: 1818,
    firsts: ["3.5.5"],
    methods: ["FastLeaderElection.lookForLeader", "Vote.equals"],
    gap: "3.5.3 and 3.5.4, unlike 3.4, ignore the round and zxid of a finished election.",
    onlyWith: "rounds",
  },
  {
    issue: 3537,
    firsts: ["3.6.0"],
    methods: ["FastLeaderElection.lookForLeader"],
    gap: "Before, the leader's own vote is looked up among those of finished elections.",
    onlyWith: "rounds",
  },
];

/** Without effect on the model. The reason is a feature that it lacks, or what holds in it. */
export const otherChanges: readonly (Change & { readonly reason: string })[] = [
  {
    issue: 4269,
    firsts: ["3.5.10", "3.6.3", "3.7.1", "3.8.0"],
    methods: ["QuorumPeer.loadDataBase"],
    reason: "no crash within the write of an epoch",
  },
  {
    issue: 2325,
    firsts: ["3.5.3"],
    methods: ["FileTxnSnapLog.restore"],
    reason: "no server loses all its snapshots",
  },
  { issue: 3056, firsts: ["3.5.6"], methods: ["FileTxnSnapLog.restore"], reason: "snapshot.trust.empty" },
  {
    issue: 3781,
    firsts: ["3.5.10", "3.6.4", "3.7.0"],
    methods: ["Learner.syncWithLeader"],
    reason: "snapshot.trust.empty",
  },
  {
    issue: 261,
    firsts: ["3.6.0"],
    methods: ["FileTxnSnapLog.restore", "Leader.waitForEpochAck", "FastLeaderElection.lookForLeader"],
    reason: "no disk is wiped",
  },
  { issue: 3082, firsts: ["3.6.0"], methods: ["FileTxnSnapLog.save"], reason: "no disk error in a snapshot" },
  { issue: 3127, firsts: ["3.5.5"], methods: ["DataTree.processTxn"], reason: "a transaction has no parts" },
  {
    issue: 107,
    firsts: ["3.5.0"],
    methods: [
      "Learner.syncWithLeader",
      "Leader.lead",
      "Leader.propose",
      "Follower.processPacket",
      "QuorumPeer.run",
    ],
    reason: "reconfiguration",
  },
  {
    issue: 3829,
    firsts: ["3.5.9", "3.6.2"],
    methods: ["Learner.syncWithLeader", "Leader.startZkServer"],
    reason: "reconfiguration",
  },
  {
    issue: 2988,
    firsts: ["3.4.13", "3.5.4"],
    methods: ["FastLeaderElection.lookForLeader"],
    reason: "all votes name voters",
  },
  {
    issue: 3769,
    firsts: ["3.5.8", "3.6.1"],
    methods: ["FastLeaderElection.WorkerReceiver"],
    reason: "no malformed votes",
  },
  {
    issue: 3109,
    firsts: ["3.6.0"],
    methods: ["Leader.getEpochToPropose"],
    reason: "only shortens a timeout",
  },
  {
    issue: 3922,
    firsts: ["3.8.0"],
    methods: ["FastLeaderElection.lookForLeader", "Leader.lead"],
    reason: "the oracle",
  },
  {
    issue: 3140,
    firsts: ["3.6.0"],
    methods: ["Follower.followLeader", "Follower.processPacket", "Observer.observeLeader"],
    reason: "observers that follow a follower",
  },
  {
    issue: 3575,
    firsts: ["3.6.3", "3.7.0"],
    methods: ["Learner.writePacket"],
    reason: "optional asynchronous sending, in the same order",
  },
  {
    firsts: ["3.5.0"],
    methods: ["CommitProcessor.shutdown"],
    reason: "waits for its workers, but with a timeout, so a commit can still be orphaned",
  },
  { issue: 2024, firsts: ["3.6.0"], methods: ["CommitProcessor.run"], reason: "commits keep their order" },
  {
    issue: 4537,
    firsts: ["3.6.4", "3.7.2", "3.8.1"],
    methods: ["CommitProcessor.run"],
    reason: "a lost wake-up only delays a commit",
  },
  {
    issue: 3243,
    firsts: ["3.6.0"],
    methods: ["ZooKeeperServer.submitRequest"],
    reason: "the model's requests have passed the throttler",
  },
  {
    issue: 3683,
    firsts: ["3.7.0"],
    methods: ["Leader.propose", "FollowerRequestProcessor.run", "SyncRequestProcessor.run"],
    reason: "no request is throttled",
  },
  {
    issue: 4571,
    firsts: ["3.9.0"],
    methods: ["ZooKeeperServer.submitRequest", "ZKDatabase.deserializeSnapshot"],
    reason: "the admin server's restore",
  },
];
