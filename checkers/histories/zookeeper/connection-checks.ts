import { type BrokenGuarantee, toFinding, failureFrom } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { appendTo } from "../../support/collections.ts";
import { beginCheck, declared } from "../../verdicts/checks/index.ts";
import { conclude } from "../../verdicts/conclude.ts";
import type { Event } from "../../../model/history/index.ts";
import { parseServerFact, parseSessionEvent } from "../../../model/sequential/znodes/index.ts";
import { epochOf } from "../../../model/zxid.ts";
import { plural } from "../../../model/plural.ts";

/**
 * Finds connections that our client ended because the server answered out of order, or sent what cannot be
 * decoded. The client itself detects such a *breach* of the protocol, and records it in its disconnect event.
 * For example, requests 4 and 5 are open, and the reply to 5 comes first. The server has then skipped 4.
 */
export function checkWireProtocol(events: readonly Event[]): Verdict {
  const guarantee = beginCheck("wire-protocol");
  const lostRequests = events.filter(({ type, xid }) => type === "info" && xid !== undefined);

  for (const event of events) {
    const sessionEvent = parseSessionEvent(event);
    if (sessionEvent?.f === "connect") guarantee.checked();
    if (sessionEvent?.f !== "disconnect") continue;
    const { breach, reason, server, session } = sessionEvent;
    if (breach === undefined) continue;
    if (breach.kind === "malformed") {
      guarantee.broken({ kind: "malformed-response", details: { reason }, at: event });
      continue;
    }

    // The breach names the two requests only by xid. Both were open, so both end as "info" after this event.
    const findRequest = (xid: number): Event | undefined =>
      lostRequests.find((lost) => lost.index > event.index && lost.session === session && lost.xid === xid);
    const { skippedXid, answeredXid } = breach;
    const skipped = findRequest(skippedXid);
    const answered = findRequest(answeredXid);
    guarantee.broken({
      kind: "skipped-response",
      details: { server, answered: answered?.f, answeredXid, skipped: skipped?.f, skippedXid },
      at: event,
      with: [skipped, answered],
    });
  }
  return guarantee.verdict("replies come in order and can be decoded", "connections");
}

/**
 * Finds handshakes with a wrong password that a server has accepted. There is a verdict only if a client has
 * tried one.
 */
export function checkSessionPasswords(events: readonly Event[]): readonly Verdict[] {
  const guarantee = beginCheck("session-passwords");
  const attempts = events.flatMap((event) => {
    const sessionEvent = parseSessionEvent(event);
    return sessionEvent?.f === "wrong-password" ? { ...sessionEvent, event } : [];
  });
  for (const { accepted, server, session, event } of attempts) {
    guarantee.checked();
    if (accepted)
      guarantee.broken({ kind: "wrong-password-accepted", details: { server, session }, at: event });
  }
  return attempts.length === 0 ? [] : [guarantee.verdict("servers refuse wrong passwords", "handshakes")];
}

/** A connection to a server without a leader, and the last epoch that its client had seen. */
type Acceptance = { readonly observation: BrokenGuarantee; readonly epoch: number; readonly hasLed: boolean };

/**
 * Finds global sessions that a server in read-only mode has accepted. Such a server has no leader. So the
 * leader does not hear of these sessions, and expires them while their clients are connected.
 *
 * Even 3.9.6 accepts a session that it does not know (the defect `expired-session`). So a connection counts
 * only if the server must have known its session: the client had seen a zxid, and a server with a leader
 * resumed the session later, which shows that it had not ended. Even then, the server may have logged an end
 * that the next leader dropped, as a deposed leader usually has. Only a later response of the same epoch rules
 * that out.
 *
 * A refusal leaves no trace in a history, so no case can show that the guarantee was kept. Without a
 * violation, the check is not exercised.
 */
export function checkReadOnlyMode(events: readonly Event[]): readonly Verdict[] {
  let acceptedCount = 0;
  const observations: BrokenGuarantee[] = [];
  // By session: the connections that count once a server with a leader resumes that session.
  const awaitingResume = new Map<string, Acceptance[]>();
  // By session: those that await its first response from that server.
  const awaitingResponse = new Map<string, Acceptance[]>();
  const observe = (session: string, epochNow?: number): void => {
    for (const { observation, epoch, hasLed } of awaitingResponse.get(session) ?? [])
      if (epoch === epochNow) observations.push(observation);
      else if (!hasLed) observations.push({ ...observation, doubt: "dropped-end" });
    awaitingResponse.delete(session);
  };
  const roles = new Map<string, string>();
  for (const event of events) {
    const fact = parseServerFact(event);
    if (fact?.f === "role") roles.set(fact.server, fact.role);
    if (event.type === "ok" && event.session !== undefined && (event.zxid ?? 0) > 0)
      observe(event.session, epochOf(event.zxid!));
    const sessionEvent = parseSessionEvent(event);
    if (sessionEvent?.f !== "connect") continue;
    const { session, server, withoutLeader, lastZxidSeen } = sessionEvent;
    if (withoutLeader === true) {
      acceptedCount++;
      observe(session);
      const observation = { kind: "leaderless-session", details: { server, session }, at: event } as const;
      const hasLed = roles.get(server) === "leader";
      if (lastZxidSeen > 0)
        appendTo(awaitingResume, session, { observation, epoch: epochOf(lastZxidSeen), hasLed });
    } else {
      for (const each of awaitingResume.get(session) ?? []) appendTo(awaitingResponse, session, each);
      awaitingResume.delete(session);
    }
  }
  for (const session of awaitingResponse.keys()) observe(session);
  if (acceptedCount === 0) return [];

  const isDoubtful = ({ doubt }: BrokenGuarantee): number => Number(doubt !== undefined);
  observations.sort((a, b) => isDoubtful(a) - isDoubtful(b) || a.at!.index - b.at!.index);
  return [
    conclude({
      name: "read-only-mode",
      meaning: declared("read-only-mode").meaning,
      failure: failureFrom(observations),
      detail: `Not checked: ${plural(acceptedCount, "connection")} to a server without a leader. Such a server accepts a session that has expired.`,
      covered: observations.length,
      findings: observations.map(toFinding),
      coverage: { examined: observations.length, skipped: acceptedCount - observations.length },
      counts: {
        checked: 0,
        violations: observations.filter((each) => !isDoubtful(each)).length,
        "accepted without a leader": acceptedCount,
      },
    }),
  ];
}
