import { type EnsembleTimeouts, type Event, isResponse, parseServiceFact } from "../../../../model/index.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import { seconds } from "../../../verdicts/sentences/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { MachineDelays, doubtAbout, longWait } from "./machine-delays.ts";
import { lengthMs } from "./spans.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * Only `flushDelay` lets an idle ensemble wait with a request. The rest is work of a few ms. This leaves room
 * for a full garbage collection on each server.
 */
const workMs = 2000;

/**
 * Checks that each request after the event `alone` is answered in time. A thread that has missed its wake-up
 * shows only then, because any other request would wake it. O(n).
 */
export function checkLoneClient(events: readonly Event[], timeouts: EnsembleTimeouts): Verdict {
  const check = beginCheck("lone-client");
  const boundMs = workMs + timeouts.flushDelayMs;
  const delays = new MachineDelays(events);
  const start = events.findIndex((event) => parseServiceFact(event)?.f === "alone");
  const loneEvents = start === -1 ? [] : events.slice(start);
  const refusals = loneEvents.filter((event) => parseServiceFact(event)?.f === "refuses");
  check.notChecked("a server gave it no session", refusals.length);

  let longestMs = 0;
  for (const [request, end] of requestsIn(loneEvents)) {
    const spans = [{ fromNs: request.time, untilNs: end.time }];
    const ms = lengthMs(spans);
    const machine = delays.during(spans.map((span) => ({ ...span, group: timeouts.servers })));
    const isLate = ms > boundMs + machine.measuredMs;
    if (!isLate && !isResponse(end)) {
      check.notChecked("the connection ended before the bound");
      continue;
    }
    check.checked(1, request.server);
    longestMs = Math.max(longestMs, ms);
    if (isLate) {
      check.broken({
        kind: "stalled-request",
        details: { server: request.server ?? "a server", f: request.f, ...longWait(ms, boundMs, machine) },
        at: end,
        with: [request],
        blame: unknownBlame,
        doubt: doubtAbout(ms - boundMs, machine),
      });
    } else if (ms > boundMs) check.tolerate("slow responses on a busy machine", 1, request.server);
  }
  const what = `a lone client gets each response within ${seconds(boundMs)}`;
  return check.verdict(what, "requests", undefined, `; the slowest took ${Math.round(longestMs)} ms`);
}

/** Each request with its completion, or with the history's last event if it has none. */
function* requestsIn(events: readonly Event[]): Generator<readonly [request: Event, end: Event]> {
  const open = new Map<number, Event>();
  for (const event of events) {
    const { process, type } = event;
    if (typeof process !== "number") continue;
    const request = open.get(process);
    if (type === "invoke") open.set(process, event);
    else if (request !== undefined) {
      open.delete(process);
      yield [request, event];
    }
  }
  for (const request of open.values()) yield [request, events.at(-1)!];
}
