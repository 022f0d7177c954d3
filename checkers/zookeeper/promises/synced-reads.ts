import { type Json, issuesWith } from "../../../model/index.ts";
import type { Verdict } from "../../verdict.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/**
 * Counts reads after a sync that miss writes acknowledged before the sync began. They should not exist, but ZooKeeper
 * does not promise that, because sync does not ask a quorum. So they are reported and violate nothing.
 */
export function checkSyncedReads({
  synced: reads,
  knowledge,
}: Pick<ZookeeperHistory, "synced" | "knowledge">): Verdict {
  let [synced, stale] = [0, 0];
  let first: { step: Step; missed: Step } | undefined;
  for (const step of reads) {
    const since = step.syncedSince;
    if (since === undefined || !step.isAnswered || step.isWrite || step.zxid <= 0 || step.op === "sync")
      continue;
    synced++;
    const missed = knowledge.writes.before(since);
    if (missed === undefined || missed.zxid <= step.zxid) continue;
    stale++;
    first ??= { step, missed };
  }
  const counts = { synced, "stale-sync": stale };
  const named = {
    name: "synced-reads",
    meaning: "A read after a sync shows all that was written before. ZooKeeper does not promise this.",
  };
  if (synced === 0) {
    return { ...named, verdict: "holds", vacuous: true, detail: "no read followed a sync", counts };
  }
  if (first === undefined) {
    const detail = `each of ${synced} reads after a sync shows every write acknowledged before the sync began`;
    return { ...named, verdict: "holds", detail, counts };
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
    issues: issuesWith("answers sync with old data"),
  };
}
