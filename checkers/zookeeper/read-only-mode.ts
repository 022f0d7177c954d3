import { type Event, parseSessionEvent } from "../../model/index.ts";
import { withShownDefect } from "../known-issues.ts";
import { PromiseCheck } from "../promise-check.ts";
import type { Verdict } from "../verdict.ts";

/**
 * Finds global sessions that a server in read-only mode has accepted. The leader does not hear of them, and expires them while
 * their clients are connected. A refusal leaves no trace in a history, so there is a verdict only for a violation.
 *
 * Even 3.9.6 accepts a session that it does not know. So a session counts only if the server must have known it: its client
 * had seen a zxid, and a server with a leader resumed it later, which shows that it had not ended.
 */
export function checkReadOnlyMode(events: readonly Event[]): readonly Verdict[] {
  const promise = new PromiseCheck("read-only-mode", "A server without a leader accepts no global session.");
  const suspects = new Map<string, readonly { readonly server: string; readonly event: Event }[]>();
  for (const event of events) {
    const said = parseSessionEvent(event);
    if (said?.f !== "connect") continue;
    const { session, server, withoutLeader, lastZxidSeen } = said;
    const earlier = suspects.get(session) ?? [];
    if (withoutLeader !== true) {
      for (const each of earlier)
        promise.broken(
          `${each.server} had no leader, and accepted the global session ${session}`,
          each.event,
        );
      suspects.delete(session);
    } else if (lastZxidSeen > 0) suspects.set(session, [...earlier, { server, event }]);
  }
  const verdict = promise.verdict("", "sessions");
  return verdict.verdict === "violated"
    ? [withShownDefect(verdict, "accepts a global session without a leader")]
    : [];
}
