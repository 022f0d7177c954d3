import { parentPath } from "../../../../model/sequential/znodes/index.ts";
import { type Zxid, epochOf } from "../../../../model/zxid.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import { sumBy, appendTo } from "../../../support/collections.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../history/describe.ts";
import { effectsOf, type Timeline } from "../scan/timeline.ts";
import type { ZxidScan } from "../scan/zxid-scan.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * Looks for signs that an ensemble was restored from an old backup, and so began an epoch in an earlier
 * state:
 *
 * - It gives out a sequential name again, such as /q/n-0000000007 at 1:9 and at 2:3. That is a finding, but a
 *   doubtful one: a client outside the history may have recreated /q, which resets its counter.
 * - A persistent znode is gone. Any such client may have deleted it, so it only counts as not checked.
 */
export function checkRollback(
  { creates }: ZookeeperHistory,
  { timeline, tree: { vanished } }: ZxidScan,
): Verdict {
  const guarantee = beginCheck("no-rollback");
  let lifeChanges: ReadonlyMap<string, readonly Zxid[]> | undefined;
  const createsByPath = new Map<string, ZnodeCall>();
  const epochsByParent = new Map<string, Set<number>>();
  for (const call of creates.filter(({ outcome }) => outcome === "ok")) {
    const path = call.createdPath;
    const earlierCall = createsByPath.get(path);
    createsByPath.set(path, call);

    if (!call.createsSequential) continue;
    guarantee.checked();
    epochsByParent.getOrInsertComputed(parentPath(path), () => new Set()).add(epochOf(call.zxid));
    if (earlierCall === undefined) continue;
    lifeChanges ??= lifeChangesIn(timeline);
    const changes = [path, parentPath(path)].flatMap((each) => lifeChanges!.get(each) ?? []);
    if (changes.some((zxid) => earlierCall.zxid < zxid && zxid < call.zxid)) continue;
    // A restore shows as a new epoch, so only a name that a later epoch repeats is a sign of one.
    if (epochOf(earlierCall.zxid) >= epochOf(call.zxid)) guarantee.tolerate("names repeated within an epoch");
    else
      guarantee.broken({
        kind: "wrong-write-result",
        details: { case: "name-given-again", path, earlier: referTo(earlierCall), later: referTo(call) },
        at: call.reply,
        with: [earlierCall.reply],
        blame: unknownBlame,
        path,
        doubt: "unseen-deletions",
      });
  }

  if (vanished.length > 0) {
    const why = `a later epoch lacks them, such as ${vanished[0]}, and only --logs can tell whether somebody deleted them`;
    guarantee.notChecked(why, vanished.length);
  }
  guarantee.covered(sumBy(epochsByParent.values(), ({ size }) => size - 1));
  return guarantee.verdict("no epoch repeats a sequential name", "created znodes");
}

/** By path: the zxids at which it is known to have been created or deleted. */
function lifeChangesIn({ commits, datedChanges }: Timeline): ReadonlyMap<string, readonly Zxid[]> {
  const zxids = new Map<string, Zxid[]>();
  for (const commit of commits)
    for (const { op, path } of effectsOf(commit))
      if (op === "create" || op === "delete") appendTo(zxids, path, commit.zxid);
  for (const { type, path, zxid } of [...datedChanges.values()].flatMap((changes) => [...changes.values()]))
    if (type === "created" || type === "deleted") appendTo(zxids, path, zxid);
  return zxids;
}
