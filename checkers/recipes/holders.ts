import { clientOfProgram, programOf, type ProgramEvent } from "../../model/recipes/index.ts";
import type { Event, Json } from "../../model/index.ts";
import { unknownBlame } from "../blame.ts";
import type { Verdict } from "../verdict.ts";
import { PromiseCheck } from "../promise-check.ts";

/** An interval in which a program claimed to lead or to hold the lock. */
interface Belief {
  readonly program: number | string;
  readonly begin: Event;
  /** Undefined if it lasted until the end of the history. */
  end: Event | undefined;
}

/** How long a program may take to notice that its session has expired, in session timeouts. */
const graceTimeouts = 2;

/** Times in ns. */
interface Span {
  readonly from: number;
  readonly to: number;
}

/**
 * Judges programs that should lead, or hold a lock, one at a time. Two can overlap without a defect, as a client cannot know
 * that its session has expired. So overlaps have four grades:
 *
 * - the older holder was frozen the whole time: no client can prevent it;
 * - it was awake for less than two session timeouts: only a fencing token protects what is guarded;
 * - it was awake for longer, or indefinitely: the program does not notice its loss. This is a violation;
 * - its session cannot have expired yet: the two do not exclude each other at all. This is a violation, however short.
 *
 * If programs offer fencing tokens, later holders must have greater ones. O(n log n) if few beliefs overlap.
 */
export function checkHolders(events: readonly Event[]): Verdict[] {
  const { command = "the program", sessionMs = 0, system } = programOf(events) ?? {};
  const frozen = spansOf(events, "frozen", "awake");
  const cut = spansOf(events, "cut", "mended");
  const endNs = events.at(-1)?.time ?? 0;
  const promise = new PromiseCheck(
    "one-holder",
    "One program at a time leads, or holds the lock, as far as programs can know.",
  );
  let [unaware, brief, longestMs] = [0, 0, 0];
  let open: Belief[] = [];
  for (const by of beliefsOf(events)) {
    promise.checked();
    open = open.filter(({ end }) => end === undefined || end.time > by.begin.time);
    for (const older of open) {
      const { program, begin, end } = older;
      if (program === by.program) continue;
      const span = { from: by.begin.time, to: Math.min(end?.time ?? endNs, by.end?.time ?? endNs) };
      const awakeMs = awakeFor(span, frozen.get(program) ?? []) / 1e6;
      const overlap = { older: program, newer: by.program, command, system };
      const hindered = [...(frozen.get(program) ?? []), ...(cut.get(program) ?? [])];
      if (isTooSoon(begin.time, by.begin.time, sessionMs * 1e6, hindered)) {
        const afterMs = Math.round((by.begin.time - begin.time) / 1e6);
        promise.broken({
          kind: "two-holders",
          details: { case: "role-within-session", overlap, afterMs, sessionMs },
          at: by.begin,
          with: [begin, end],
          blame: unknownBlame,
        });
      } else if (awakeMs > graceTimeouts * sessionMs) {
        const isEndless = end === undefined && by.end === undefined;
        promise.broken({
          kind: "unaware-holder",
          details: { overlap, awakeMs, sessionMs, isEndless },
          at: by.begin,
          with: [begin, end],
          blame: unknownBlame,
        });
      } else if (awakeMs > 0) {
        brief++;
        longestMs = Math.max(longestMs, awakeMs);
      } else unaware++;
    }
    open.push(by);
  }
  promise.count("overlaps while frozen", unaware);
  promise.count("brief overlaps while awake", brief);
  const verdict = promise.verdict("one at a time, as far as clients can know", "acquisitions");
  const times = (count: number): string => (count === 1 ? "1 time" : `${count} times`);
  const grades = [
    unaware === 0
      ? ""
      : `${times(unaware)} the older holder was frozen and could not know that it was succeeded`,
    brief === 0
      ? ""
      : `${times(brief)} both were awake, for ${Math.ceil(longestMs)} ms at most: only a fencing token prevents harm`,
  ].filter((text) => text !== "");
  const detail = [verdict.detail, ...grades].join("; ");
  return [verdict.verdict === "holds" ? { ...verdict, detail } : verdict, checkTokens(events)];
}

