import type { Json } from "../../../model/json.ts";
import { issuesWith } from "../../../model/defects/index.ts";
import { epochOf } from "../../../model/zxid.ts";
import { PromiseCheck } from "../../promise-check.ts";
import type { Verdict } from "../../verdict.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { nameOf } from "./describe.ts";

/**
 * Judges reads after a sync that miss writes acknowledged before the sync began. Sync does not ask a quorum, so a server
 * of a deposed leader may miss the writes of a later epoch. A leader may also answer before it has applied what it has told
 * its followers to commit. Nothing excuses a follower that misses a write of its own epoch. The history does not say who led,
 * but of two servers in one epoch, one is a follower.
 */
export function checkSyncedReads({
  synced: reads,
  knowledge,
}: Pick<ZookeeperHistory, "synced" | "knowledge">): Verdict {
  let [synced, stale] = [0, 0];
  let first: { step: Step; missed: Step } | undefined;
  /** The first read of each server in each epoch that misses a write of that epoch. */
  const inEpoch = new Map<string, { step: Step; missed: Step }>();
  for (const step of reads) {
    const since = step.syncedSince;
    if (since === undefined || !step.isAnswered || step.isWrite || step.zxid <= 0 || step.op === "sync")
      continue;
    synced++;
    const missed = knowledge.writes.before(since);
    if (missed === undefined || missed.zxid <= step.zxid) continue;
    stale++;
    first ??= { step, missed };
    const place = `${epochOf(step.zxid)} ${step.server}`;
    if (epochOf(missed.zxid) === epochOf(step.zxid) && step.server !== "" && !inEpoch.has(place))
      inEpoch.set(place, { step, missed });
  }
  const counts = { synced, "stale-sync": stale };
  const named = {
    name: "synced-reads",
    meaning: "A read after a sync shows all that was written before, unless its leader was deposed.",
  };
  if (synced === 0) {
    return { ...named, verdict: "holds", vacuous: true, detail: "no read followed a sync", counts };
  }
  if (first === undefined) {
    const detail = `each of ${synced} reads after a sync shows every write acknowledged before the sync began`;
    return { ...named, verdict: "holds", detail, counts };
  }
  for (const { step, missed } of inEpoch.values()) {
    const epoch = epochOf(step.zxid);
    const other = [...inEpoch.values()].find(
      (each) => each.step !== step && epochOf(each.step.zxid) === epoch,
    );
    if (other === undefined) continue;
    const summary = `${nameOf(step)} on ${step.server} misses ${nameOf(missed)}, although both are of epoch ${epoch}; so does a read on ${other.step.server}, and only one of them can lead`;
    const promise = new PromiseCheck(named.name, named.meaning);
    promise.broken(summary, step.reply, [missed.completion, step.invocation, other.step.reply]);
    return { ...promise.verdict("", ""), counts };
  }
  const { step, missed } = first;
  const detail =
    `${stale} of ${synced} reads after a sync are stale (class stale-sync, which ZooKeeper does not rule out); ` +
    `the first is event ${step.invokedAt}, which misses the write of event ${missed.invokedAt}`;
  const evidence: Json = { read: step.invokedAt, missed: missed.invokedAt };
  return {
    ...named,
    verdict: "holds",
    detail,
    counts,
    evidence,
    // Only a deposed leader is evidence of that defect.
    ...(epochOf(missed.zxid) > epochOf(step.zxid)
      ? { issues: issuesWith("answers sync with old data") }
      : {}),
  };
}
