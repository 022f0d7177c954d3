import type { Finding } from "../../../../model/index.ts";
import { epochOf } from "../../../../model/zxid.ts";
import { plural } from "../../../../model/plural.ts";
import { blameFor } from "../../../verdicts/blame.ts";
import { sumBy } from "../../../support/collections.ts";
import { type GuaranteeCheck, toFinding } from "../../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import type { EnsembleFacts } from "../history/ensemble-facts.ts";
import { type ZnodeCall, unknownServer } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { outlastsFailover } from "../partial/epochs.ts";
import { referTo, referToWrite } from "../history/describe.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * Checks whether a read after a sync shows all writes that were acknowledged before the sync began. A read
 * that misses one is *stale*. There are three cases:
 *
 * - The write is of a later epoch. Sync does not ask a quorum, so a deposed leader and its followers may miss
 *   it. That is a warning, and `staleness` bounds its age.
 * - The write is of the same epoch, and the leader answered. It may do so before it has applied what it has
 *   told its followers to commit. That is legal, but not for longer than it may lead without a quorum.
 * - The write is of the same epoch, and any other server answered. That is a violation.
 *
 * If the history lacks a server's role, its stale reads are not checked. But of two servers that are stale in
 * one epoch, only one can lead. And no server may keep missing one write.
 */
export function checkSyncedReads({ syncedReads: reads, newestReplies, facts }: ZookeeperHistory): Verdict {
  const guarantee = beginCheck("synced-reads");
  const checkedCalls = reads.filter(
    (call) => call.observesTree && !call.isWrite && hasZxid(call) && call.op !== "sync",
  );
  const stale = checkedCalls.flatMap((call): StaleRead[] => {
    const missed = newestReplies.writes.before(call.syncedSince!);
    return missed !== undefined && missed.zxid > call.zxid ? [{ call, missed }] : [];
  });

  // A read that misses a later epoch may also miss a write of its own.
  const inEpoch = stale
    .map((read) =>
      missesLaterEpoch(read) ? { ...read, missed: newestReplies.writes.firstAbove(read.call.zxid)! } : read,
    )
    .filter((read) => !missesLaterEpoch(read));
  const mayBeOfLeader = inEpoch.filter((read) => !reportFollower(read, facts, guarantee));
  // A read whose server is unknown cannot help to show that two different servers were stale.
  const groups = Map.groupBy(
    mayBeOfLeader,
    ({ call }) => `${epochOf(call.zxid)} ${call.server === unknownServer}`,
  );
  const unjudged = new Set([...groups.values()].flatMap((group) => checkEpoch(group, facts, guarantee)));
  for (const call of checkedCalls) {
    if (!unjudged.has(call)) guarantee.checked(1, call.server);
    else
      guarantee.notChecked(
        "they are stale, and the history does not say whether their server led",
        1,
        call.server,
      );
  }
  const isStaleInEpoch = new Set(inEpoch.map(({ call }) => call));
  for (const { call } of stale)
    if (!isStaleInEpoch.has(call)) guarantee.tolerate("stale syncs of deposed leaders", 1, call.server);
  const firstWriteAt = newestReplies.writes.firstAbove(0)?.completedAt ?? Infinity;
  guarantee.covered(sumBy(checkedCalls, ({ syncedSince }) => Number(syncedSince! > firstWriteAt)));

  const verdict = guarantee.verdict("reads after a sync are current", "reads");
  const { findings: violations = [] } = verdict;
  const warnings = stale.filter(missesLaterEpoch).map(warningAbout);
  return {
    ...verdict,
    detail:
      verdict.verdict === "holds" && verdict.vacuous !== true && unjudged.size === 0
        ? describeLegal(checkedCalls.length, stale)
        : verdict.detail,
    findings: [...violations, ...warnings],
    counts: { synced: checkedCalls.length, "stale-sync": stale.length },
  };
}

