import { type Event, parseSessionEvent, plural } from "../../model/index.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";

/**
 * Finds global sessions that a server in read-only mode has accepted. The leader does not hear of them, and
 * expires them while their clients are connected. A refusal leaves no trace in a history, so there is a
 * verdict only if one was accepted.
 *
 * Even 3.9.6 accepts a session that it does not know (the defect `expired-session`). So a session counts only
 * if the server must have known it: its client had seen a zxid, and a server with a leader resumed it later,
 * which shows that it had not ended.
 */
export function checkReadOnlyMode(events: readonly Event[]): readonly Verdict[] {
  const guarantee = new GuaranteeCheck(
    "read-only-mode",
    "A server without a leader accepts no global session.",
  );
  const suspects = new Map<string, readonly { readonly server: string; readonly event: Event }[]>();
  let accepted = 0;
  for (const event of events) {
    const sessionEvent = parseSessionEvent(event);
    if (sessionEvent?.f !== "connect") continue;
    const { session, server, withoutLeader, lastZxidSeen } = sessionEvent;
    const earlier = suspects.get(session) ?? [];
    if (withoutLeader === true) {
      accepted++;
      if (lastZxidSeen > 0) suspects.set(session, [...earlier, { server, event }]);
      continue;
    }
    for (const suspect of earlier)
      guarantee.broken({
        kind: "leaderless-session",
        details: { server: suspect.server, session },
        at: suspect.event,
      });
    suspects.delete(session);
  }
  if (accepted === 0) return [];
  guarantee.count("accepted without a leader", accepted);
  const found = guarantee.verdict("", "sessions");
  const examined = found.findings!.length;
  const verdict = { ...found, coverage: { examined, skipped: accepted - examined } };
  if (verdict.verdict === "violated") return [verdict];
  const detail = `Not checked: ${plural(accepted, "connection")} to a server without a leader. Such a server accepts a session that has expired.`;
  return [{ ...verdict, detail }];
}
