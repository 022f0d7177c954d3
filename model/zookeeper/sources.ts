import type { Breakpoint } from "../breakpoint.ts";
import { electionSources } from "../fast-leader-election/sources.ts";
import type { Source } from "../specification/index.ts";
import { javaSource, zabPaper } from "../zookeeper-sources.ts";

const { discovery, synchronization, broadcast } = zabPaper;

const run = javaSource("quorum/QuorumPeer.run", 1427);
const lead = javaSource("quorum/Leader.lead", 632);
const getEpochToPropose = javaSource("quorum/Leader.getEpochToPropose", 1462);
const loadData = javaSource("ZooKeeperServer.loadData", 520);
const learnerHandler = javaSource("quorum/LearnerHandler.run", 463);
const syncWithLeader = javaSource("quorum/Learner.syncWithLeader", 570);
const log = javaSource("SyncRequestProcessor.run", 156);
const commit = javaSource("quorum/CommitProcessor.run", 197);
const takeSnapshot = javaSource("ZooKeeperServer.takeSnapshot", 570);
const loadDataBase = javaSource("quorum/QuorumPeer.loadDataBase", 1147);

/** Where each action appears in ZooKeeper, and in the paper if it is a part of Zab. */
export const sources: { readonly [action: string]: readonly Source[] } = {
  ...electionSources,
  LookForLeader: [run],
  Elect: [discovery, javaSource("quorum/FastLeaderElection.lookForLeader", 913), lead],
  DiskErrorInGetEpochToPropose: [discovery, getEpochToPropose],
  CrashInLoadData: [lead, loadData],
  CrashInDiscovery: [discovery, getEpochToPropose],
  FollowLeader: [discovery, javaSource("quorum/Follower.followLeader", 71), learnerHandler],
  QueueNewLeader: [synchronization, learnerHandler],
  SyncWithLeader: [synchronization, syncWithLeader],
  AckProposalBeforeNewLeader: [synchronization, syncWithLeader, log],
  CrashInNewLeader: [synchronization, syncWithLeader],
  DiskErrorInNewLeader: [synchronization, syncWithLeader],
  Propose: [broadcast, javaSource("quorum/Leader.propose", 1288)],
  ProposeInStartZkServer: [broadcast, javaSource("quorum/Leader.startZkServer", 1563)],
  LeaderSyncRequestProcessor: [broadcast, log],
  ProcessAck: [broadcast, learnerHandler, javaSource("quorum/Leader.processAck", 1047)],
  ProcessPacket: [broadcast, javaSource("quorum/Follower.processPacket", 156)],
  SyncRequestProcessor: [broadcast, log],
  OrphanedSyncRequestProcessor: [log],
  CommitProcessor: [broadcast, commit],
  LeaderCommitProcessor: [broadcast, commit],
  OrphanedCommitProcessor: [commit],
  ProcessConnectRequest: [
    javaSource("ZooKeeperServer.processConnectRequest", 1467),
    javaSource("quorum/Learner.validateSession", 164),
  ],
  RevalidateSession: [learnerHandler, javaSource("quorum/Leader.revalidateSession", 1770)],
  Revalidate: [javaSource("quorum/Learner.revalidate", 874)],
  SubmitRequest: [javaSource("ZooKeeperServer.submitRequest", 1208)],
  FollowerRequestProcessor: [javaSource("quorum/FollowerRequestProcessor.run", 64)],
  SubmitLearnerRequest: [learnerHandler],
  PrepRequestProcessor: [
    javaSource("PrepRequestProcessor.run", 137),
    javaSource("SessionTrackerImpl.checkSession", 308),
  ],
  StartSnapshotThread: [log, takeSnapshot],
  FinishSnapshotThread: [takeSnapshot],
  Crash: [loadDataBase],
  PowerCut: [loadDataBase],
  Upgrade: [loadDataBase],
  Depart: [run],
  Depose: [lead],
  NoticeLostQuorum: [lead],
  DiskError: [log, javaSource("ZooKeeperCriticalThread.handleException", 48)],
  ReadWithoutLeader: [javaSource("quorum/ReadOnlyZooKeeperServer.startup", 74)],
};

/** For each action that no message reveals: where a real server must stop or fail to take it. */
export const breakpoints: { readonly [action: string]: Breakpoint } = {
  DiskErrorInGetEpochToPropose: { method: "QuorumPeer.setAcceptedEpoch", fails: "at once" },
  CrashInLoadData: { method: "FileSnap.serialize", at: "after getOutputStream" },
  QueueNewLeader: { method: "LearnerHandler.run", at: "after syncFollower" },
  AckProposalBeforeNewLeader: { method: "Learner.syncWithLeader", at: "before writePacket" },
  CrashInNewLeader: { method: "Learner.syncWithLeader", at: "before setCurrentEpoch" },
  DiskErrorInNewLeader: { method: "FileTxnLog.commit", fails: "at once" },
  ProposeInStartZkServer: { method: "Leader.startZkServer", at: "after startup" },
  LeaderSyncRequestProcessor: { method: "SyncRequestProcessor.run", at: "before append" },
  SyncRequestProcessor: { method: "SyncRequestProcessor.run", at: "before append" },
  CommitProcessor: { method: "CommitProcessor.processWrite" },
  LeaderCommitProcessor: { method: "CommitProcessor.processWrite" },
  OrphanedCommitProcessor: { method: "CommitProcessor.processWrite" },
  FollowerRequestProcessor: { method: "FollowerRequestProcessor.run", at: "before request" },
  PrepRequestProcessor: { method: "PrepRequestProcessor.pRequest" },
  StartSnapshotThread: { method: "ZooKeeperServer.takeSnapshot" },
  FinishSnapshotThread: { method: "FileTxnSnapLog.save", at: "before serialize" },
  DiskError: { method: "FileTxnLog.append", fails: "at once" },
};
