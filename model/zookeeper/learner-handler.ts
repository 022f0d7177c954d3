import type { Server } from "../specification/index.ts";
import { counterOf as realCounterOf, epochOf as realEpochOf } from "../zxid.ts";
import { codeOf } from "./code.ts";
import type { Constants } from "./constants.ts";
import type { Packet } from "./packets.ts";
import type { Database, Disk, Leading } from "./state.ts";
import { epochOf, isStartOfEpoch, makeZxid, type Transactions, type Zxid } from "./zxid.ts";

/*
 * A leader synchronizes a learner (a follower or an observer) in one of three ways: DIFF sends the missing
 * transactions, TRUNC first removes those that the leader lacks, and SNAP sends the whole tree. It chooses by
 * the learner's last zxid, and by `committedLog`, its cache of the latest applied transactions.
 *
 * For example, with zxids as epoch:counter, and the committedLog [1:2, 1:3, 2:1], a leader of 3.5 or later
 * sends:
 *
 *     learner at   packets
 *     2:1          an empty DIFF
 *     1:2          DIFF, with 1:3 and 2:1
 *     2:2          TRUNC to 2:1
 *     1:4          SNAP: the leader lacks 1:4, and its next transaction is of another epoch
 *     1:1          SNAP, unless the log files reach back that far
 *
 * The names are those of the Java code. `code.fixed(id)` is true if the release has the fix of that defect.
 */

interface Sync {
  readonly packets: readonly Packet[];
  /** The last transaction that the learner has after these packets. */
  readonly currentZxid: Zxid;
}

/**
 * `LearnerHandler.syncFollower`: the packets that bring a learner from its last zxid to the leader's applied
 * transactions. The model's leader reads its log files only if they have at most `bounds.logSync`
 * transactions. Differs: a real leader looks at the files after the one with the learner's last transaction.
 * It uses its log if those files are small compared with its last snapshot, or if there are none.
 */
export function syncFollower(
  { code, bounds }: Pick<Constants, "code"> & { readonly bounds: { readonly logSync: number } },
  leader: Pick<Database, "lastProcessedZxid" | "committedLog" | "dataTree">,
  { log }: Pick<Disk, "log">,
  peerLastZxid: Zxid,
): Sync {
  const { lastProcessedZxid, committedLog } = leader;
  const snap: Sync = {
    packets: [{ type: "SNAP", zxid: lastProcessedZxid, dataTree: leader.dataTree }],
    currentZxid: lastProcessedZxid,
  };
  if (lastProcessedZxid === peerLastZxid)
    return { packets: [{ type: "DIFF", zxid: peerLastZxid }], currentZxid: peerLastZxid };
  // Since the fix of ZOOKEEPER-2832 an empty committedLog counts as one that ends with the leader's last
  // transaction.
  const usesNewerRules = !code.is34 || (committedLog.length === 0 && code.fixed("ZOOKEEPER-2832"));
  if (!usesNewerRules) return syncFollower34(committedLog, peerLastZxid) ?? snap;

  const minCommittedLog = committedLog[0] ?? lastProcessedZxid;
  const maxCommittedLog = committedLog.at(-1) ?? lastProcessedZxid;
  // The learner is ahead, and must drop its surplus. But a zxid such as 3.0 only marks the start of an epoch.
  // It names no transaction, so such a learner gets SNAP below.
  if (peerLastZxid > maxCommittedLog && !isStartOfEpoch(peerLastZxid))
    return { packets: [{ type: "TRUNC", zxid: maxCommittedLog }], currentZxid: maxCommittedLog };
  if (minCommittedLog <= peerLastZxid && peerLastZxid <= maxCommittedLog)
    return queueCommittedProposals(committedLog, peerLastZxid, maxCommittedLog) ?? snap;
  // With this fix, a leader never reads its log files for a learner.
  if (code.fixed("ZOOKEEPER-2846") || peerLastZxid > minCommittedLog) return snap;

  // The learner is older than committedLog, so the log files must supply what lies in between.
  const fromLogFiles = getProposalsFromTxnLog(log, peerLastZxid, minCommittedLog, bounds.logSync);
  const endsEarly = fromLogFiles.every((zxid) => zxid < minCommittedLog);
  if (fromLogFiles.length === 0 || (endsEarly && code.fixed("ZOOKEEPER-2418"))) return snap;
  return queueCommittedProposals([...fromLogFiles, ...committedLog], peerLastZxid, maxCommittedLog) ?? snap;
}

/**
 * `Leader.startForwarding`: the packets for what the leader has not applied. An observer gets only what is
 * committed.
 */
export function startForwarding(
  leader: Pick<Leading, "toBeApplied"> & {
    readonly outstandingProposals: readonly { readonly zxid: Zxid }[];
  },
  lastSeenZxid: Zxid,
  isObserver: boolean,
): readonly Packet[] {
  const committed = leader.toBeApplied.flatMap(proposalAndCommit);
  const outstanding = leader.outstandingProposals.map(({ zxid }): Packet => ({ type: "PROPOSAL", zxid }));
  return [...committed, ...(isObserver ? [] : outstanding)].filter(({ zxid }) => zxid > lastSeenZxid);
}

/**
 * True if a leader with a fix lets this learner wait. The learner has logged a write that the leader has not
 * applied yet, so the leader would send TRUNC. That would remove a copy which counted towards the quorum.
 *
 * Differs: a real leader must wait for every proposal that the learner has, because it can still read an ACK
 * from the learner's old connection.
 */
