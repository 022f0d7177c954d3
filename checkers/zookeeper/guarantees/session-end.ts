import type { Zxid } from "../../../model/index.ts";
import { blameFor, unknownBlame } from "../../blame.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import type { Verdict } from "../../verdict.ts";
import type { StepVisitor } from "../history/show-steps.ts";
import { isUnknownSession } from "../history/steps.ts";
import { EventReference, type RecordedEvents } from "../../recorded-events.ts";
import { referTo } from "./describe.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { placeOfEvent } from "../../event-names.ts";
import { nsPerMs } from "../../time-units.ts";

/** A session that expired, according to the replay. */
export interface Expiry {
  readonly session: string;
  readonly zxid: Zxid;
  /** The index of the reply or event that showed it. */
  readonly seenAt: number;
}

export interface ExpiryOptions {
  /**
   * How much earlier than its timeout a session may seem to expire, in ms; 1000 by default. The server starts
   * to count when it hears from the client, the history when the client noted that it was connected.
   */
  readonly expirySlackMs?: number;
}

/**
 * The end of sessions: no operation succeeds after its session was closed or reported as expired, and no
 * session expires before its timeout has passed since it was opened.
 *
 * Differs: the timeout counts only from the opening, which a quorum has committed. A follower reports its
 * clients' activity to the leader with its own pings. So operations right before a partition may not extend a
 * session. And if a session moves to a server whose leader is already deposed, only that leader extends it,
 * while the new one expires it (seen on 3.9.5).
 */
export class SessionEndCheck {
  readonly guarantee: GuaranteeCheck = new GuaranteeCheck(
    "session-end",
    "No operation succeeds after its session has ended, and no session expires before its timeout.",
  );
  /** By session: the index of the event that reported its end. */
  readonly #ended = new Map<string, number>();
  readonly #closed = new Set<string>();
  readonly #expired = new Set<string>();
  readonly #connected = new Map<string, Opening[]>();
  readonly #events: RecordedEvents;
  /** True if a client closed an unknown session. It may have been any of them. */
  #hasUnknownClosings = false;

  constructor({ sessions, closings, events }: Pick<ZookeeperHistory, "sessions" | "closings" | "events">) {
    this.#events = events;
    for (const { index, event } of sessions) {
      const { f, session } = event;
      if (f === "connect") {
        if (event.resumed) continue;
        const known = this.#connected.get(session);
        const opening = { index, timeoutMs: event.timeoutMs };
        if (known === undefined) this.#connected.set(session, [opening]);
        else known.push(opening);
      } else if (f === "session-expired" && !this.#ended.has(session)) {
        this.#ended.set(session, index);
        this.#expired.add(session);
      }
    }
    for (const step of closings) {
      if (isUnknownSession(step.session)) {
        this.#hasUnknownClosings = true;
        continue;
      }
      this.#closed.add(step.session);
      if (step.outcome === "ok") this.#ended.set(step.session, step.completedAt);
    }
  }

  /** Receives all steps. */
  readonly visit: StepVisitor = (step) => {
    if (step.outcome !== "ok") return;
    const end = this.#ended.get(step.session);
    if (end === undefined || step.invokedAt < end) return;
    this.guarantee.broken({
      kind: "success-after-session-end",
      details: { session: step.session, end: placeOfEvent(this.#events.at(end)), operation: referTo(step) },
      at: step.reply,
      with: [new EventReference(this.#events, end), step.invocation],
      blame: blameFor(step),
    });
  };

  /**
   * Checks that no session expired too early: those reported as expired, and the `expiries` that the replay
   * found.
   */
  checkExpiries(expiries: readonly Expiry[], options: ExpiryOptions): void {
    this.guarantee.checked(this.#ended.size + expiries.length);
    const slackNs = (options.expirySlackMs ?? 1000) * nsPerMs;
    for (const { session, seenAt } of expiries) this.#checkExpiry(session, seenAt, slackNs);
    for (const session of this.#expired)
      this.#checkExpiry(session, this.#ended.get(session) as number, slackNs);
  }

  verdict(): Verdict {
    return this.guarantee.verdict("no operation succeeds after the end of its session", "ended sessions");
  }

  #checkExpiry(session: string, seenAt: number, slackNs: number): void {
    if (this.#closed.has(session) || this.#hasUnknownClosings) return;
    const last = this.#connected.get(session)?.findLast(({ index }) => index < seenAt);
    if (last === undefined) return;
    const ns = this.#events.timeAt(seenAt) - this.#events.timeAt(last.index);
    if (ns + slackNs >= last.timeoutMs * nsPerMs) return;
    this.guarantee.broken({
      kind: "early-expiry",
      details: { session, timeoutMs: last.timeoutMs, afterMs: ns / nsPerMs },
      at: new EventReference(this.#events, seenAt),
      with: [new EventReference(this.#events, last.index)],
      blame: unknownBlame,
      session,
    });
  }
}

interface Opening {
  /** The index of the event. */
  readonly index: number;
  readonly timeoutMs: number;
}
