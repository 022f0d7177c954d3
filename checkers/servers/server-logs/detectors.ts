import { BlockedLeaders, BlockedLearners } from "./blocked-sockets.ts";
import { type LoggedTrigger, TermTriggers } from "./triggers.ts";
import { type Zxid, counterOf, epochOf, makeZxid } from "../../../model/index.ts";
import type { ParsedEntry, Said } from "./lines/index.ts";
import { type ServerEvent, type ZxidRange, voteOfObserver } from "./server-events.ts";
import { afterAllZxids } from "../../support/zxids.ts";

/** A state machine that finds the triggers of some known defects in the entries of one log. */
interface TriggerDetector {
  readonly triggers: readonly LoggedTrigger[];
  /** Gets each entry in order, with the events that were recognized in it, and may add to `triggers`. */
  read(entry: ParsedEntry, events: readonly ServerEvent[]): void;
}

export function createTriggerDetectors(firstCounter: number): readonly TriggerDetector[] {
  return [
    new TermTriggers(),
    new TruncatedProposals(),
    new UnfinishedTruncations(),
    new LateAppends(),
    new MissingAcls(),
    new RelayedSessions(),
    new RefusedSessions(),
    new DiffsFromFiles(),
    new UnfinishedSyncs(firstCounter),
    new BlockedLearners(),
    new BlockedLeaders(),
  ];
}

/**
 * Finds a TRUNC that ends after the epoch was set, and before UPTODATE. Say a log ends at 9, the server
 * truncates it to 5, and the leader has committed 7. Then 8 and 9 are *open proposals*, which the follower
 * logs again only after UPTODATE.
 */
class TruncatedProposals {
  readonly triggers: LoggedTrigger[] = [];
  /** What the current TRUNC has removed, and no snapshot has stored again. */
  #removed: ZxidRange | undefined;
  #awaitsUpToDate = false;

