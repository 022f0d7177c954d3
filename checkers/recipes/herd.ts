import {
  type Event,
  type Zxid,
  fieldsOf,
  nodeName,
  parseWatchEvent,
  sequenceNumber,
} from "../../model/index.ts";
import { noHerd } from "../../model/recipes/index.ts";
import { blameOneOf } from "../blame.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";

/**
 * No herd effect: deleting a znode wakes at most one client, by a watch on it or on its parent. `isRelevant`
 * selects those znodes. A numbered path is deleted only once. Any other event is traced to its deletion by
 * its zxid, which servers send since 3.9. O(n).
 */
export function checkHerd(events: readonly Event[], isRelevant: (path: string) => boolean): Verdict {
  const guarantee = new GuaranteeCheck(noHerd.name, noHerd.meaning);
  const deleted = deletions(events);
  const woken = new Map<string, { readonly first: Event; readonly session: string }>();
  for (const event of events) {
    const watch = parseWatchEvent(event);
    if (watch?.type !== "NodeDeleted" && watch?.type !== "NodeChildrenChanged") continue;
    const { type, session, zxid } = watch;
    // NodeChildrenChanged names only the parent. Its zxid shows which child was deleted, if any was.
    const path = type === "NodeDeleted" ? watch.path : deleted.get(zxid);
    const isNumbered = path !== undefined && sequenceNumber(nodeName(path)) !== undefined;
    // A fixed name can be deleted many times. Without a zxid (it is then negative), we cannot tell whether
    // two clients were woken by the same deletion.
    if (!isNumbered && zxid < 0) {
      guarantee.notChecked("their watch events have no zxid");
      continue;
    }
    if (path === undefined || !isRelevant(path)) continue;
    const departure = isNumbered ? path : `${path} ${zxid}`;
    const before = woken.get(departure);
    if (before === undefined) {
      guarantee.checked();
      woken.set(departure, { first: event, session });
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
  return guarantee.verdict("a departure wakes at most one client", "departures");
}

/** The znode that each zxid removed: by a delete, or by closing the session that had created it last. */
function deletions(events: readonly Event[]): ReadonlyMap<Zxid | undefined, string | undefined> {
  const deleted = new Map<Zxid | undefined, string | undefined>();
  const created = new Map<string | undefined, string>();
  for (const { type, f, value, zxid, session } of events) {
    if (type !== "ok") continue;
    if (f === "create") created.set(session, String(fieldsOf(value)["path"]));
    else if (f === "delete") deleted.set(zxid, String(fieldsOf(value)["path"]));
    else if (f === "closeSession") deleted.set(zxid, created.get(session));
  }
  return deleted;
}
