import { makeZxid, type Zxid } from "../../../model/index.ts";
import { isLater, isSameZxid, lastZxid, type Log, type ZabZxid } from "../../../model/zab/index.ts";
import { firstSyncPacket } from "../../../model/zookeeper/index.ts";
import type { ToleranceTally } from "../../verdicts/tolerances/index.ts";
import { DeviationError, type WrongMessage } from "./deviation.ts";
import type { Hindsight } from "./hindsight.ts";
import { type LearnerConnection, lastSyncedZxid } from "./links.ts";
import { epochPart, isEpochStart, lengthUpTo } from "./zxids.ts";

/*
 * Checks how a leader brings a learner's log in line with its own. The learner reports where its log ends
 * (`peerLastZxid`). The leader answers with one of three packets, which carries `sync.zxid`, and then with
 * the proposals that are still missing. For a leader with the history 1:1 1:2 2:1:
 *
 *     learner's log    packet      the learner keeps        proposals
 *     1:1              DIFF 2:1    its whole log            1:2 2:1
 *     1:1 1:2 1:3      TRUNC 1:2   its log up to 1:2        2:1
 *     too far behind   SNAP 2:1    the leader's snapshot    none
 *
 * `history` is always the leader's log in the model. Its *initial history* is the part from earlier epochs.
 * A synchronization is wrong if it *keeps* a transaction that the leader lacks, or *omits* one that it has.
 */

/**
 * A leader keeps at least its last 500 transactions in memory (`ZKDatabase.commitLogCount`). A learner that
 * lacks fewer than this many is among them for certain.
 */
const rememberedMin = 490;

/**
 * Checks that DIFF, TRUNC or SNAP names a part of the leader's history, and does not truncate its initial
 * history. Returns what is wrong, if anything.
 */
export function checkSyncStart(
  history: Log,
  { learner, sync, epoch }: LearnerConnection,
): WrongMessage | undefined {
  const { mode = "DIFF", zxid, peerLastZxid } = sync;
  if (!containsZxid(history, zxid))
    return { kind: "sync-keeps-transactions", details: { zxid, learner, mode } };
  if (mode !== "TRUNC") return undefined;

  // TRUNC is wrong if it cuts off a transaction of the initial history that the learner had.
  const firstCutOff = history.at(lengthUpTo(history, zxid))?.zxid;
  if (firstCutOff === undefined) return undefined;

  const isInitialHistory = epochPart(firstCutOff) !== epoch;
  // Only within one epoch does a later zxid imply the earlier ones: a log that ends at 1:5 has 1:3, but one
  // that ends at 2:1 need not, unless the leader has 2:1 too.
  const isPrefix = !isEpochStart(peerLastZxid) && containsZxid(history, peerLastZxid);
  const learnerHadIt =
    (isPrefix || epochPart(firstCutOff) === epochPart(zxid)) && !isLater(firstCutOff, peerLastZxid);
  if (!isInitialHistory || !learnerHadIt) return undefined;
  return { kind: "sync-omits-transactions", details: { zxid: firstCutOff, learner, mode } };
}

/**
 * The start of an epoch, such as 3:0, is no transaction. It stands for all before it, so any history has it.
 */
function containsZxid(history: Log, zxid: ZabZxid): boolean {
  return isEpochStart(zxid) || isSameZxid(zxid, lastZxid(history.slice(0, lengthUpTo(history, zxid))));
}

/**
 * A real server's log ends with `realEnd`, and the model's with `modelEnd`. Throws DeviationError if that is
 * the fault of the leader of its last synchronization.
 *
 * For example, a follower acknowledges 2:5, reconnects to the same leader, and gets TRUNC 2:4. Its log now
 * lacks 2:5, although the leader may have counted its ACK towards a quorum.
 */
