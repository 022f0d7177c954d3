import { includesChange } from "./releases.ts";

/** The number of a defect in ZooKeeper's issue tracker, or a name for one that the tracker does not have. */
export type DefectId =
  | 1549
  | 1653
  | 1675
  | 2310
  | 2355
  | 2832
  | 2845
  | 2846
  | 2872
  | 3023
  | 3598
  | 3642
  | 3911
  | 4394
  | 4643
  | 4646
  | 4685
  | 4712
  | 4785
  | 4882
  | 4925
  | 5094
  | "accepted-epoch"
  | "growing-snapshot"
  | "kept-ack"
  | "leader-zxid"
  | "observer-sync"
  | "read-only"
  | "snapshot-in-place"
  | "start-zxid"
  | "sync-disk-error"
  | "torn-record"
  | "truncation"
  | "unwritten-epoch";

/**
 * The ZooKeeper defects that this model knows. Each is a switch between the code before and after the fix. They were
 * taken from the sources of the releases, and measured on stock servers where possible.
 */
export interface Defect {
  readonly id: DefectId;
  /** What goes wrong, in one sentence. */
  readonly summary: string;
  /** The impact on users, in a few words. */
  readonly loses: string;
  /** What triggers it, in a few words. */
  readonly needs: string;
  /** Releases on whose unmodified servers it was seen; absent where only the model shows it. */
  readonly seenOn?: readonly string[];
  /** The Java method whose code differs. */
  readonly method: string;
  /** The first release of each line that has the defect; absent where every release before the fix has it. */
  readonly since?: readonly string[];
  /** The first release of each line that has the fix; empty while the issue is open. */
  readonly fixedIn: readonly string[];
  /** The proposed fix that `--with` adds while the issue is open. */
  readonly proposal?: string;
}

