import type { Event } from "../../../model/index.ts";
import { programOf } from "../../../model/recipes/index.ts";
import { type Attempt, callOf, endOf } from "./barrier-attempts.ts";
import { hasFaults } from "./contention.ts";
import { type Loss, Sessions } from "./sessions.ts";

/** What a history shows about participants that have lost their places, because their sessions have ended. */
export class BarrierLosses {
  readonly #sessions: Sessions;
  readonly #isOfPrograms: boolean;
  /** Whether anything has happened that can end the session of a program. */
  readonly #hasCause: boolean;

  constructor(events: readonly Event[]) {
    this.#sessions = new Sessions(events);
    this.#isOfPrograms = programOf(events) !== undefined;
    this.#hasCause =
      this.#isOfPrograms && (hasFaults(events) || events.some(({ f }) => f === "session-expired"));
  }

  /** The loss of an entry that has passed, before its leaves have ended. `mayBeUnseen` needs no evidence of it. */
  inside(entry: Attempt, leaves: readonly Attempt[], mayBeUnseen: boolean): Loss | undefined {
    const exit = leaves.find(({ outcome }) => outcome === "passed");
    // A client that leaves with a new session knows of its loss, and should have reported it.
    const grant = leaves[0]?.invocation.session === undefined ? entry.completion! : leaves[0].invocation;
    const until = Math.min(exit === undefined ? Infinity : endOf(exit), entry.nextEntryAt);
    const loss = this.#sessions.lossOf(grant, callOf(entry), until);
    if (loss.report !== undefined) return loss;
    // A program reports a loss by a `leave` that does not succeed.
    if (this.#isOfPrograms)
      return this.#hasCause && leaves[0]?.outcome !== "passed"
        ? { ...loss, shownAt: callOf(entry) }
        : undefined;
    return grant.session !== undefined && (loss.shownAt < Infinity || mayBeUnseen) ? loss : undefined;
  }

  /** Whether the process of a call had reported a loss when that ended. */
  isReportedBy(attempt: Attempt): boolean {
    return this.#sessions.reportsBefore(attempt.completion ?? attempt.invocation) > 0;
  }

  /** Whether a process has reported a loss between the beginnings of two of its calls. */
  isReportedBetween(first: Attempt, second: Attempt): boolean {
    const grant = first.completion ?? first.invocation;
    return this.#sessions.lossOf(grant, callOf(first), callOf(second)).report !== undefined;
  }

  /** Whether a process sends a call again in another session than before. */
  hasNewSession(first: Attempt, retry: Attempt): boolean {
    const [before, after] = [first, retry].map((each) => each.completion?.session ?? each.invocation.session);
    return this.isReportedBetween(first, retry) || (before !== undefined && (after ?? before) !== before);
  }
}
