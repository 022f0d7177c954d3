import {
  type Event,
  type Zxid,
  fieldsOf,
  nodeName,
  parseWatchEvent,
  sequenceNumber,
} from "../../../model/index.ts";
import { blameOneOf } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { withoutAbandonedWatches } from "./abandoned-watches.ts";
import { isWaiting } from "../../../model/recipes/index.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";

/**
 * No herd effect: deleting a znode wakes at most one client, by a watch on it or on its parent. `isRelevant`
 * selects those znodes. O(n).
 */
export function checkHerd(events: readonly Event[], isRelevant: (path: string) => boolean): Verdict {
  const guarantee = beginCheck("NoHerd");
  const deletedPaths = deletedPathsByZxid(events);
  // By the key of a deletion: the first watch event that it caused, and the session that got the event.
  const woken = new Map<string, { readonly first: Event; readonly session: string }>();
  for (const event of withoutAbandonedWatches(events)) {
    const watch = parseWatchEvent(event);
    if (watch?.type !== "NodeDeleted" && watch?.type !== "NodeChildrenChanged") continue;

    // NodeChildrenChanged names only the parent. Its zxid shows which child was deleted, if any was.
    const deletedPath = watch.type === "NodeDeleted" ? watch.path : deletedPaths.get(watch.zxid);
    const deletion = identifyDeletion(deletedPath, watch.zxid);
    if (deletion === "lacks zxid") {
      guarantee.notChecked("their watch events have no zxid");
      continue;
    }
    const { session } = watch;
    if (deletion === "no deletion" && !deletedPaths.has(watch.zxid)) {
      const first = woken.getOrInsertComputed(`${watch.path} ${watch.zxid}`, () => ({
        first: event,
        session,
      }));
      if (first.session !== session)
        guarantee.excuse(
          "herds of unknown changes",
          event.server,
          "the history does not show what woke them",
        );
    }
    if (deletion === "no deletion" || !isRelevant(deletion.path)) continue;

    const { path, key } = deletion;
    const before = woken.get(key);
    if (before === undefined) {
      guarantee.checked();
      woken.set(key, { first: event, session });
    } else if (before.session !== session) {
      guarantee.broken({
        kind: "herd",
        details: { path, sessions: [before.session, session] },
        at: event,
        with: [before.first],
        blame: blameOneOf([before.first.server, event.server]),
        path,
      });
    }
  }
  if (!hasCrowd(events)) guarantee.covered(0);
  return guarantee.verdict("a departure wakes at most one client", "departures");
}

/** A herd takes three: one client that departs, and two that it wakes. */
function hasCrowd(events: readonly Event[]): boolean {
  const claimants = events.filter(({ type, f }) => type === "invoke" && isWaiting(f));
  return new Set(claimants.map(({ process }) => process)).size >= 3;
}

/** The removal of a znode. Watch events with the same `key` were caused by the same removal. */
interface Deletion {
  readonly path: string;
  readonly key: string;
}

/**
 * A sequential znode is deleted only once, so its path identifies the deletion. A fixed name can be deleted
 * many times, so it needs the zxid of the watch event, too. That zxid is negative before release 3.9.
 */
function identifyDeletion(path: string | undefined, zxid: Zxid): Deletion | "lacks zxid" | "no deletion" {
  if (path !== undefined && sequenceNumber(nodeName(path)) !== undefined) return { path, key: path };
  if (zxid < 0) return "lacks zxid";
  return path === undefined ? "no deletion" : { path, key: `${path} ${zxid}` };
}

/**
 * The znode that each zxid removed, if any. For a closeSession, that is the last znode that the session
 * created.
 */
function deletedPathsByZxid(events: readonly Event[]): ReadonlyMap<Zxid, string | undefined> {
  const deletedPaths = new Map<Zxid, string | undefined>();
  const lastCreatedBySession = new Map<Event["session"], string>();
  for (const { type, f, value, zxid, session } of events) {
    if (type !== "ok") continue;
    if (f === "create") lastCreatedBySession.set(session, String(fieldsOf(value)["path"]));
    if (zxid === undefined) continue;
    if (f === "create") deletedPaths.set(zxid, undefined);
    if (f === "delete") deletedPaths.set(zxid, String(fieldsOf(value)["path"]));
    if (f === "closeSession") deletedPaths.set(zxid, lastCreatedBySession.get(session));
  }
  return deletedPaths;
}