/** The newest first. */
export const defects: readonly Defect[] = [
  {
    id: "kept-ack",
    summary:
      "A leader counts a follower's acknowledgement of a write although it has since told that follower to truncate the write.",
    loses: "acknowledged writes",
    needs: "a leader with a slow disk, a follower that restarts, and the leader's death",
    seenOn: ["3.9.5"],
    method: "Leader.startForwarding",
    fixedIn: [],
    proposal: "a leader that has a follower truncate its log forgets what that follower has acknowledged",
  },
  {
    id: "unwritten-epoch",
    summary:
      "A leader that cannot write which epoch it accepts leads that epoch anyway, and can later lead it again with other writes.",
    loses: "acknowledged writes, and a server that does not start again",
    needs: "a disk error during an election, and another election",
    method: "Leader.getEpochToPropose",
    fixedIn: [],
    proposal: "the leader writes the epoch before it sets waitingForNewEpoch to false",
  },
  {
    id: "sync-disk-error",
    summary:
      "A follower that cannot write what it synchronized keeps it in memory, and then acknowledges a new leader without it on its disk.",
    loses: "acknowledged writes",
    needs: "a disk that is full for a moment while a server joins, and crashes",
    method: "Learner.shutdown",
    // Since the fixes of ZOOKEEPER-4394 and 4785 it applies the transactions before it acknowledges the leader.
    since: ["3.9.3"],
    fixedIn: [],
    proposal:
      "after an error in syncWithLeader the database is read from the disk again, and the log is opened again",
  },
  {
    id: "observer-sync",
    summary: "An observer serves before it has applied the transactions of its synchronization.",
    loses: "time: clients wait until the observer has caught up",
    needs: "an observer that is slow while it joins",
    method: "Learner.syncWithLeader",
    fixedIn: [],
    proposal: "the fix of ZOOKEEPER-3023 for observers, too",
  },
  {
    id: "read-only",
    summary: "A server in read-only mode shows writes that were never committed, and are undone later.",
    loses: "writes that clients have read",
    needs: "readonlymode.enabled, and a leader that is cut off",
    method: "ReadOnlyZooKeeperServer.startup",
    fixedIn: [],
    proposal: "a read-only server shows what was committed before it lost its leader",
  },
  {
    id: "snapshot-in-place",
    summary:
      "A new leader writes its snapshot over the one with the same zxid, so that a crash leaves neither, and what only the snapshot had is gone.",
    loses: "acknowledged writes",
    needs: "crashes, one of them while a new leader writes its snapshot",
    seenOn: ["3.9.5"],
    method: "SnapStream.getOutputStream",
    fixedIn: [],
    proposal: "every snapshot is written to another file, synced and renamed, as one that a leader sent",
  },
  {
    id: "growing-snapshot",
    summary:
      "A snapshot that a thread still writes while its server looks for a leader gets transactions that were never committed.",
    loses: "agreement: one server keeps a write that was never committed",
    needs: "a leader is cut off while it takes a snapshot",
    method: "ZooKeeperServer.shutdown",
    // They came with the fix of ZOOKEEPER-2845, which adds the log to the database in memory.
    since: ["3.4.12", "3.5.4"],
    fixedIn: [],
    proposal: "a server waits for its snapshot before it adds the log to its database",
  },
  {
    id: "start-zxid",
    summary:
      "A new leader takes the zxid of a client's first write for the start of its epoch, and believes that it has applied that write.",
    loses: "agreement: one server lacks a write",
    needs: "a new leader that pauses while it starts",
    method: "Leader.startZkServer",
    fixedIn: [],
    proposal: "the leader sets its zxid before it starts the server",
  },
  {
    id: "accepted-epoch",
    summary:
      "A server that accepted a newer epoch, which then got no leader, cannot follow the leader of an older one.",
    loses: "a server, until the next election",
    needs: "two elections that fail",
    method: "Learner.registerWithLeader",
    fixedIn: [],
    proposal: "a leader ends its term when a server tells it of a newer epoch",
  },
  {
    id: "leader-zxid",
    summary:
      "A new leader tells its clients the zxid at which its epoch starts, and its followers refuse these clients until the next write.",
    loses: "time: clients find no other server until somebody writes",
    needs: "an election, and no writes after it",
    seenOn: ["3.9.5"],
    method: "Leader.startZkServer",
    fixedIn: [],
    proposal: "followers take over the start of the epoch with UPTODATE",
  },
  {
    id: "torn-record",
    summary:
      "After a disk error that left a part of a record, a server appends behind it, where it never reads again.",
    loses: "acknowledged writes",
    needs: "a disk that is full for a moment, and crashes",
    seenOn: ["3.4.14", "3.5.10", "3.8.6", "3.9.3", "3.9.5"],
    method: "FileTxnLog.append",
    fixedIn: [],
    proposal: "the server begins another log file after an error",
  },
  {
    id: "truncation",
    summary:
      "A server that has to truncate its log to the start of an epoch keeps the first transaction of that epoch.",
    loses: "agreement: one server keeps a write that was never committed",
    needs: "crashes, and a server that is late for an election",
    seenOn: ["3.9.5"],
    method: "FileTxnLog.truncate",
    since: ["3.5.0"],
    fixedIn: [],
    proposal: "truncating removes every transaction after the zxid",
  },
  {
    id: 5094,
    summary:
      "A follower that loses its leader in the middle of TRUNC keeps transactions in memory that are not on its disk.",
    loses: "acknowledged writes",
    needs: "a follower loses its leader twice while it synchronizes, and crashes",
    method: "Learner.shutdown",
    fixedIn: [],
    proposal: "pull request 2459: the database is read from the disk again",
  },
  {
    id: 4925,
    summary:
      "A server that was synchronized by DIFF leaves those transactions out when it later leads and synchronizes others.",
    loses: "acknowledged writes on one server, forever",
    needs: "crashes",
    seenOn: ["3.9.3"],
    method: "ZooKeeperServer.processTxn",
    since: ["3.9.3"],
    fixedIn: ["3.9.4"],
  },
  {
    id: 4882,
    summary:
      "A disk error leaves a hole or a torn record in the transaction log, and acknowledged writes are lost.",
    loses: "acknowledged writes",
    needs: "a disk error",
    seenOn: ["3.4.14", "3.5.10", "3.7.2", "3.8.6", "3.9.3", "3.9.4", "3.9.5"],
    method: "ZKDatabase.fastForwardDataBase",
    fixedIn: [],
    proposal: "pull request 2268: a database that is ahead of the disk is read from the disk again",
  },
  {
    id: 4785,
    summary:
      "A follower acknowledges a new leader before the synchronized transactions are in its memory, and can later lead without them.",
    loses: "writes that clients have read",
    needs: "a leader dies while it synchronizes a follower",
    seenOn: ["3.8.6", "3.9.2"],
    method: "Learner.syncWithLeader",
    fixedIn: ["3.9.3"],
  },
  {
    id: 4712,
    summary:
      "The log thread outlives its server's term and later appends transactions that were never committed.",
    loses: "acknowledged writes",
    needs: "a slow disk, and an election",
    seenOn: ["3.4.14", "3.5.8", "3.5.9", "3.5.10", "3.6.2", "3.6.4", "3.7.2", "3.8.0", "3.8.6", "3.9.2"],
    method: "LearnerZooKeeperServer.shutdown",
    fixedIn: ["3.9.3"],
  },
  {
    id: 4685,
    summary:
      "A follower acknowledges a proposal before it acknowledges NEWLEADER, so the leader gets no quorum and ends its term.",
    loses: "time: a leader has to be elected again",
    needs: "an election while writes wait",
    method: "Learner.syncWithLeader",
    // They came with the fix of ZOOKEEPER-3911, as 4646 and 4394 did.
    since: ["3.5.10", "3.6.3", "3.7.0"],
    fixedIn: ["3.8.5", "3.9.2"],
  },
  {
    id: 4646,
    summary:
      "A follower acknowledges a new leader while the synchronized transactions still wait for the disk, so that a crash loses them.",
    loses: "writes that clients have read",
    needs: "a slow disk, and crashes",
    seenOn: ["3.5.10", "3.6.4", "3.7.2", "3.8.0", "3.8.4", "3.9.1"],
    method: "Learner.syncWithLeader",
    since: ["3.5.10", "3.6.3", "3.7.0"],
    fixedIn: ["3.8.5", "3.9.2"],
  },
  {
    id: 4643,
    summary:
      "A follower writes the new epoch before the transactions of its synchronization, so that a crash lets it lead without them.",
    loses: "acknowledged writes",
    needs: "crashes",
    seenOn: ["3.5.10", "3.6.4", "3.7.2", "3.8.0", "3.8.4", "3.9.1"],
    method: "Learner.syncWithLeader",
    fixedIn: ["3.8.5", "3.9.2"],
  },
  {
    id: 4394,
    summary:
      "A commit that arrives while a follower synchronizes ends the follower with a NullPointerException.",
    loses: "time: a follower has to join again",
    needs: "a write while a server joins",
    seenOn: ["3.5.10", "3.6.4", "3.7.2", "3.8.0", "3.8.4", "3.8.6", "3.9.1", "3.9.2"],
    method: "Learner.syncWithLeader",
    since: ["3.5.10", "3.6.3", "3.7.0"],
    fixedIn: ["3.9.3"],
  },
  {
    id: 3911,
    summary:
      "A follower acknowledges a new leader before the synchronized transactions are on its disk, so that a crash loses them.",
    loses: "writes that clients have read",
    needs: "crashes",
    seenOn: ["3.4.14", "3.5.8", "3.6.2"],
    method: "Learner.syncWithLeader",
    fixedIn: ["3.5.10", "3.6.3", "3.7.0"],
  },
  {
    id: 3642,
    summary:
      "A follower that loses its leader after SNAP keeps the snapshot in memory and not on its disk, so that its log gets a hole.",
    loses: "acknowledged writes",
    needs: "a leader dies while it sends a snapshot, and crashes",
    seenOn: ["3.6.2"],
    method: "Learner.shutdown",
    fixedIn: ["3.5.10", "3.6.3", "3.7.0"],
  },
  {
    id: 3598,
    summary:
      "A commit that a follower was applying when it lost its leader is applied again later, over newer writes to the same znode.",
    loses: "agreement: one server has an old value",
    needs: "a server that is slow while it loses its leader",
    method: "CommitProcessor.shutdown",
    // The fix was merged and reverted in November 2019.
    fixedIn: [],
    proposal: "pull request 1130: the server waits for its CommitProcessor, or exits",
  },
  {
    id: 3023,
    summary: "A follower serves before it has applied the transactions of its synchronization.",
    loses: "time: clients wait until the follower has caught up",
    needs: "a server that is slow while it joins",
    seenOn: ["3.8.4", "3.9.2"],
    method: "Learner.syncWithLeader",
    fixedIn: ["3.9.3"],
  },
  {
    id: 2872,
    summary: "A follower that received a snapshot does not sync it to its disk, and loses it with the power.",
    loses: "acknowledged writes",
    needs: "a power cut",
    method: "Learner.syncWithLeader",
    fixedIn: ["3.5.10", "3.6.0"],
  },
  {
    id: 2846,
    summary:
      "A leader that synchronizes a follower from its log files sends what was never committed, or leaves out what it got by a snapshot.",
    loses: "acknowledged writes on one server, forever",
    needs: "elections, a slow connection, and crashes",
    seenOn: ["3.9.5"],
    method: "ZKDatabase.getProposalsFromTxnLog",
    since: ["3.5.0"],
    fixedIn: [],
    proposal: "the leader sends a snapshot, as with snapshotSizeFactor=-1",
  },
  {
    id: 2845,
    summary: "A deposed leader keeps a transaction that was never committed, and serves it after a restart.",
    loses: "agreement: one server keeps a write that was never committed",
    needs: "a leader is cut off, and crashes later",
    seenOn: ["3.4.10", "3.4.11", "3.5.3"],
    method: "ZooKeeperServer.shutdown",
    since: ["3.4.10", "3.5.3"],
    fixedIn: ["3.4.12", "3.5.4"],
  },
  {
    id: 2832,
    summary:
      "A follower that receives a snapshot keeps newer transactions in its log, and applies them after a restart.",
    loses: "agreement: one server keeps a write that was never committed",
    needs: "crashes",
    method: "LearnerHandler.run",
    // The tracker has it open. 3.5 sends TRUNC instead of the snapshot.
    fixedIn: ["3.5.0"],
  },
  {
    id: 2355,
    summary:
      "A follower that loses its leader in the middle of DIFF believes that it has all of it, so that an ephemeral znode survives its session.",
    loses: "acknowledged writes",
    needs: "a leader dies while it synchronizes a follower",
    seenOn: ["3.4.10", "3.5.3"],
    method: "Learner.syncWithLeader",
    fixedIn: ["3.4.11", "3.5.4"],
  },
  {
    id: 2310,
    summary:
      "A snapshot that is not synced to the disk is lost with the power, and so are the transactions that the log lacks.",
    loses: "acknowledged writes",
    needs: "a power cut after an election",
    method: "FileTxnSnapLog.save",
    fixedIn: [],
    proposal: "every snapshot is synced to the disk",
  },
  {
    id: 1675,
    summary: "A leader that its followers have left answers sync, and reads that follow it see old data.",
    loses: "time: reads are old although the client called sync",
    needs: "a leader is cut off",
    seenOn: ["3.9.5"],
    method: "Leader.processSync",
    fixedIn: [],
    proposal: "a leader asks a quorum before it answers sync",
  },
  {
    id: 1653,
    summary:
      "A server that ends after it logged transactions of a new epoch, and before it wrote the epoch, refuses to start.",
    loses: "a server, until somebody repairs its disk",
    needs: "a crash while a server joins",
    method: "QuorumPeer.loadDataBase",
    since: ["3.5.0"],
    fixedIn: [],
    proposal: "the server takes the epoch of its last transaction, as 3.4 does",
  },
  {
    id: 1549,
    summary: "A server that has to truncate its log keeps the truncated transactions in its snapshot.",
    loses: "agreement: one server keeps a write that was never committed",
    needs: "crashes",
    seenOn: ["3.8.6", "3.9.5"],
    method: "ZKDatabase.truncateLog",
    fixedIn: [],
    proposal: "truncating also removes the snapshots that hold more",
  },
];

/** "ZOOKEEPER-4925", or the model's own name of a defect that the tracker does not have. */
export function nameOfDefect(id: DefectId): string {
  return typeof id === "number" ? `ZOOKEEPER-${id}` : id;
}

/** True if a release, such as "3.9.3", has the fix of a defect. */
export function isFixedIn(release: string, { fixedIn }: Pick<Defect, "fixedIn">): boolean {
  return includesChange(release, fixedIn);
}

/** True if a release has a defect. */
export function hasDefect(release: string, { since, fixedIn }: Pick<Defect, "since" | "fixedIn">): boolean {
  return (since === undefined || includesChange(release, since)) && !includesChange(release, fixedIn);
}
