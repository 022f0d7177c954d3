/*
 * The rules that servers can break, one row for each. The value is its `Nature`: "data" if correct code on
 * wrong data can cause the finding, and "conduct" if only wrong code can.
 */

/** In transaction logs and snapshots. */
export const diskKinds = {
  /** zabcheck could not read a transaction log. */
  "unread-log": "conduct",
  /** A snapshot or another file is not valid, and was left out. */
  "ignored-file": "conduct",
  /** A log ends in the middle of a record or of its header. */
  "torn-log": "conduct",
  /** A record has a wrong checksum, or cannot be decoded. */
  "damaged-log": "conduct",
  /** Complete records follow the point at which the server stops reading. */
  "records-behind-end": "data",
  /** acceptedEpoch is below currentEpoch. */
  "accepted-epoch-behind": "conduct",
  /** currentEpoch is below the epoch of the newest transaction. */
  "current-epoch-behind": "conduct",
  /** A transaction follows one with a greater zxid. */
  "logged-out-of-order": "data",
  /** A log has the same transactions a second time. */
  "logged-twice": "conduct",
  /** One log has two different transactions with one zxid. */
  "zxid-logged-differently": "conduct",
  /** Two servers have different transactions with one zxid. */
  "conflicting-transactions": "conduct",
  /** Two logs share a transaction, and differ before it. */
  "prefixes-differ": "data",
  /** A log lacks transactions, and has later ones of the same epoch. */
  "hole-in-log": "data",
  /** A log lacks the last committed transactions of an epoch, and continues with a later epoch. */
  "epoch-end-missing": "data",
  /** A log keeps a transaction that a later epoch skipped. */
  "uncommitted-kept": "data",
  /** A log does not build the tree whose digest the leader logged. */
  "digest-unexplained": "data",
  /** A snapshot has another tree than the server's own log builds. */
  "snapshot-differs-from-log": "data",
  /** Two servers have different trees at one zxid. */
  "trees-differ": "data",
  /** Two files note different digests for one zxid. */
  "digests-differ": "data",
  /** Two snapshots of one zxid have different znodes. */
  "snapshots-differ": "data",
  /** Fewer servers than a quorum have an acknowledged write. */
  "write-not-on-quorum": "data",
  /** A server has logged later transactions without an acknowledged write. */
  "write-skipped": "data",
  /** A server's tree lacks the effect of an acknowledged write. */
  "write-without-effect": "data",
  /** The zxid of an acknowledged write names another transaction. */
  "write-replaced": "conduct",
  /** A write that a server refused is in a log. */
  "failed-write-logged": "conduct",
} as const;

/** In the messages between the servers. */
export const messageKinds = {
  /** A server names another last zxid than its own messages imply. */
  "history-changed": "data",
  /** A leader leaves transactions of its history out of a synchronization. */
  "sync-omits-transactions": "data",
  /** A leader gives or leaves a learner transactions that its own history lacks. */
  "sync-keeps-transactions": "data",
  /**
   * A follower lacks a transaction that it had to truncate, although its leader counted on its
   * acknowledgement.
   */
  "counted-ack-truncated": "conduct",
  /** A follower lacks a transaction that it had to truncate, although its leader had committed it. */
  "commit-truncated": "conduct",
  /** A message of the handshake comes twice, too early or too late. */
  "handshake-out-of-order": "conduct",
  /** Two proposals have one zxid and different contents. */
  "conflicting-proposals": "data",
  /** The steps that explain the messages break an invariant of the model of ZAB. */
  "invariant-broken": "data",
  /** A leader chooses between DIFF, TRUNC and SNAP otherwise than the model of its release. */
  "wrong-sync-mode": "conduct",
  /** A follower's acknowledgement names another epoch than its own messages imply. */
  "wrong-current-epoch": "conduct",
  /** A follower acknowledges a proposal before it acknowledges NEWLEADER. */
  "ack-before-newleader": "conduct",
  /** A server names an older accepted epoch than before. */
  "accepted-epoch-forgotten": "conduct",
  /** A leader counts an observer in its quorum. */
  "observer-in-quorum": "conduct",
  /** A server names an accepted epoch that nobody proposed to it. */
  "accepted-epoch-invented": "conduct",
  /** A message that names an epoch has a counter in its zxid. */
  "malformed-epoch": "conduct",
  /** A leader proposes another epoch than the next after those of its quorum. */
  "wrong-new-epoch": "conduct",
  /** NEWLEADER names another epoch than the leader proposed. */
  "wrong-leader-epoch": "conduct",
  /** A leader sends NEWLEADER without DIFF, TRUNC or SNAP. */
  "newleader-before-sync": "conduct",
  /** A leader begins the next phase before a quorum has answered. */
  "phase-without-quorum": "conduct",
  /** A follower acknowledges an UPTODATE that was not sent to it. */
  "ack-before-uptodate": "conduct",
  /** A follower acknowledges something else than its next proposal. */
  "ack-out-of-order": "conduct",
  /** A leader commits something else than its next proposal. */
  "commit-out-of-order": "conduct",
  /** A leader commits a proposal that no quorum has acknowledged. */
  "commit-without-quorum": "conduct",
  /** Any other message that the model of Zab does not allow. */
  "impossible-message": "conduct",
  /** A follower acknowledges a proposal that it has not synced to its disk. */
  "unsynced-ack": "conduct",
} as const;