/** A read, and a write that it misses, although that was acknowledged before its sync began. */
interface StaleRead {
  readonly call: ZnodeCall;
  readonly missed: ZnodeCall;
}

function missesLaterEpoch({ call, missed }: StaleRead): boolean {
  return epochOf(missed.zxid) > epochOf(call.zxid);
}

/** Reports a stale read if its server is known not to lead. Returns whether it did. */
function reportFollower(
  { call, missed }: StaleRead,
  facts: EnsembleFacts,
  guarantee: GuaranteeCheck,
): boolean {
  const role = facts.roleOf(call.server, epochOf(call.zxid));
  if (role === undefined || role === "leader") return false;
  guarantee.broken({
    kind: "stale-sync-in-epoch",
    details: { read: referTo(call), missed: referTo(missed), role },
    at: call.reply,
    with: [missed.reply, call.invocation],
    blame: blameFor(call),
  });
  return true;
}

/** Reports one epoch's stale reads if two servers gave them. Returns those that it cannot judge. */
function checkEpoch(
  stale: readonly StaleRead[],
  facts: EnsembleFacts,
  guarantee: GuaranteeCheck,
): readonly ZnodeCall[] {
  const onePerServer = [...new Map(stale.map(({ call }) => [call.server, call])).values()];
  if (onePerServer.length === 1) {
    const { server, zxid } = onePerServer[0]!;
    const brief = reportLongLags(stale, guarantee);
    if (facts.roleOf(server, epochOf(zxid)) === undefined) return brief;
    guarantee.tolerate("stale syncs of leaders", brief.length, server);
    return [];
  }
  for (const { call, missed } of stale) {
    const other = onePerServer.find(({ server }) => server !== call.server)!;
    guarantee.broken({
      kind: "stale-sync-in-epoch",
      details: { read: referTo(call), missed: referTo(missed), otherServer: other.server },
      at: call.reply,
      with: [missed.reply, call.invocation, other.reply],
      blame: blameFor(call, other),
    });
  }
  return [];
}

/**
 * Divides one server's stale reads into series that miss the same write, and reports each that lasts too
 * long. Returns the reads of the others.
 */
function reportLongLags(stale: readonly StaleRead[], guarantee: GuaranteeCheck): readonly ZnodeCall[] {
  let { missed } = stale[0]!;
  const brief: ZnodeCall[] = [];
  const series = Map.groupBy(stale, (read) => (missed = read.call.zxid < missed.zxid ? missed : read.missed));
  for (const [write, reads] of series) {
    const times = reads.map(({ call }) => call.invocation.read().time).sort((a, b) => a - b);
    if (!outlastsFailover(times, write.reply.read().time)) {
      for (const { call } of reads) brief.push(call);
      continue;
    }
    const { call } = reads.at(-1)!;
    guarantee.broken({
      kind: "stale-sync-in-epoch",
      details: { read: referTo(call), missed: referToWrite(write) },
      at: call.reply,
      with: [write.reply, call.invocation],
      blame: blameFor(call),
    });
  }
  return brief;
}

function warningAbout({ call, missed }: StaleRead): Finding {
  const finding = toFinding({
    kind: "stale-sync",
    details: { read: referTo(call), missed: referToWrite(missed) },
    at: call.reply,
    with: [missed.reply, call.invocation],
  });
  return { ...finding, severity: "warning" };
}

function describeLegal(synced: number, stale: readonly StaleRead[]): string {
  const [first] = stale;
  if (first === undefined)
    return `reads after a sync show every write acknowledged before the sync began: ${plural(synced, "read")}`;
  return (
    `${stale.length} of ${plural(synced, "read")} after a sync ${stale.length === 1 ? "is" : "are"} stale (class stale-sync, which ZooKeeper does not rule out); ` +
    `the first is ${first.call.invocation.name}, which misses the write of ${first.missed.invocation.name}`
  );
}