export function delaysSync(
  { code }: Constants,
  leader: Leading,
  learner: Server,
  peerLastZxid: Zxid,
): boolean {
  const hasCommitted = leader.toBeApplied.some((zxid) => zxid <= peerLastZxid);
  const isCounted = leader.outstandingProposals.some(
    ({ zxid, acks }) => zxid <= peerLastZxid && acks.has(learner),
  );
  // The fix of kept-ack includes that of truncated-commit.
  if (code.fixed("kept-ack")) return isCounted || hasCommitted;
  return code.fixed("truncated-commit") && hasCommitted;
}

/**
 * The packet with which `syncFollower` begins, for the zxids of real servers. The model's zxids have one
 * digit for their counter, so it can tell nine real zxids apart. `lastProcessedZxid` and `peerLastZxid` may
 * need two of those, so `committedLog` must have at most seven.
 */
export function firstSyncPacket(
  release: string,
  committedLog: readonly number[],
  lastProcessedZxid: number,
  peerLastZxid: number,
): { readonly type: string; readonly zxid: number | undefined } {
  const realZxids = [...new Set([...committedLog, lastProcessedZxid, peerLastZxid])].toSorted(
    (a, b) => a - b,
  );
  // A zxid's rank replaces its counter. That keeps the order, the epochs, and the starts of epochs.
  const toModelZxid = (zxid: number): Zxid =>
    makeZxid(realEpochOf(zxid), realCounterOf(zxid) === 0 ? 0 : realZxids.indexOf(zxid) + 1);
  const leader = {
    committedLog: committedLog.map(toModelZxid),
    lastProcessedZxid: toModelZxid(lastProcessedZxid),
    dataTree: [],
  };
  const constants = { code: codeOf(release), bounds: { logSync: 0 } };
  const packet = syncFollower(constants, leader, { log: [] }, toModelZxid(peerLastZxid)).packets[0]!;
  return {
    type: packet.type,
    zxid: realZxids.find((zxid) => toModelZxid(zxid) === packet.zxid),
  };
}

/**
 * `ZKDatabase.getProposalsFromTxnLog`, up to the start of committedLog. It is empty if the log begins too
 * late, or is too long.
 */
function getProposalsFromTxnLog(
  log: Transactions,
  peerLastZxid: Zxid,
  minCommittedLog: Zxid,
  sizeLimit: number,
): Transactions {
  // An empty log counts as one that begins too late.
  if (log.length > sizeLimit || (log[0] ?? Infinity) > peerLastZxid) return [];
  const end = log.findIndex((zxid) => zxid > minCommittedLog);
  return end < 0 ? log : log.slice(0, end);
}

function proposalAndCommit(zxid: Zxid): readonly Packet[] {
  return [
    { type: "PROPOSAL", zxid },
    { type: "COMMIT", zxid },
  ];
}

/** `LearnerHandler.queueCommittedProposals`; undefined if the learner needs a snapshot. */
function queueCommittedProposals(
  committedLog: Transactions,
  peerLastZxid: Zxid,
  lastCommittedZxid: Zxid,
): Sync | undefined {
  const next = committedLog.find((zxid) => zxid >= peerLastZxid);
  // DIFF is enough if the leader has the learner's last transaction. It is also used if the learner is at the
  // start of an epoch, because that zxid names no transaction that the leader could lack.
  if (next === peerLastZxid || isStartOfEpoch(peerLastZxid))
    return withProposals({ type: "DIFF", zxid: lastCommittedZxid }, committedLog, peerLastZxid);
  // The leader lacks the learner's last transaction. TRUNC can remove it, but not across epochs.
  if (next === undefined || epochOf(next) !== epochOf(peerLastZxid)) return undefined;
  // Both callers pass a list that begins at or before `peerLastZxid`, so the -1 is never sent.
  const prevProposalZxid = committedLog.findLast((zxid) => zxid < peerLastZxid) ?? -1;
  return withProposals({ type: "TRUNC", zxid: prevProposalZxid }, committedLog, peerLastZxid);
}

/** `opPacket`, which is DIFF or TRUNC, and then the transactions after the learner's last one. */
function withProposals(opPacket: Packet, committedLog: Transactions, peerLastZxid: Zxid): Sync {
  // The log files and the cache overlap, so the list can have a transaction twice. To send it only once, a
  // transaction is skipped unless it is newer than all before it.
  const missing = committedLog.filter(
    (zxid, index) => zxid > Math.max(peerLastZxid, ...committedLog.slice(0, index)),
  );
  const proposals = missing.flatMap(proposalAndCommit);
  return { packets: [opPacket, ...proposals], currentZxid: missing.at(-1) ?? peerLastZxid };
}

/** The same part of `LearnerHandler.run` in 3.4; undefined if the learner needs a snapshot. */
function syncFollower34(committedLog: Transactions, peerLastZxid: Zxid): Sync | undefined {
  const [minCommittedLog] = committedLog;
  const maxCommittedLog = committedLog.at(-1);
  if (minCommittedLog === undefined || maxCommittedLog === undefined) return undefined;
  if (peerLastZxid > maxCommittedLog)
    return { packets: [{ type: "TRUNC", zxid: maxCommittedLog }], currentZxid: maxCommittedLog };
  if (peerLastZxid < minCommittedLog) return undefined;
  const prevProposalZxid = committedLog.findLast((zxid) => zxid <= peerLastZxid) ?? minCommittedLog;
  const opPacket: Packet =
    prevProposalZxid < peerLastZxid
      ? { type: "TRUNC", zxid: prevProposalZxid }
      : { type: "DIFF", zxid: maxCommittedLog };
  return withProposals(opPacket, committedLog, peerLastZxid);
}