/** In an episode of one server among modelled peers. */
export const episodeKinds = {
  /** The server sends another packet than the next one that the model allows. */
  "wrong-packet": "conduct",
  /** The right packet or vote has a wrong field. */
  "wrong-field": "conduct",
  /** It closes a connection without a reason. */
  "hangs-up": "conduct",
  /** It does not do what it must do next. */
  "no-answer": "conduct",
  /** Its process ends, or does not start. */
  exits: "conduct",
  /** It sends another vote than the model, or ends an election without a quorum. */
  "wrong-vote": "conduct",
  /** It votes with another history than its files hold. */
  "vote-differs-from-files": "conduct",
  /** As a leader, it would leave a learner with another history than its own. */
  "wrong-sync": "conduct",
  /** As a leader, it has a learner truncate a committed transaction. */
  "truncates-committed": "conduct",
  /** It acknowledges, or counts itself for, something that is not in its files. */
  "sent-before-written": "conduct",
  /** A power cut would lose something that it has acknowledged. */
  "files-not-synced": "conduct",
  /** After a term, its files lack something that it has acknowledged, or have an epoch without its history. */
  "files-lose-too-much": "conduct",
  /** Its files keep what it had to truncate. */
  "files-keep-too-much": "conduct",
  /** Its files hold no history at all: they have a hole, or a wrong record or snapshot. */
  "files-inconsistent": "conduct",
  /** Its client gets a wrong response, or one that comes too early. */
  "wrong-response": "conduct",
  /** It answers as the model allows, but otherwise than its baseline. */
  "differs-from-baseline": "conduct",
} as const;

export type EpisodeFindingKind = keyof typeof episodeKinds;

/** In what a server logs as text. */
export const logKinds = {
  /** An error that is neither routine nor the effect of a fault. */
  "unknown-error": "conduct",
  /** A routine error or warning keeps recurring, more often than faults or clients explain. */
  "repeated-error": "conduct",
  /** A message that always has fields has yielded none, so the log's layout is not understood. */
  "unread-layout": "conduct",
  /** A thread met a java.lang.Error, such as an OutOfMemoryError. */
  "jvm-error": "conduct",
  /** The exception of a known defect, which runs tolerate. */
  "known-exception": "conduct",
  /** A line that matches one of the user's patterns. */
  "user-pattern": "conduct",
  /** The server's tree has another digest than the leader's. */
  "digest-mismatch": "data",
  /** A committed write failed on the server's own tree. */
  "commit-failed": "data",
  /** The server warns that its log repeats transactions, or has them out of order. */
  "zxid-order-warning": "conduct",
  /** After TRUNC, the server read a snapshot with the truncated transactions. */
  "snapshot-survives-truncation": "data",
  /** The server drops the connection of a session whose request is longer than jute.maxbuffer. */
  "request-too-long": "conduct",
  /** The server exits, because it cannot truncate its log. */
  "cannot-truncate": "conduct",
  /** The server refused a client for a transaction that its synchronization had brought. */
  "serves-too-early": "conduct",
  /** The log thread sent an acknowledgement, or created a file, after the end of its term. */
  "log-thread-outlives-term": "conduct",
  /** The replay at the end of a term failed, because the CommitProcessor was still applying a write. */
  "replay-overtakes-commit": "conduct",
  /** A commit during a synchronization found no proposal. */
  "commit-without-proposal": "conduct",
  /** A follower has a proposal that its leader passed over. */
  "commit-skips-proposal": "data",
  /** A leader got an acknowledgement of a proposal when it waited for that of NEWLEADER. */
  "unexpected-ack": "conduct",
  /** A znode refers to an ACL that the server does not have. */
  "acl-missing": "data",
  /** The log has a check outside a multi, which no server can read. */
  "unreadable-check": "conduct",
  /** The admin command `monitor` used a server that was not there. */
  "monitor-without-server": "conduct",
  /** The server does not start, because its log has a hole. */
  "refuses-hole": "data",
  /** The server does not start, because its replay needs an ACL that it does not have. */
  "refuses-missing-acl": "conduct",
  /** The server does not start, because its last log is empty. */
  "refuses-empty-log": "conduct",
  /** The server does not start, because a log begins with zeros. */
  "refuses-zeroed-log": "conduct",
  /** The server does not start, because it has a log and no snapshot. */
  "refuses-without-snapshot": "conduct",
  /** The server does not start, because its acceptedEpoch is too old. */
  "refuses-accepted-epoch": "conduct",
  /** The server does not start, because its currentEpoch is too old. */
  "refuses-current-epoch": "conduct",
} as const;

