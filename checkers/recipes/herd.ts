import { type Event, nodeName, parseWatchEvent, sequenceNumber } from "../../model/index.ts";
import { blameOneOf } from "../blame.ts";
import type { Verdict } from "../verdict.ts";
import { PromiseCheck } from "../promise-check.ts";

/**
 * No herd effect: deleting a znode that waits in a queue wakes at most one client. `counts` selects those paths. Only
 * numbered paths count, because no other znode will reuse them. O(n).
 */
export function checkHerd(events: readonly Event[], counts: (path: string) => boolean): Verdict {
  const promise = new PromiseCheck("no-herd", "When a client leaves a queue, only the next one is woken.");
  const woken = new Map<string, { readonly first: Event; readonly session: string }>();
  for (const event of events) {
    const watch = parseWatchEvent(event);
    if (watch?.type !== "NodeDeleted") continue;
    const { path, session } = watch;
    if (sequenceNumber(nodeName(path)) === undefined || !counts(path)) continue;
    const before = woken.get(path);
    if (before === undefined) {
      promise.checked();
      woken.set(path, { first: event, session });
    } else if (before.session !== session) {
      promise.broken({
        kind: "herd",
        details: { path, sessions: [before.session, session] },
        at: event,
        with: [before.first],
        blame: blameOneOf([before.first.server, event.server]),
        path,
      });
    }
  }
  return promise.verdict("a departure wakes at most one client", "departures");
}
