import {
  epochOf,
  isResponse,
  pairOperations,
  parseSessionEvent,
  type Event,
  type Operation,
} from "../../../model/index.ts";
import { searchIndex } from "../../support/ascending.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { nsPerMs } from "../../support/time-units.ts";
import { Closes } from "./history/closes.ts";
import { FaultPeriods } from "./history/fault-periods.ts";

const writes: ReadonlySet<string> = new Set(["create", "setData", "delete", "multi"]);

type AnsweredOperation = Operation & { readonly completion: Event };

/**
 * Finds sessions that were expired although they were neither silent nor out of reach. `session-end` counts a
 * timeout only from a session's opening. This check counts it from a request, if the history shows that the
 * leader must have heard of it:
 *
 * 1. A server answered the session, less than its timeout before the session was reported as expired.
 * 2. A quarter of the timeout later or more, a write went through that server and was committed in the same
 *    epoch. A leader asks each follower for its active sessions twice in a tick, and a timeout is at least
 *    two ticks.
 * 3. After that write, the server still answered the session.
 * 4. No fault was in force, from one timeout before that first response on.
 *
 * By 2, the server was in touch with its leader long enough to report the request of 1, which renews the
 * timeout. By 3, the session was still served after that. So it cannot have been due when it expired.
 *
 * Takes O(n) time for each expired session, in the operations of its last timeout.
 */
export function checkLiveSessions(events: readonly Event[]): Verdict {
  const guarantee = new GuaranteeCheck(
    "live-sessions",
    "A session expires only if it was silent, or out of reach, for its timeout.",
  );
  const answeredOperations = pairOperations(events).filter(
    (operation): operation is AnsweredOperation =>
      operation.completion !== undefined && isResponse(operation.completion),
  );
  const faults = new FaultPeriods(events);
  const closes = closesIn(events);
  for (const { event, session, timeoutNs } of expiriesIn(events)) {
    // Condition 4. The first response is at most one timeout before the expiry, and the timeout before that
    // response must be free of faults, too. That makes two timeouts.
    const isNearFault = faults.overlap(event.time - 2 * timeoutNs, event.time);
    if (!isNearFault) guarantee.checked();
    // Condition 1: only the operations that began within one timeout before the expiry count.
    const from = searchIndex(
      answeredOperations,
      ({ invocation }) => invocation.time > event.time - timeoutNs,
    );
    const to = searchIndex(answeredOperations, ({ invocation }) => invocation.index >= event.index);
    const recent = answeredOperations.slice(from, to);
    if (!recent.some(({ completion }) => completion.session === session)) continue;
    const proof = findProofOfActivity(session, recent, timeoutNs);
    if (isNearFault || proof === undefined) {
      guarantee.tolerate(isNearFault ? "expiries near faults" : "expiries of active sessions");
      continue;
    }
    if (closes.explain(session, event.time)) {
      guarantee.tolerate("expiries after a close");
      continue;
    }
    const { invocation, completion } = proof.first;
    guarantee.broken({
      kind: "live-session-expired",
      details: {
        session,
        timeoutNs,
        afterNs: event.time - invocation.time,
        server: completion.server!,
      },
      at: event,
      with: [completion, proof.write.completion, proof.last.completion],
      blame: unknownBlame,
    });
  }
  return guarantee.verdict("sessions that expire without a fault were silent", "expired sessions");
}

interface Expiry {
  readonly event: Event;
  readonly session: string;
  readonly timeoutNs: number;
}

/** The expiries of sessions whose timeout is known. */
function* expiriesIn(events: readonly Event[]): Generator<Expiry> {
  const timeouts = new Map<string, number>();
  for (const event of events) {
    const sessionEvent = parseSessionEvent(event);
    if (sessionEvent?.f === "connect") timeouts.set(sessionEvent.session, sessionEvent.timeoutMs * nsPerMs);
    if (sessionEvent?.f !== "session-expired") continue;
    const { session } = sessionEvent;
    const timeoutNs = timeouts.get(session);
    // A repeated report of the same expiry is skipped.
    timeouts.delete(session);
    if (timeoutNs !== undefined) yield { event, session, timeoutNs };
  }
}

/** The sessions that a client or a fault has closed. */
function closesIn(events: readonly Event[]): Closes {
  const closes = new Closes();
  const sentNs = new Map<Event["process"], number>();
  for (const { f, type, process, session, value, time } of events) {
    if (f === "session-ended" && typeof value === "string") closes.add(value, time);
    if (f !== "closeSession") continue;
    if (type === "invoke") sentNs.set(process, time);
    else if (type !== "fail") closes.add(session, sentNs.get(process) ?? time);
  }
  return closes;
}

/** The operations that meet the conditions 1, 2 and 3 of `checkLiveSessions`. */
interface ProofOfActivity {
  readonly first: AnsweredOperation;
  readonly write: AnsweredOperation;
  readonly last: AnsweredOperation;
}

/** `recentOperations` has the operations of all sessions that began within one timeout before the expiry. */
function findProofOfActivity(
  session: string,
  recentOperations: readonly AnsweredOperation[],
  timeoutNs: number,
): ProofOfActivity | undefined {
  const ofSession = recentOperations.filter(({ completion }) => completion.session === session);
  const first = ofSession[0]!;
  const last = ofSession.at(-1)!;

  const { server, zxid, time } = first.completion;
  if (server === undefined || zxid === undefined) return undefined;
  const hasSameServerAndEpoch = ({ completion }: AnsweredOperation): boolean => {
    if (completion.server !== server || completion.zxid === undefined) return false;
    return epochOf(completion.zxid) === epochOf(zxid);
  };
  // The argument needs one server and one leader. It fails if the session moved, or an election came between.
  if (!ofSession.every(hasSameServerAndEpoch)) return undefined;

  // Condition 2.
  const committedWrites = recentOperations
    .filter(({ completion }) => writes.has(completion.f) && completion.type === "ok")
    .filter(hasSameServerAndEpoch)
    .filter(({ invocation }) => invocation.time >= time + timeoutNs / 4);
  // Condition 3.
  const write = committedWrites.find(({ completion }) => completion.index < last.invocation.index);
  return write === undefined ? undefined : { first, write, last };
}