/** In the state of an ensemble. */
export const ensembleKinds = {
  /** A server has exited, although no fault is in force. */
  "server-down": "conduct",
  /** A server runs and does not serve. */
  "not-serving": "conduct",
  /** A metric of a server reports a failure. */
  "failure-counted": "conduct",
  /** A server will not start from its disk. */
  "cannot-start": "conduct",
  /** Two servers have the same myid. */
  "duplicate-id": "conduct",
  /** A server runs standalone beside the others. */
  "standalone-server": "conduct",
  /** Two servers lead for longer than a deposed leader would. */
  "split-brain": "conduct",
  /** The servers' newest configurations name different voters. */
  "configurations-differ": "conduct",
  /** A quorum can begin an epoch that another server refuses, because it has accepted a later one. */
  "epoch-ahead": "conduct",
  /** A client or a log shows a later zxid than any server has. */
  "transactions-forgotten": "data",
  /** The logs show that the ensemble has continued from less than it had. */
  "history-rewound": "data",
  /** A server's log has only warnings and errors, so it can show no loss. */
  "log-without-info": "conduct",
} as const;

/** In the histories of an operator's disks. */
const lineageKinds = {
  /** Servers have a history that began after that of another disk, and shares nothing with it. */
  "began-again": "conduct",
  /** A quorum has empty disks, or disks that are an epoch or an hour behind another one. */
  "stale-quorum": "conduct",
  /** Servers have continued without a committed write that another disk has. */
  "znodes-lost": "data",
  /** Two disks have different znodes, and no transaction in common. */
  "unrelated-disks": "data",
  /** Only an old snapshot has some writes, which may have been committed. */
  "writes-dropped": "data",
} as const;

/** In what a build restores from a snapshot and its log. */
const restoreKinds = {
  /** The server's own classes throw an exception when they restore a snapshot. */
  "restore-failed": "conduct",
  /** They restore other znodes, ACLs or sessions than the znode model does from the same files. */
  "restore-differs": "conduct",
  /** They cannot start from a copy that was taken at a failpoint. */
  "crash-prevents-start": "conduct",
  /** They start from it without a transaction that the server had acknowledged. */
  "crash-loses-acknowledged": "conduct",
  /** They start from damaged files without a transaction that an intact log has. */
  "start-loses-logged": "conduct",
  /** They start with another tree than they do without the broken snapshots. */
  "start-uses-broken-snapshot": "conduct",
  /** After a purge, they start differently. */
  "purge-changes-start": "conduct",
} as const;

export const serverKinds: typeof restoreKinds &
  typeof lineageKinds &
  typeof diskKinds &
  typeof messageKinds &
  typeof episodeKinds &
  typeof logKinds &
  typeof ensembleKinds = {
  ...restoreKinds,
  ...lineageKinds,
  ...diskKinds,
  ...messageKinds,
  ...episodeKinds,
  ...logKinds,
  ...ensembleKinds,
};

export type DiskFindingKind = keyof typeof diskKinds;
export type MessageFindingKind = keyof typeof messageKinds;
export type LogFindingKind = keyof typeof logKinds;
export type ServerFindingKind = keyof typeof serverKinds;