export function checkTruncation(
  lastSync: LearnerConnection | undefined,
  realEnd: ZabZxid,
  modelEnd: ZabZxid,
): void {
  if (lastSync?.sync.mode !== "TRUNC") return;
  const lacksProposalOfTerm = epochPart(modelEnd) === lastSync.epoch && isLater(modelEnd, realEnd);
  if (!lacksProposalOfTerm || !truncationExplains(lastSync, realEnd, modelEnd)) return;

  const { sync, leader, learner, committedBeforeSync = sync.committedZxid } = lastSync;
  const wasCommitted = isLater(committedBeforeSync, realEnd) || isLater(sync.committedZxid, realEnd);
  const kind = wasCommitted ? "commit-truncated" : "counted-ack-truncated";
  throw new DeviationError(leader, { kind, details: { zxid: modelEnd, learner, kept: realEnd } });
}

/**
 * True if the TRUNC alone explains the loss: the server had everything up to `modelEnd` before it, and has
 * stored nothing beyond `realEnd` since. If it had stored more, something else must have removed that.
 */
function truncationExplains(
  { sync, finalAck }: LearnerConnection,
  realEnd: ZabZxid,
  modelEnd: ZabZxid,
): boolean {
  // What follows TRUNC reaches its disk only at NEWLEADER.
  const storedBySync = sync.isAcknowledged ? sync.committedZxid : sync.zxid;
  const hadAllBefore = !isLater(modelEnd, sync.peerLastZxid);
  const hasLostMoreSince = isLater(storedBySync, realEnd) || isLater(finalAck, realEnd);
  return hadAllBefore && !hasLostMoreSince;
}

/**
 * Like `checkTruncation`, for a new leader whose synchronization of `link` ends too early. It sends no
 * ACKEPOCH, so its vote shows its log.
 */
export function checkLeaderTruncation(
  lastSync: LearnerConnection | undefined,
  history: Log,
  link: LearnerConnection,
  hindsight: Hindsight,
): void {
  if (lastSync?.sync.begin === undefined) return;
  const vote = hindsight.diskAfter(lastSync.learner, lastSync.sync.begin);
  const modelEnd = lastZxid(history);
  const endsEarly = isLater(modelEnd, lastSyncedZxid(link));
  if (vote !== undefined && endsEarly) checkTruncation(lastSync, vote.zxid, modelEnd);
}

/**
 * The learner must end up with a prefix of its leader's history, with all of the initial history and all up
 * to `requiredZxid`. Undefined if it does.
 */
export function checkSyncContents(
  history: Log,
  { learner, sync, epoch = 0, requiredZxid }: LearnerConnection,
): WrongMessage | undefined {
  const mode = sync.mode!;
  const omits = (zxid: ZabZxid): WrongMessage => ({
    kind: "sync-omits-transactions",
    details: { zxid, learner, mode },
  });

  const lastKept = mode === "DIFF" ? sync.peerLastZxid : sync.zxid;
  if (!containsZxid(history, lastKept)) {
    return { kind: "sync-keeps-transactions", details: { zxid: lastKept, learner, mode } };
  }

  // The proposals must continue the history without a gap.
  const keptLength = lengthUpTo(history, lastKept);
  const newProposals = sync.proposals.filter((proposal) => isLater(proposal, lastKept));
  for (const [offset, zxid] of newProposals.entries()) {
    const expectedZxid = history.at(keptLength + offset)?.zxid;
    if (expectedZxid === undefined || isLater(expectedZxid, zxid)) {
      return { kind: "sync-keeps-transactions", details: { case: "gives-unknown", zxid, learner } };
    }
    if (isLater(zxid, expectedZxid)) return omits(expectedZxid);
  }

  // The first transaction that was not sent must lie beyond all that the learner needs.
  const firstUnsent = history.at(keptLength + newProposals.length)?.zxid;
  if (firstUnsent === undefined) return undefined;

  const endOfInitialHistory: ZabZxid = [epoch, 0];
  const isBeyondNeeds = [endOfInitialHistory, requiredZxid, sync.zxid].every((end) =>
    isLater(firstUnsent, end),
  );
  return isBeyondNeeds ? undefined : omits(firstUnsent);
}

