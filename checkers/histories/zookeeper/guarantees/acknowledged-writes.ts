import { plural } from "../../../../model/plural.ts";
import type { Json } from "../../../../model/json.ts";
import { epochOf, hexZxid } from "../../../../model/zxid.ts";
import { blameAll, blameOneOf, unknownBlame } from "../../../verdicts/blame.ts";
import { type BrokenGuarantee, toFinding, toViolation } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import { type WriteLoss, describeLosses, describeWrite } from "../../../verdicts/sentences/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { referToWrite } from "../history/describe.ts";
import { type ZnodeCall, unknownServer } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { LostWrite } from "./lost-writes.ts";
import { declared } from "../../../verdicts/checks/index.ts";
import { conclude } from "../../../verdicts/conclude.ts";
import { sumBy } from "../../../support/collections.ts";

/*
 * Reports the writes that `findLostWrites` has found. There are three kinds:
 *
 *     lost-write            it was acknowledged, and no server has it any more
 *     missing-write         it was acknowledged, and some servers lack it, or lacked it for a while
 *     lost-observed-write   its client got no response, but somebody saw it before it disappeared
 */

const evidenceMax = 1000;

export function checkAcknowledgedWrites(
  history: ZookeeperHistory,
  lostWrites: readonly LostWrite[],
): Verdict {
  const writes = history.writesWithZxid.filter(({ outcome }) => outcome === "ok").length;
  const everywhere = lostWrites.filter((loss) => isLostEverywhere(loss, history));
  const report = {
    ...declared("acknowledged-writes"),
    detail: `no acknowledged write was lost: ${plural(writes, "write")}`,
    covered: countEndangeredWrites(history),
    findings: lostWrites.map((loss) => toFinding(reportLoss(loss, history))),
    coverage: { examined: writes, skipped: 0 },
    counts: { checked: writes, violations: lostWrites.length, "lost everywhere": everywhere.length },
  };
  // The sentence is about the writes that are lost everywhere, if there are any.
  const gravest = everywhere.length > 0 ? everywhere : lostWrites;
  const [first] = gravest;
  if (first === undefined) return conclude(report);

  const others = gravest.slice(1).map((loss) => lossDetails(loss, history));
  const detail = describeLosses(lossDetails(first, history), others, lostWrites.length - gravest.length);
  const evidence: Json = lostWrites.slice(0, evidenceMax).map((loss) => ({
    write: describeWrite(loss.write),
    zxid: hexZxid(loss.write.zxid),
    events: [loss.write.call.invokedAt, loss.write.knownAt],
    missingFrom: loss.firstMiss.completedAt,
    missingOn: [...loss.stillMissingOn.keys()],
    shownBy: loss.visibleOn,
  }));
  const violation = { ...toViolation(reportLoss(first, history)), summary: detail };
  return conclude({ ...report, failure: { verdict: "violated", detail, violation }, evidence });
}

/** The acknowledged writes that a fault or a new epoch has followed. Nothing else can make servers lose one. */
export function countEndangeredWrites({
  writesWithZxid,
  answered,
  faults,
  events,
}: ZookeeperHistory): number {
  const lastEpoch = epochOf(answered.reduce((newest, { zxid }) => Math.max(newest, zxid), 0));
  const { lastBeginNs } = faults;
  return sumBy(writesWithZxid, ({ outcome, zxid, completedAt }) =>
    Number(outcome === "ok" && (epochOf(zxid) < lastEpoch || events.timeAt(completedAt) <= lastBeginNs)),
  );
}

function lossDetails(lostWrite: LostWrite, history: ZookeeperHistory): WriteLoss {
  const { write, firstMiss, stillMissingOn, isReplaced, refusal } = lostWrite;
  // If all servers have the write again in the end, the finding names the one that first lacked it.
  const servers = stillMissingOn.size === 0 ? [firstMiss.server] : [...stillMissingOn.keys()];
  return {
    write: { kind: write.kind, path: write.path, data: write.data },
    server: write.call.server,
    isAcknowledged: write.call.isAnswered,
    sentNs: history.events.timeAt(write.call.invokedAt),
    knownNs: history.events.timeAt(write.knownAt),
    missingNs: history.events.timeAt(missingSince(lostWrite).completedAt),
    missingOn: isLostEverywhere(lostWrite, history)
      ? "all"
      : servers.filter((server) => server !== unknownServer),
    isHealed: stillMissingOn.size === 0 && !isReplaced,
    refusal: refusal && referToWrite(refusal),
  };
}

/**
 * True if a later write has taken the lost write's version, or if none of the servers that were asked shows
 * it any more.
 */
function isLostEverywhere(
  { stillMissingOn, visibleOn, isReplaced }: LostWrite,
  history: ZookeeperHistory,
): boolean {
  if (isReplaced) return true;
  if (visibleOn.length > 0 || stillMissingOn.size === 0) return false;
  if (stillMissingOn.size > 1) return true;
  // One server says nothing about the others, so it is enough only if the history knows no other.
  return history.calls.every(({ server }) => server === unknownServer || stillMissingOn.has(server));
}

/** The earliest response after which a server never showed the write again, or else the first without it. */
function missingSince({ firstMiss, stillMissingOn }: LostWrite): ZnodeCall {
  const [since] = [...stillMissingOn.values()].toSorted((a, b) => a.completedAt - b.completedAt);
  return since ?? firstMiss;
}

function reportLoss(lostWrite: LostWrite, history: ZookeeperHistory): BrokenGuarantee {
  const { write, firstMiss, stillMissingOn, everMissingOn } = lostWrite;
  const isGone = isLostEverywhere(lostWrite, history);
  const known = new EventReference(history.events, write.knownAt);
  const responses = [firstMiss, ...stillMissingOn.values()].flatMap((call) => [call.invocation, call.reply]);
  const common = {
    details: lossDetails(lostWrite, history),
    at: firstMiss.reply,
    with: [write.call.invocation, write.call.completion, known, ...responses],
    path: write.path,
    zxid: write.zxid,
  };
  if (!write.call.isAnswered) {
    // Nobody acknowledged this write, so the server that showed it may be as wrong as those that lack it.
    const blame = blameOneOf([firstMiss.server, ...everMissingOn, known.read().server]);
    return { ...common, kind: "lost-observed-write", blame };
  }
  // If all servers lack it, they have followed a leader that lacked it. Responses do not show which server
  // that was, so nobody is blamed.
  return isGone
    ? { ...common, kind: "lost-write", blame: unknownBlame }
    : { ...common, kind: "missing-write", blame: blameAll([...everMissingOn]) };
}
