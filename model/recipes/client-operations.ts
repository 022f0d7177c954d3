import type { Event, Evidence } from "../history/events.ts";
import type { Json } from "../json.ts";

/*
 * How a history records operations built on znodes: what a client does with a lock, a queue or a group. They
 * appear next to the requests that implement them.
 *
 * A SEPARATE PROCESS. Such an operation spans several requests, and a process has only one operation open at
 * a time. So the operation belongs to the process "client-N" of worker N, while the requests belong to
 * numbered processes. An operation that ends with `info` does not end this process, because the process names
 * a client, not a session.
 *
 *   invoke  the client begins: f and value as the checkers of recipes name them ("acquire-write",
 *           "dequeue")
 *   ok      it knows that it was done; evidence `session` is the session that did it
 *   fail    it knows that nothing was done, and nothing will be
 *   info    it cannot know: the reply was lost, the session has expired in between, its machine died
 *
 * An info without an invocation reports what happened to the client: `lost` means it is no longer sure that
 * it holds a lock.
 *
 * SETTLING. When all faults are undone and the ensemble is serving, clients finish what they have begun and
 * then show once more that they can make progress. The process "run" marks the start and end of this phase
 * with `settling` and `settled`. A client that has not finished by then is stuck, unless `settled` reports a
 * `hindrance`: a reason why the servers cannot be blamed.
 */

/** The process for a worker's operations built on znodes. */
export function clientProcess(worker: number): string {
  return `client-${worker}`;
}

export function isClientProcess(process: Event["process"]): boolean {
  return typeof process === "string" && process.startsWith("client-");
}

const runProcess = "run";

/** The event that marks the start or the end of settling. */
export function settlingDraft(f: "settling" | "settled", hindrance?: string): Omit<Event, "index" | "time"> {
  return { process: runProcess, type: "info", f, value: hindrance === undefined ? null : { hindrance } };
}

/** Whether this is the event with that name from the process "run". */
export function isSettling({ process, f }: Event, name: "settling" | "settled"): boolean {
  return process === runProcess && f === name;
}

/** The event `idle` begins a phase in which no client sends a request, and the event `active` ends it. */
export function idleDraft(isIdle: boolean): Omit<Event, "index" | "time"> {
  return { process: runProcess, type: "info", f: isIdle ? "idle" : "active", value: null };
}

/** True if this event begins an idle phase, and false if it ends one; undefined for other events. */
export function beginsIdle({ process, f }: Event): boolean | undefined {
  return process === runProcess && (f === "idle" || f === "active") ? f === "idle" : undefined;
}

/**
 * What hindered the servers while clients settled, according to the event `settled`; undefined if nothing
 * did.
 */
export function hindranceOf(events: readonly Event[]): string | undefined {
  const { value } = events.findLast((event) => isSettling(event, "settled")) ?? {};
  const { hindrance } = (value ?? {}) as { readonly hindrance?: Json };
  return typeof hindrance === "string" ? hindrance : undefined;
}

/** The evidence of an operation that a session has done. */
export function doneBy(session: string | undefined): Evidence {
  return session === undefined ? {} : { session };
}