/**
 * Before NEWLEADER, each proposal of an earlier epoch, and each up to the zxid of DIFF, must have its COMMIT.
 */
export function checkSyncCommits({
  learner,
  sync,
  epoch,
  order,
}: LearnerConnection): WrongMessage | undefined {
  const zxid = order.firstUncommitted;
  // A leader reads the zxid of SNAP after it has queued its open proposals.
  if (zxid === undefined || (epochPart(zxid) === epoch && (sync.mode !== "DIFF" || isLater(zxid, sync.zxid))))
    return undefined;
  return { kind: "sync-omits-transactions", details: { case: "omits-commit", zxid, learner } };
}

/**
 * Compares a leader's choice of DIFF, TRUNC or SNAP with that of `model/zookeeper`. No message shows how much
 * of its history the leader could read, so each amount that makes a difference is tried. Undefined if one
 * gives the real choice.
 */
export function checkSyncMode(
  releases: readonly string[],
  history: Log,
  epoch: number,
  { learner, sync }: LearnerConnection,
  tolerated: ToleranceTally,
): WrongMessage | undefined {
  const { mode = "DIFF", zxid, peerLastZxid } = sync;
  // DIFF and SNAP name the leader's last applied zxid. TRUNC names where the learner's log must end, so the
  // leader may be further: as far as the last commit of this synchronization. Both cases are tried.
  const lastApplied = mode === "TRUNC" ? [zxid, sync.committedZxid] : [zxid];
  const choices = lastApplied.flatMap((appliedZxid) => {
    const logs = committedLogs(history.slice(0, lengthUpTo(history, appliedZxid)), epoch, peerLastZxid);
    const last = makeZxid(...appliedZxid);
    const peerLast = makeZxid(...peerLastZxid);
    return releases.flatMap((release) => logs.map((log) => firstSyncPacket(release, log, last, peerLast)));
  });

  // Only for TRUNC must the zxid agree, too.
  const choicesOfMode = choices.filter(({ type }) => type === mode);
  if (choicesOfMode.some((choice) => mode !== "TRUNC" || choice.zxid === makeZxid(...zxid))) {
    if (mode === "SNAP" && choices[0]!.type !== mode) tolerated.add("SNAPs in place of a DIFF");
    return undefined;
  }

  return {
    kind: "wrong-sync-mode",
    details: { learner, mode, zxid, peerLastZxid, expected: choices[0]!.type },
  };
}

/**
 * The possible contents of the leader's committedLog, the recent transactions that it keeps in memory. Either
 * it reaches back to the learner's log, or it does not, for which the empty list stands. Three entries decide
 * the choice: the last one that the learner shares, the first that it lacks, and the leader's last.
 */
function committedLogs(appliedLog: Log, epoch: number, peerLastZxid: ZabZxid): readonly (readonly Zxid[])[] {
  const sharedLength = lengthUpTo(appliedLog, peerLastZxid);
  const decisivePositions = new Set([sharedLength - 1, sharedLength, appliedLog.length - 1]);
  const logReachingLearner = [...decisivePositions]
    .filter((position) => position >= 0 && position < appliedLog.length)
    .map((position) => makeZxid(...appliedLog.at(position)!.zxid));

  const lastShared = appliedLog.at(sharedLength - 1);
  const endsInThisEpoch = epochPart(peerLastZxid) === epoch && !isEpochStart(peerLastZxid);
  const sharesThisEpoch = lastShared !== undefined && epochPart(lastShared.zxid) === epoch;
  const lacksFew = appliedLog.length - sharedLength < rememberedMin;

  // The leader has applied the transactions of its own epoch itself, so the recent ones are in its memory.
  // Older ones may have come from a snapshot, which leaves no entries in the committedLog.
  const surelyReachesLearner = endsInThisEpoch && sharesThisEpoch && lacksFew;
  return surelyReachesLearner ? [logReachingLearner] : [logReachingLearner, []];
}