  read({ says, timeMs }: ParsedEntry, events: readonly ServerEvent[]): void {
    // Every event, such as a start or an election, ends the current synchronization.
    for (const { kind, zxids } of events) {
      if (this.#awaitsUpToDate)
        this.triggers.push({ kind: "open-proposals-truncated", timeMs, zxids: this.#removed });
      this.#awaitsUpToDate = false;
      // The range of a TRUNC runs backwards.
      this.#removed = kind === "TRUNC" && zxids ? { after: zxids.to, to: zxids.after } : undefined;
    }
    if (this.#removed === undefined) return;

    const { after, to } = this.#removed;
    const snapshot = says.writesSnapshot?.zxid;
    if (snapshot !== undefined) this.#removed = { after: Math.max(after, snapshot), to };
    // They can only be open proposals of this leader if they are of its own epoch.
    if (says.setsEpoch?.epoch === epochOf(to)) this.#awaitsUpToDate = true;
    if (says.upToDate) this.#awaitsUpToDate = false;
  }
}

/**
 * Finds a hole that a crash in a truncation has left. A crash logs nothing, and a hole has many causes. So
 * the hole must begin exactly where the log was cut:
 *
 *     Truncating log to get in sync with the leader 0x5
 *     Starting quorum peer                     no "Reading snapshot" came between, so it had not finished
 *     ... 0x8 is not the next proposal of 0x5  a trigger for 6 and 7, until the server can vote again
 */
class UnfinishedTruncations {
  readonly triggers: LoggedTrigger[] = [];
  #truncation: { readonly to: Zxid; readonly timeMs: number | undefined; hasCrashed: boolean } | undefined;
  /** The trigger of that truncation, once the server has found the hole. */
  #trigger: (LoggedTrigger & { untilMs?: number | undefined }) | undefined;

  read({ says }: ParsedEntry, events: readonly ServerEvent[]): void {
    for (const event of events) this.#takeEvent(event);
    const truncation = this.#truncation;
    if (truncation === undefined || this.#trigger !== undefined) return;
    if (!truncation.hasCrashed) {
      if (says.readsSnapshot) this.#truncation = undefined;
      return;
    }

    if (says.hole?.previous !== truncation.to) return;
    const zxids = { after: truncation.to, to: says.hole.next - 1 };
    this.#trigger = { kind: "hole-at-truncation", timeMs: truncation.timeMs, zxids };
    this.triggers.push(this.#trigger);
  }

  #takeEvent({ kind, timeMs, zxids }: ServerEvent): void {
    if (kind === "starts" && this.#truncation !== undefined) this.#truncation.hasCrashed = true;
    if (kind === "TRUNC" && zxids !== undefined)
      this.#truncation = { to: zxids.to, timeMs, hasCrashed: false };
    if (kind !== "looks for a leader") return;
    if (this.#trigger !== undefined) this.#trigger.untilMs = timeMs;
    this.#trigger = undefined;
    this.#truncation = undefined;
  }
}

/**
 * Finds a server whose log has grown beyond its vote, because the log thread (SyncRequestProcessor) of an
 * earlier term was never stopped:
 *
 *     Configuring CommitProcessor with ...   a term begins, with a log thread
 *     New election. ... proposed zxid=0x5    no "SyncRequestProcessor exited!" came before this vote
 *     Current zxid 6 is <= 7                 the new leader sends 6, but the old thread has logged 6 and 7
 */
class LateAppends {
  readonly triggers: LoggedTrigger[] = [];
  #hasLogThread = false;
  /** The server's last vote, if the log thread of an earlier term still ran then. */
  #vote: { readonly timeMs: number | undefined; zxid: Zxid } | undefined;

  read({ says, timeMs }: ParsedEntry, events: readonly ServerEvent[]): void {
    if (says.commitThreadStarts) this.#hasLogThread = true;
    if (says.logThreadEnds || events.some(({ kind }) => kind === "starts")) this.#hasLogThread = false;

    const zxid = says.election && says.vote?.zxid;
    if (zxid !== undefined) this.#vote = this.#hasLogThread ? { timeMs, zxid } : undefined;
    const vote = this.#vote;
    if (vote === undefined) return;

    // The first proposal of an observer's DIFF follows the observer's own zxid.
    if (says.proposalGap?.expected === 1 && vote.zxid === voteOfObserver)
      vote.zxid = says.proposalGap.zxid - 1;

    // If the transaction after the vote is in the log already, the old thread has appended it since.
    if (says.repeatsZxid?.zxid !== vote.zxid + 1) return;
    const zxids = { after: vote.zxid, to: says.repeatsZxid.last };
    this.triggers.push({ kind: "append-after-term", timeMs: vote.timeMs, zxids });
  }
}

/**
 * Finds a snapshot, read or received, whose table lacked an ACL that the server needed later. Most such gaps
 * do no harm, so the failed lookup must name the same id:
 *
 *     Getting a snapshot from leader 0x9
 *     Ignoring acl 7 as it does not exist in the cache
 *     ERROR: ACL not available for long 7                a trigger, at the time of the line before
 */
class MissingAcls {
  readonly triggers: LoggedTrigger[] = [];
  /** The ids that the last snapshot lacked, with the times of their lines. */
  readonly #ignored = new Map<number, number | undefined>();
  /** A server logs the same line when it releases an ACL that it has lost in any other way. */
  #isLoading = false;
  /** A log's failed lookups become one finding, so the first decides. */
  #hasOtherCause = false;
  #isReported = false;

  read({ says, timeMs }: ParsedEntry, events: readonly ServerEvent[]): void {
    if (events.length > 0 || says.snapshotLoaded || says.writesSnapshot || says.upToDate)
      this.#isLoading = false;
    if (says.snap || says.readsSnapshot) {
      this.#ignored.clear();
      this.#isLoading = true;
      this.#isReported = false;
    }
    if (says.ignoresAcl && this.#isLoading) this.#ignored.getOrInsert(says.ignoresAcl.id, timeMs);
    if (says.lacksAcl === undefined || this.#isReported) return;

    const { id } = says.lacksAcl;
    this.#hasOtherCause ||= !this.#ignored.has(id);
    if (this.#hasOtherCause) return;
    this.triggers.push({ kind: "snapshot-lacks-acl", timeMs: this.#ignored.get(id) });
    this.#isReported = true;
  }
}

/** How long the master may take to pass the session on to the leader. */
const relayMsMax = 5000;

/**
 * Finds the sessions that an observer revalidates through its master. To the leader, they then belong to that
 * master.
 */
class RelayedSessions {
  readonly triggers: LoggedTrigger[] = [];
  #master: number | undefined;

  read({ says, timeMs }: ParsedEntry): void {
    this.#master = says.looking ? undefined : (says.observesMaster?.id ?? this.#master);
    const session = says.revalidates?.session;
    if (session === undefined || this.#master === undefined || timeMs === undefined) return;
    this.triggers.push({
      kind: "session-relayed",
      timeMs,
      untilMs: timeMs + relayMsMax,
      session,
      learner: this.#master,
    });
  }
}

/**
 * Finds the sessions that a server has refused as expired. Most of them have expired indeed. So each trigger
 * has the zxids of all later epochs, and counts only if the disks show that one of those opened the session.
 */
class RefusedSessions {
  readonly triggers: LoggedTrigger[] = [];
  /** The epoch of the current term, if the log names it. The followers of older releases do not log it. */
  #epoch: number | undefined;

  read({ says, timeMs }: ParsedEntry, events: readonly ServerEvent[]): void {
    for (const { kind, epoch } of events) {
      if (kind === "starts" || kind === "looks for a leader") this.#epoch = undefined;
      if (kind === "leads") this.#epoch = epoch;
    }
    this.#epoch = says.setsEpoch?.epoch ?? this.#epoch;

    const session = says.invalidSession?.session;
    if (session === undefined || this.#epoch === undefined) return;
    const zxids = { after: makeZxid(this.#epoch + 1, 0), to: afterAllZxids };
    this.triggers.push({ kind: "newer-session-refused", timeMs, session, zxids });
  }
}

/**
 * Finds the synchronizations from log files that span a snapshot which the sender had received. Its files are
 * wrong in that range. The sender is a leader or an observer master, and logs:
 *
 *     Getting a snapshot from leader 0x9                          earlier, when it was a learner itself
 *     Synchronizing with Learner sid: 2 ... peerLastZxid=0x5
 *     Use txnlog and committedLog for peer sid: 2                 a trigger for 6 to 9 on server 2
 *     Detected gap between end of txnlog ...                      if this follows, it is withdrawn
 */
class DiffsFromFiles {
  readonly triggers: LoggedTrigger[] = [];
  #snapshot: { readonly zxid: Zxid; readonly timeMs: number | undefined } | undefined;
  /** True if the last synchronization from log files is the last one in `triggers`. */
  #canWithdrawLast = false;
  /** The last zxid of each learner, by its myid. */
  readonly #lastZxids = new Map<number, Zxid>();

  read({ says, timeMs }: ParsedEntry): void {
    const { snap, syncsLearner, syncsFromFiles, gapInFiles } = says;
    if (snap?.zxid !== undefined) this.#snapshot = { zxid: snap.zxid, timeMs };
    if (syncsLearner) this.#lastZxids.set(syncsLearner.id, syncsLearner.zxid);
    if (syncsFromFiles) this.#takeSyncFromFiles(syncsFromFiles.id);
    if (gapInFiles) this.#takeGap(says);
  }

  #takeSyncFromFiles(learner: number | undefined): void {
    const trigger = learner === undefined ? undefined : this.#triggerFor(learner);
    if (trigger !== undefined) this.triggers.push(trigger);
    this.#canWithdrawLast = trigger !== undefined;
  }

  /** Undefined unless the learner is known to be behind the snapshot. */
  #triggerFor(learner: number): LoggedTrigger | undefined {
    const after = this.#lastZxids.get(learner);
    const snapshot = this.#snapshot;
    if (after === undefined || snapshot === undefined || after >= snapshot.zxid) return undefined;
    const zxids = { after, to: snapshot.zxid };
    return { kind: "diff-across-snapshot", zxids, timeMs: snapshot.timeMs, learner };
  }

  /** The sender found a gap in its files, and sends a snapshot instead. The message names no learner. */
  #takeGap(says: Said): void {
    if (says.gapAtEndOfFiles && this.#canWithdrawLast) this.triggers.pop();
    this.#canWithdrawLast = false;
  }
}

const counterMax = 0xffff_ffff;
/** Until a line says how many transactions are unapplied, they can be all those of the epoch. */
const wholeEpoch = counterMax;

/** With a greater epoch, a zxid is no exact number. */
const epochMax = 0xf_ffff;

/** A vote whose zxid lacks transactions that its server has logged. */
interface IncompleteVote {
  /** The server's myid. */
  readonly id: number;
  readonly zxid: Zxid;
  /** At most this many logged transactions follow `zxid`. */
  readonly unappliedMax: number;
  readonly timeMs: number | undefined;
}

/**
 * Finds the elections that a follower entered between NEWLEADER and UPTODATE. It has logged transactions by
 * then that it has not applied, so its vote lacks them. The lines come from logs of 3.8.7:
 *
 *     Learner received NEWLEADER ...
 *     3 txns have been persisted ...                       logged, but applied only after UPTODATE
 *     New election. My id = 2, proposed zxid=0x100000005   the incomplete vote
 *     Notification: ... n.sid:2, ... n.peerEpoch:0x1, ...  shows its epoch: a trigger for 1:6 to 1:8
 *     FOLLOWING                                            if a start comes first, the trigger is withdrawn
 */
class UnfinishedSyncs {
  readonly triggers: LoggedTrigger[] = [];
  /** The server has logged at most this many transactions that it has not applied. */
  #unappliedMax = 0;
  /** An incomplete vote whose notification has not been logged yet. */
  #voteWithoutEpoch: IncompleteVote | undefined;
  /** True while the election of the last trigger lasts. */
  #canWithdrawLast = false;
  readonly #firstCounter: number;

  constructor(firstCounter: number) {
    this.#firstCounter = firstCounter;
  }

  read({ says, timeMs }: ParsedEntry): void {
    this.#takeEndOfElection(says);
    this.#takeSyncProgress(says);
    this.#takeVote(says, timeMs);
    if (this.#voteWithoutEpoch !== undefined) this.#takeNotification(says, this.#voteWithoutEpoch);
  }

  #takeEndOfElection(says: Said): void {
    // A server that dies in that election reads its disk again, and votes with all of it. So the trigger is
    // withdrawn.
    const hasRestarted = says.readsConfiguration !== undefined;
    if (hasRestarted && this.#canWithdrawLast) this.triggers.pop();
    if (hasRestarted || says.following || says.leading) this.#canWithdrawLast = false;
  }

  #takeSyncProgress(says: Said): void {
    if (says.newLeader) this.#unappliedMax = wholeEpoch;
    else if (says.persisted) this.#unappliedMax = says.persisted.count;
    // After UPTODATE or a start, a server has applied every transaction in its log.
    else if (says.upToDate || says.readsConfiguration) this.#unappliedMax = 0;
  }

  #takeVote(says: Said, timeMs: number | undefined): void {
    if (says.vote?.id === undefined) return;
    const { id, zxid } = says.vote;
    const unappliedMax = this.#unappliedMax;
    this.#voteWithoutEpoch = unappliedMax > 0 ? { id, zxid, unappliedMax, timeMs } : undefined;
    this.#unappliedMax = 0;
  }

  /** A server also sends its vote to itself, and only that notification has the epoch. */
  #takeNotification(says: Said, vote: IncompleteVote): void {
    const { sender, leader, epoch = Infinity } = says.notification ?? {};
    if (sender !== vote.id || leader !== vote.id || epoch > epochMax) return;
    this.#voteWithoutEpoch = undefined;
    this.#canWithdrawLast = true;

    // If the vote's zxid is of an older epoch, the unapplied transactions can be the first of this one.
    const applied = Math.max(epochOf(vote.zxid) === epoch ? counterOf(vote.zxid) : 0, this.#firstCounter - 1);
    const lastLogged = makeZxid(epoch, Math.min(applied + vote.unappliedMax, counterMax));
    this.triggers.push({
      kind: "vote-without-logged",
      zxids: { after: vote.zxid, to: lastLogged },
      timeMs: vote.timeMs,
    });
  }
}