/**
 * True if the older holder's session cannot have expired when the next holder began. The older holder was in contact when it
 * got the role. Unless it was frozen or cut off, it learned that within two thirds of its timeout, after which clients
 * abandon a connection.
 */
function isTooSoon(olderNs: number, nextNs: number, sessionNs: number, hindered: readonly Span[]): boolean {
  if (nextNs - olderNs >= sessionNs / 4) return false;
  return hindered.every(({ from, to }) => to < olderNs - sessionNs || from > nextNs);
}

/**
 * A token belongs to one period of possession. A client that asks after a token was seen gets a greater one. The order in
 * which tokens are seen proves nothing, because a program may be frozen before it shows its own.
 */
function checkTokens(events: readonly Event[]): Verdict {
  const promise = new PromiseCheck(
    "tokens-rise",
    "A client that asks later for leadership or for the lock gets a greater fencing token.",
  );
  const seen = new Map<number, Event>();
  let greatest = -Infinity;
  /** The greatest token at the time of each client's last request. */
  const known = new Map<Event["process"] | undefined, number>();
  for (const event of events) {
    const { process, type, f } = event;
    if (type === "invoke" && (f === "lead" || f === "acquire")) known.set(process, greatest);
    const token = f === "believes" ? tokenOf(event) : undefined;
    if (token === undefined) continue;
    promise.checked();
    const floor = known.get(clientOfProgram(process)) ?? -Infinity;
    const same = seen.get(token);
    if (same !== undefined)
      promise.broken({
        kind: "repeated-token",
        details: { process, other: same.process, token },
        at: event,
        with: [same],
        blame: unknownBlame,
      });
    else if (token < floor)
      promise.broken({
        kind: "falling-token",
        details: { process, token, floor },
        at: event,
        with: [seen.get(floor)],
        blame: unknownBlame,
      });
    seen.set(token, event);
    greatest = Math.max(greatest, token);
  }
  return promise.verdict("later holders have greater fencing tokens", "tokens");
}

function tokenOf({ value }: Event): number | undefined {
  const { token } = (value ?? {}) as { readonly [name: string]: Json };
  return typeof token === "number" ? token : undefined;
}

function beliefsOf(events: readonly Event[]): readonly Belief[] {
  const beliefs: Belief[] = [];
  const open = new Map<number | string, Belief>();
  for (const event of events) {
    if (event.type !== "info") continue;
    const { process: program, f } = event;
    const what = f as ProgramEvent;
    if (what === "believes" && !open.has(program)) {
      const belief: Belief = { program, begin: event, end: undefined };
      beliefs.push(belief);
      open.set(program, belief);
    } else if (what === "believes-no-more" || what === "killed") {
      const belief = open.get(program);
      if (belief !== undefined) belief.end = event;
      open.delete(program);
    }
  }
  return beliefs;
}

/** By program: the intervals between two of its events. The end of the program ends them, too. */
function spansOf(
  events: readonly Event[],
  begins: ProgramEvent,
  ends: ProgramEvent,
): ReadonlyMap<number | string, readonly Span[]> {
  const spans = new Map<number | string, Span[]>();
  const since = new Map<number | string, number>();
  const add = (program: number | string, to: number): void => {
    const from = since.get(program);
    if (from === undefined) return;
    since.delete(program);
    spans.set(program, [...(spans.get(program) ?? []), { from, to }]);
  };
  for (const { type, process: program, f, time } of events) {
    if (type !== "info") continue;
    if (f === begins) since.set(program, time);
    else if (f === ends || f === "killed") add(program, time);
  }
  for (const program of since.keys()) add(program, Infinity);
  return spans;
}

/** How long a client was awake during a span, in ns. */
function awakeFor({ from, to }: Span, frozen: readonly Span[]): number {
  const asleep = frozen.reduce(
    (sum, span) => sum + Math.max(0, Math.min(to, span.to) - Math.max(from, span.from)),
    0,
  );
  return Math.max(0, to - from - asleep);
}
