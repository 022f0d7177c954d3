import {
  epochOf,
  faultEvents,
  isResponse,
  pairOperations,
  parseSessionEvent,
  type Event,
  type Operation,
} from "../../model/index.ts";
import { unknownBlame } from "../blame.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";

const nsPerMs = 1e6;
const writes: ReadonlySet<string> = new Set(["create", "setData", "delete", "multi"]);

type Answered = Operation & { readonly completion: Event };

/**
 * Finds sessions that were expired although they were neither silent nor out of reach. `session-end` counts a timeout only from
 * a session's opening. This check counts it from a request, if the history shows that the leader must have heard of it:
 *
 * 1. A server answered the session, less than its timeout before the session was reported as expired.
 * 2. A quarter of the timeout later or more, a write went through that server and was committed in the same epoch. A leader asks
 *    each follower for its active sessions twice in a tick, and a timeout is at least two ticks.
 * 3. After that write, the server still answered the session.
 * 4. No fault was in force, from one timeout before that first response on.
 *
 * Takes O(n) time for each expired session, in the operations of its last timeout.
 */
export function checkLiveSessions(events: readonly Event[]): Verdict {
  const guarantee = new GuaranteeCheck(
    "live-sessions",
    "A session expires only if it was silent, or out of reach, for its timeout.",
  );
  const answered = pairOperations(events).filter(
    (each): each is Answered => each.completion !== undefined && isResponse(each.completion),
  );
  const closed = new Set(
    events.flatMap(({ f, type, session }) => (f === "closeSession" && type !== "invoke" ? [session] : [])),
  );
  for (const { f, value } of events)
    if (f === "session-ended" && typeof value === "string") closed.add(value);
  const faults = faultPeriods(events);
  const timeouts = new Map<string, number>();
  let from = 0;
  for (const event of events) {
    const said = parseSessionEvent(event);
    if (said?.f === "connect") timeouts.set(said.session, said.timeoutMs * nsPerMs);
    if (said?.f !== "session-expired" || closed.has(said.session) || closed.has(undefined)) continue;
    const timeoutNs = timeouts.get(said.session);
    timeouts.delete(said.session);
    if (
      timeoutNs === undefined ||
      faults.some(([begin, end]) => begin <= event.time && end >= event.time - 2 * timeoutNs)
    )
      continue;
    guarantee.checked();
    while (from < answered.length && answered[from]!.invocation.time <= event.time - timeoutNs) from++;
    let to = from;
    while (to < answered.length && answered[to]!.invocation.index < event.index) to++;
    const heard = heardOf(said.session, answered.slice(from, to), timeoutNs);
    if (heard === undefined) continue;
    const { invocation, completion } = heard[0];
    guarantee.broken({
      kind: "live-session-expired",
      details: {
        session: said.session,
        timeoutNs,
        afterNs: event.time - invocation.time,
        server: completion.server!,
      },
      at: event,
      with: heard.map((each) => each.completion),
      blame: unknownBlame,
    });
  }
  return guarantee.verdict("sessions that expire without a fault were silent", "expired sessions");
}

/** The first response, the write and the last response of the conditions above; undefined if there are none. */
function heardOf(
  session: string,
  recent: readonly Answered[],
  timeoutNs: number,
): readonly [Answered, Answered, Answered] | undefined {
  const own = recent.filter(({ completion }) => completion.session === session);
  const [first, last] = [own[0], own.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const { server, zxid = 0, time } = first.completion;
  const isBeside = ({ completion }: Answered): boolean =>
    completion.server === server && epochOf(completion.zxid ?? -1) === epochOf(zxid);
  const write = recent.find(
    (each) =>
      writes.has(each.completion.f) &&
      each.completion.type === "ok" &&
      isBeside(each) &&
      each.invocation.time >= time + timeoutNs / 4 &&
      each.completion.index < last.invocation.index,
  );
  return write === undefined || server === undefined || !own.every(isBeside)
    ? undefined
    : [first, write, last];
}

/** In ns. What a fault did to a clock may last. */
function faultPeriods(events: readonly Event[]): readonly (readonly [begin: number, end: number])[] {
  const all = faultEvents(events);
  return all.flatMap(({ id, fault, time }) => {
    if (fault === undefined) return [];
    const end = fault.kind.startsWith("clock")
      ? undefined
      : all.find((each) => each.id === id && ["undone", "skipped"].includes(each.action));
    return [[time, end?.time ?? Infinity] as const];
  });
}
