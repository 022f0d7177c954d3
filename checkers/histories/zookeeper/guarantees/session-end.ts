import { blameFor, unknownBlame } from "../../../verdicts/blame.ts";
import { appendTo } from "../../../support/collections.ts";
import { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { Doubt } from "../../../verdicts/sentences/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { StepVisitor } from "../history/step-lists.ts";
import { Closes, expirySlackMsDefault } from "../history/closes.ts";
import { epochOf } from "../../../../model/zxid.ts";
import { type Step, isUnknownSession } from "../history/steps.ts";
import { EventReference, type RecordedEvents } from "../../../verdicts/recorded-events.ts";
import { referTo } from "../history/describe.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { placeOfEvent } from "../../../verdicts/event-names.ts";
import { nsPerMs } from "../../../support/time-units.ts";

/** A session that expired, according to the walk. */
export interface Expiry {
  readonly session: string;
  /** The index of the reply or event that showed it. */
  readonly seenAt: number;
}

/**
 * The end of sessions: no operation succeeds after its session was closed or reported as expired, and no
 * session expires before its timeout has passed since it was opened.
 *
 * ZooKeeper promises more: the timeout counts from the client's last activity. But a history cannot show that
 * the leader knew of that activity. A follower reports it only with its next ping, which a partition can
 * prevent. And if a session moves to a server whose leader is already deposed, only that leader extends it,
 * while the new one expires it (seen on 3.9.5). The opening is safe, because a quorum has committed it.
 *
 * Call `visit` with every step, and then `finish` once.
 */
export class SessionEndCheck {
  readonly guarantee: GuaranteeCheck = new GuaranteeCheck(
    "session-end",
    "No operation succeeds after its session has ended, and no session expires before its timeout.",
  );
  /** By session: the index of the event that reported its end. */
  readonly #endedAt = new Map<string, number>();
  readonly #closes: Closes;
  /** The sessions whose client was told that they had expired. */
  readonly #expiredSessions = new Set<string>();
  /** By session: the connections that opened it, without those that resumed it. */
  readonly #openings = new Map<string, Opening[]>();
  /**
   * By session: the first request that failed with SessionExpired. Not every client reports that as an end.
   */
  readonly #refusals = new Map<string, Step>();
  /** By session: the index of its first attempt to resume. Undefined if the history may lack some. */
  readonly #resumedAt: Map<string, number> | undefined;
  readonly #events: RecordedEvents;

  constructor(history: ZookeeperHistory, isWhole: boolean) {
    this.#resumedAt = isWhole ? firstResumptions(history) : undefined;
    this.#events = history.events;
    this.#closes = Closes.of(history);
    for (const { index, event } of history.sessions) {
      const { f, session } = event;
      if (f === "connect" && !event.resumed)
        appendTo(this.#openings, session, { index, timeoutMs: event.timeoutMs });
      if (f === "session-expired" && !this.#endedAt.has(session)) {
        this.#endedAt.set(session, index);
        this.#expiredSessions.add(session);
      }
    }
    for (const { session, outcome, completedAt } of history.closings)
      if (outcome === "ok" && !isUnknownSession(session))
        this.#endedAt.set(session, Math.min(this.#endedAt.get(session) ?? Infinity, completedAt));
  }

  readonly visit: StepVisitor = (step) => {
    if (step.error === "SessionMoved") this.#checkMove(step);
    if (step.error === "SessionExpired") this.#noteRefusal(step);
    // PrepRequestProcessor does not check the session of a closeSession, so a late one can succeed.
    if (step.outcome !== "ok" || step.kind.op === "closeSession") return;
    const end = this.#endedAt.get(step.session);
    // An operation that began before the end was reported may have taken effect while the session lived.
    if (end !== undefined && step.invokedAt >= end) return this.#reportSuccess(step, end);
    // The refusal can precede the transaction that ends the session. Until then its server still answers
    // reads, and a new leader revives it.
    const refusal = step.hasOwnZxid ? this.#refusals.get(step.session) : undefined;
    if (refusal && refusal.completedAt < step.invokedAt && epochOf(refusal.zxid) === epochOf(step.zxid))
      this.#reportSuccess(step, refusal.completedAt, "local-session");
  };

  #reportSuccess(step: Step, end: number, doubt?: Doubt): void {
    this.guarantee.broken({
      kind: "success-after-session-end",
      details: { session: step.session, end: placeOfEvent(this.#events.at(end)), operation: referTo(step) },
      at: step.reply,
      with: [new EventReference(this.#events, end), step.invocation],
      blame: blameFor(step),
      doubt,
    });
  }

  #noteRefusal(step: Step): void {
    // A live local session gets this error if it fails to become global. `transactions` reports that.
    const needsGlobalSession = step.parts.some(
      (part) => part.op === "create" && part.mode.startsWith("ephemeral"),
    );
    if (needsGlobalSession || isUnknownSession(step.session) || this.#refusals.has(step.session)) return;
    this.#refusals.set(step.session, step);
  }

  #checkMove(step: Step): void {
    const { session, completedAt } = step;
    if (this.#resumedAt === undefined || !this.#openings.has(session)) return;
    if ((this.#resumedAt.get(session) ?? Infinity) < completedAt) return;
    this.guarantee.broken({
      kind: "unmoved-session",
      details: { session, operation: referTo(step) },
      at: step.reply,
      with: [step.invocation],
      blame: unknownBlame,
      doubt: "unseen-move",
    });
  }

  finish(expiries: readonly Expiry[] = [], slackMs: number = expirySlackMsDefault): Verdict {
    const refused = [...this.#refusals.values()]
      .filter(({ session }) => !this.#endedAt.has(session))
      .map(({ session, completedAt }) => ({ session, seenAt: completedAt }));
    this.guarantee.checked(this.#endedAt.size + expiries.length + refused.length);
    const reported = [...this.#expiredSessions].map((session) => ({
      session,
      seenAt: this.#endedAt.get(session)!,
    }));
    for (const expiry of [...expiries, ...reported, ...refused].sort((a, b) => a.seenAt - b.seenAt))
      this.#checkExpiry(expiry, slackMs);
    return this.guarantee.verdict("no operation succeeds after the end of its session", "ended sessions");
  }

  #checkExpiry({ session, seenAt }: Expiry, slackMs: number): void {
    const opening = this.#openings.get(session)?.findLast(({ index }) => index < seenAt);
    if (opening === undefined) return this.guarantee.count("in part");
    // The session ended at or before `seenAt`. Seeing that late only makes its life seem longer, so it cannot
    // cause a false finding.
    const lifetimeNs = this.#events.timeAt(seenAt) - this.#events.timeAt(opening.index);
    const earlyMs = opening.timeoutMs - lifetimeNs / nsPerMs;
    if (earlyMs <= 0) return;
    if (earlyMs <= slackMs) return this.guarantee.tolerate("slightly early expiries");
    if (this.#closes.explain(session, this.#events.timeAt(seenAt), slackMs))
      return this.guarantee.tolerate("expiries after a close");
    this.guarantee.broken({
      kind: "early-expiry",
      details: { session, timeoutMs: opening.timeoutMs, afterMs: lifetimeNs / nsPerMs },
      at: new EventReference(this.#events, seenAt),
      with: [new EventReference(this.#events, opening.index)],
      blame: unknownBlame,
      session,
    });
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

interface Opening {
  readonly index: number;
  readonly timeoutMs: number;
}
