import type { Finding } from "../../../../model/index.ts";
import { epochOf } from "../../../../model/zxid.ts";
import { formatCount } from "../../../../model/plural.ts";
import { blameFor } from "../../../verdicts/blame.ts";
import { groupBy } from "../../../support/collections.ts";
import { GuaranteeCheck, toFinding } from "../../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { type Step, unknownServer } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { outlastsFailover } from "../partial/epochs.ts";
import { referTo } from "../history/describe.ts";

/**
 * Checks whether a read after a sync shows all writes that were acknowledged before the sync began. A read
 * that misses one is *stale*. There are three cases:
 *
 * - The write is of a later epoch. Sync does not ask a quorum, so a deposed leader and its followers may miss
 *   it. That is a warning, and `staleness` bounds its age.
 * - The write is of the same epoch, and the leader answered. It may do so before it has applied what it has
 *   told its followers to commit. That is legal, but not for longer than it may lead without a quorum.
 * - The write is of the same epoch, and a follower answered. That is a violation.
 *
 * The history does not say who led. But if two servers give stale reads in one epoch, one of them is a
 * follower. So is a server that keeps missing one write.
 */
export function checkSyncedReads({ syncedReads: reads, newestReplies }: ZookeeperHistory): Verdict {
  const guarantee = new GuaranteeCheck(
    "synced-reads",
    "A read after a sync shows all that was written before, unless its leader was deposed.",
  );
  const checkedSteps = reads.filter(
    (step) => step.isAnswered && !step.isWrite && hasZxid(step) && step.op !== "sync",
  );
  guarantee.checked(checkedSteps.length);
  const stale = checkedSteps.flatMap((step): StaleRead[] => {
    const missed = newestReplies.writes.before(step.syncedSince!);
    return missed !== undefined && missed.zxid > step.zxid ? [{ step, missed }] : [];
  });

  // A read that misses a later epoch may also miss a write of its own.
  const inEpoch = stale
    .map((read) =>
      missesLaterEpoch(read) ? { ...read, missed: newestReplies.writes.firstAbove(read.step.zxid)! } : read,
    )
    .filter((read) => !missesLaterEpoch(read));
  // A read whose server is unknown cannot help to show that two different servers were stale.
  const groups = groupBy(inEpoch, ({ step }) => `${epochOf(step.zxid)} ${step.server === unknownServer}`);
  for (const staleReads of groups.values()) checkEpoch(staleReads, guarantee);
  guarantee.tolerate("stale syncs of deposed leaders", stale.length - inEpoch.length);

  const verdict = guarantee.verdict("reads after a sync are current", "reads");
  const { findings: violations = [] } = verdict;
  const warnings = stale.filter(missesLaterEpoch).map(warningAbout);
  return {
    ...verdict,
    detail: verdict.verdict === "holds" ? describeLegal(checkedSteps.length, stale) : verdict.detail,
    findings: [...violations, ...warnings],
    counts: { synced: checkedSteps.length, "stale-sync": stale.length },
  };
}

/** A read, and a write that it misses, although that was acknowledged before its sync began. */
interface StaleRead {
  readonly step: Step;
  readonly missed: Step;
}

function missesLaterEpoch({ step, missed }: StaleRead): boolean {
  return epochOf(missed.zxid) > epochOf(step.zxid);
}

/** Reports the stale reads of one epoch, unless one server has answered all of them. */
function checkEpoch(stale: readonly StaleRead[], guarantee: GuaranteeCheck): void {
  const onePerServer = [...new Map(stale.map(({ step }) => [step.server, step])).values()];
  for (const { step, missed } of stale) {
    const other = onePerServer.find(({ server }) => server !== step.server);
    // Only one server was stale, and it may have been the leader.
    if (other === undefined) return checkLeaderLag(stale, guarantee);
    guarantee.broken({
      kind: "stale-sync-in-epoch",
      details: { read: referTo(step), missed: referTo(missed), otherServer: other.server },
      at: step.reply,
      with: [missed.reply, step.invocation, other.reply],
      blame: blameFor(step, other),
    });
  }
}

/**
 * Divides one server's stale reads into series that miss the same write, and reports each that lasts too
 * long.
 */
function checkLeaderLag(stale: readonly StaleRead[], guarantee: GuaranteeCheck): void {
  let { missed } = stale[0]!;
  const series = groupBy(stale, (read) => (missed = read.step.zxid < missed.zxid ? missed : read.missed));
  for (const [write, reads] of series) {
    const times = reads.map(({ step }) => step.invocation.read().time).sort((a, b) => a - b);
    if (!outlastsFailover(times, write.reply.read().time)) {
      guarantee.tolerate("stale syncs of leaders", reads.length);
      continue;
    }
    const { step } = reads.at(-1)!;
    guarantee.broken({
      kind: "stale-sync-in-epoch",
      details: { read: referTo(step), missed: referTo(write) },
      at: step.reply,
      with: [write.reply, step.invocation],
      blame: blameFor(step),
    });
  }
}

function warningAbout({ step, missed }: StaleRead): Finding {
  const finding = toFinding({
    kind: "stale-sync",
    details: { read: referTo(step), missed: referTo(missed) },
    at: step.reply,
    with: [missed.reply, step.invocation],
  });
  return { ...finding, severity: "warning" };
}

function describeLegal(synced: number, stale: readonly StaleRead[]): string {
  if (synced === 0) return "no read followed a sync";
  const [first] = stale;
  if (first === undefined)
    return `each of ${formatCount(synced)} reads after a sync shows every write acknowledged before the sync began`;
  return (
    `${stale.length} of ${formatCount(synced)} reads after a sync are stale (class stale-sync, which ZooKeeper does not rule out); ` +
    `the first is ${first.step.invocation.name}, which misses the write of ${first.missed.invocation.name}`
  );
}
