import type { FindingKind } from "../findings/index.ts";

/**
 * What must happen to a server before a defect can show. The more specific one comes first: if two triggers
 * fit a finding, the earlier one in this list names the defect.
 *
 * A *fuzzy* snapshot was written while transactions went on, so it has some of those after its zxid. A
 * server's *replay* applies the logged transactions after that zxid to the snapshot. A *term* is the time for
 * which a server leads or follows between two elections. In a *synchronization*, a leader brings a server up
 * to date: by sending transactions (DIFF), by having it truncate its log (TRUNC), or by a snapshot (SNAP).
 */
export const triggerKinds = [
  /** The server's replay over a fuzzy snapshot deleted and created the parent of a znode in that snapshot. */
  "parent-recreated-in-replay",
  /**
   * The server's replay changed a znode whose ACL in the snapshot was a later one, which the snapshot's table
   * lacked.
   */
  "acl-replaced-in-replay",
  /** A znode in its snapshot had an ACL that the snapshot's table lacked. */
  "snapshot-lacks-acl",
  /** The last change of a znode's children in its replay was the deletion of one that the snapshot lacked. */
  "delete-in-replay",
  /**
   * The last change of a znode's children in the server's replay was the end of a session, in a transaction
   * that does not name the session's znodes.
   */
  "session-end-in-replay",
  /** The server's log ends at a record whose only wrong byte is a zero at the end of a preallocated block. */
  "record-padded",
  /** The server could not append to a log that it had just created. */
  "disk-error-in-new-log",
  /** After a disk error in a new log, the server deleted that log as empty, while it still held it open. */
  "open-log-deleted",
  /** Without any disk error, the server deleted a log as empty that the same process had just created. */
  "new-log-deleted",
  /** After a disk error, it appended records after a torn one. */
  "append-after-torn-record",
  /** The server truncated open proposals of its leader, and its term ended before it could log them again. */
  "open-proposals-truncated",
  /** The server was told to truncate a part of what it had only received as a snapshot. */
  "trunc-into-snap",
  /** The server received a snapshot with an older zxid than its own, for a reason that stock leaders have. */
  "snap-behind-log",
  /** With TLS, the server timed out on its leader, and then spent seconds in a synchronous close of the socket. */
  "learner-blocked-in-close",
  /** With TLS and an asynchronous close, it then spent seconds waiting for its log thread. */
  "learner-blocked-in-flush",
  /** The server outlasted its timeout on a silent leader, and then failed to write its answer to a ping. */
  "learner-blocked-in-ping",
  /** With TLS, the thread that pings spent seconds in a synchronous close of the socket to a silent learner. */
  "leader-blocked-in-close",
  /** The server died in a truncation, and then found a hole right after the zxid of that TRUNC. */
  "hole-at-truncation",
  /** The server refuses its leader, because it has accepted a newer epoch. */
  "newer-epoch-accepted",
  /** As a new leader, it could not write the epoch that it had chosen. */
  "disk-error-in-new-epoch",
  /** The server could not log the transactions of a synchronization. */
  "disk-error-in-sync",
  /** The server could not write an epoch file. */
  "disk-error-in-election",
  /**
   * The server synchronized a learner from its log files, across a range that it had only received as a
   * snapshot.
   */
  "diff-across-snapshot",
  /** The server lost its leader between NEWLEADER and UPTODATE, and voted without what it had logged. */
  "vote-without-logged",
  /**
   * The server voted while the log thread of its last term still ran, and its log already had the next
   * transaction.
   */
  "append-after-term",
  /** The server could not write a log or a snapshot. */
  "disk-error",
  /** The server died in a synchronization, before it had written the new epoch. */
  "crash-before-epoch",
  /** The server led after a DIFF, without a restart in between. */
  "leads-after-diff",
  /** The server lost its leader in a synchronization by SNAP. */
  "snap-interrupted",
  /** The server lost its leader in a synchronization by DIFF. */
  "diff-interrupted",
  /** The server died in the term that a DIFF had begun. */
  "crash-after-diff",
  /** The server lost its leader in a synchronization. */
  "sync-interrupted",
  /** The server's term ended, and it entered an election without a restart. */
  "term-ended",
  /**
   * The server applied the leader's refusal of a request from one of its connections, whose session had
   * moved.
   */
  "session-moved",
  /** As an observer, it revalidated a session through a follower, which thereby owns that session again. */
  "session-relayed",
  /** The server refused a session as expired, which a later epoch than its own had opened. */
  "newer-session-refused",
  /** A parent gave out the last sequence number, 2147483647. */
  "sequence-overflow",
  "power-cut",
  "restart",
  /** The server received a snapshot from its leader. */
  "snap",
  /** The server sent a snapshot because of forceSnapshotSync. */
  "snap-forced",
  /** The server runs with WatchManagerOptimized. */
  "optimized-watch-manager",
] as const;

/**
 * A finding can be a trigger too, if it shows the faulty code at work: a stack trace, or the very request
 * that it gets wrong.
 */
export type TriggerKind = (typeof triggerKinds)[number] | FindingKind;

/** One way in which a defect shows. It explains a symptom only after the trigger, on the same server. */
export interface DefectMechanism {
  /** Absent if nothing looks for it, because the defect has a patch. */
  readonly trigger?: TriggerKind;
  readonly symptoms: readonly FindingKind[];
  /** The first release of each line that no longer shows the defect in this way, although it still has it. */
  readonly fixedIn?: readonly string[];
}

/** For a finding that contains its own trigger. */
export function selfEvident(kind: FindingKind): DefectMechanism {
  return { trigger: kind, symptoms: [kind] };
}

/** What a server shows if it has lost transactions that it had acknowledged. */
export const lostTransactions: readonly FindingKind[] = [
  "hole-in-log",
  "epoch-end-missing",
  "refuses-hole",
  "write-not-on-quorum",
  "history-changed",
  "sync-omits-transactions",
];

/** What a server shows if it keeps transactions that were never committed. */
export const surplusTransactions: readonly FindingKind[] = [
  "uncommitted-kept",
  "history-changed",
  "sync-keeps-transactions",
];

/** What a server shows if it logs transactions a second time. */
export const repeatedTransactions: readonly FindingKind[] = ["logged-twice", "zxid-order-warning"];
