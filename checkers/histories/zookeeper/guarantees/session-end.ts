import { blameFor, unknownBlame } from "../../../verdicts/blame.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { Doubt } from "../../../verdicts/sentences/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { CallVisitor } from "../history/call-lists.ts";
import { isRefusalOfSession } from "../lease/early-ends.ts";
import { epochOf } from "../../../../model/zxid.ts";
import { type ZnodeCall, isUnknownSession } from "../history/calls.ts";
import { EventReference, type RecordedEvents } from "../../../verdicts/recorded-events.ts";
import { referTo } from "../history/describe.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { placeOfEvent } from "../../../verdicts/event-names.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * No operation succeeds after its session was closed or reported as expired. `checkLeases` judges when a
 * session ends. Call `visit` with every call, and then `verdict` once.
 */
export class SessionEndCheck {
  readonly guarantee: GuaranteeCheck = beginCheck("session-end");
  /** By session: the index of the event that reported its end. */
  readonly #endedAt = new Map<string, number>();
  /** The sessions whose first handshake the history has. */
  readonly #opened = new Set<string>();
  /**
   * By session: the first request that failed with SessionExpired. Not every client reports that as an end.
   */
  readonly #refusals = new Map<string, ZnodeCall>();
  /** By session: the index of its first attempt to resume. Undefined if the history may lack some. */
  readonly #resumedAt: Map<string, number> | undefined;
  readonly #events: RecordedEvents;

  constructor(history: ZookeeperHistory, isWhole: boolean) {
    this.#resumedAt = isWhole ? firstResumptions(history) : undefined;
    this.#events = history.events;
    for (const { index, event } of history.sessions) {
      const { f, session } = event;
      if (f === "connect" && !event.resumed) this.#opened.add(session);
      if (f === "session-expired" && !this.#endedAt.has(session)) this.#endedAt.set(session, index);
    }
    if (isWhole) this.#checkIds(history);
    for (const { session, outcome, completedAt } of history.closings)
      if (outcome === "ok" && !isUnknownSession(session))
        this.#endedAt.set(session, Math.min(this.#endedAt.get(session) ?? Infinity, completedAt));
  }

  readonly visit: CallVisitor = (call) => {
    if (call.error === "SessionMoved") this.#checkMove(call);
    if (isRefusalOfSession(call) && !this.#refusals.has(call.session)) this.#refusals.set(call.session, call);
    // PrepRequestProcessor does not check the session of a closeSession, so a late one can succeed.
    if (call.outcome !== "ok" || call.kind.op === "closeSession") return;
    const end = this.#endedAt.get(call.session);
    // An operation that began before the end was reported may have taken effect while the session lived.
    if (end !== undefined && call.invokedAt >= end) return this.#reportSuccess(call, end);
    // The refusal can precede the transaction that ends the session. Until then its server still answers
    // reads, and a new leader revives it.
    const refusal = call.hasOwnZxid ? this.#refusals.get(call.session) : undefined;
    if (refusal && refusal.completedAt < call.invokedAt && epochOf(refusal.zxid) === epochOf(call.zxid))
      this.#reportSuccess(call, refusal.completedAt, "local-session");
  };

  #reportSuccess(call: ZnodeCall, end: number, doubt?: Doubt): void {
    this.guarantee.broken({
      kind: "success-after-session-end",
      details: { session: call.session, end: placeOfEvent(this.#events.at(end)), operation: referTo(call) },
      at: call.reply,
      with: [new EventReference(this.#events, end), call.invocation],
      blame: blameFor(call),
      doubt,
    });
  }

  /** A capture may have one handshake twice, and so cannot show this. */
  #checkIds({ sessions }: ZookeeperHistory): void {
    const connected = new Map<string, number>();
    for (const { index, event } of sessions) {
      const { session } = event;
      const earlier = connected.get(session);
      if (event.f !== "connect") connected.delete(session);
      else connected.set(session, index);
      // A client that has seen a zxid may have resumed its session, although its recorder does not say so.
      if (earlier === undefined || event.f !== "connect" || event.resumed || event.lastZxidSeen > 0) continue;
      this.guarantee.broken({
        kind: "repeated-session-id",
        details: { session, server: event.server },
        at: new EventReference(this.#events, index),
        with: [new EventReference(this.#events, earlier)],
      });
    }
  }

  #checkMove(call: ZnodeCall): void {
    const { session, completedAt } = call;
    if (this.#resumedAt === undefined || !this.#opened.has(session)) return;
    if ((this.#resumedAt.get(session) ?? Infinity) < completedAt) return;
    this.guarantee.broken({
      kind: "unmoved-session",
      details: { session, operation: referTo(call) },
      at: call.reply,
      with: [call.invocation],
      blame: unknownBlame,
      doubt: "unseen-move",
    });
  }

  verdict(): Verdict {
    this.guarantee.checked(new Set([...this.#endedAt.keys(), ...this.#refusals.keys()]).size);
    return this.guarantee.verdict("no operation succeeds after the end of its session", "ended sessions");
  }
}

/** Even a handshake that its client has given up may have moved the session. */
function firstResumptions({ sessions, attempts }: ZookeeperHistory): Map<string, number> {
  const resumptions = [
    ...sessions.filter(({ event }) => event.f === "connect" && event.resumed),
    ...attempts,
  ];
  const lastFirst = resumptions.sort((a, b) => b.index - a.index);
  return new Map(lastFirst.map(({ index, event }) => [event.session, index]));
}
