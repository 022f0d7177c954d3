import { type Event, parseSessionEvent, plural } from "../../model/index.ts";
import { appendTo } from "../collections.ts";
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
  const { acceptedCount, ofLiveSessions } = findLeaderlessConnections(events);
  if (acceptedCount === 0) return [];

  const guarantee = new GuaranteeCheck(
    "read-only-mode",
    "A server without a leader accepts no global session.",
  );
  guarantee.count("accepted without a leader", acceptedCount);
  for (const { server, session, event } of ofLiveSessions)
    guarantee.broken({ kind: "leaderless-session", details: { server, session }, at: event });

  // Every connection that can be checked is a violation. So no sentence for a checked success is needed.
  const examined = ofLiveSessions.length;
  const coverage = { examined, skipped: acceptedCount - examined };
  const verdict = { ...guarantee.verdict("", "sessions"), coverage };
  if (examined > 0) return [verdict];
  const detail = `Not checked: ${plural(acceptedCount, "connection")} to a server without a leader. Such a server accepts a session that has expired.`;
  return [{ ...verdict, detail }];
}

interface LeaderlessConnection {
  readonly server: string;
  readonly session: string;
  readonly event: Event;
}

/** Counts the connections that servers without a leader accepted, and lists those whose session they knew. */
function findLeaderlessConnections(events: readonly Event[]): {
  readonly acceptedCount: number;
  readonly ofLiveSessions: readonly LeaderlessConnection[];
} {
  let acceptedCount = 0;
  const ofLiveSessions: LeaderlessConnection[] = [];
  // By session: the connections that count once a server with a leader resumes that session.
  const awaitingResume = new Map<string, LeaderlessConnection[]>();
  for (const event of events) {
    const sessionEvent = parseSessionEvent(event);
    if (sessionEvent?.f !== "connect") continue;
    const { session, server, withoutLeader, lastZxidSeen } = sessionEvent;
    if (withoutLeader === true) {
      acceptedCount++;
      if (lastZxidSeen > 0) appendTo(awaitingResume, session, { server, session, event });
    } else {
      ofLiveSessions.push(...(awaitingResume.get(session) ?? []));
      awaitingResume.delete(session);
    }
  }
  return { acceptedCount, ofLiveSessions };
}
