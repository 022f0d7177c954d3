import { firstAtLeast, searchFirst } from "../../../model/ascending.ts";
import type { Event } from "../../../model/index.ts";
import { type Arrival, assignRounds, type Rounds } from "./barrier-rounds.ts";

/** When a participant first began to leave, and when it had left. That may be never. */
type Departure = Pick<Arrival, "from" | "until">;

/**
 * Assigns exits to rounds. If the history shows whose entry each exit follows, these must also be the rounds
 * of the entries. With size 2: A and B enter, then C and D. A and C may not leave while B and D stay.
 */
export function assignExits(exits: readonly Arrival[], entries: readonly Arrival[]): Rounds {
  const alone = assignRounds(exits);
  const hasOneRound = entries.every(({ size }) => entries.length <= size);
  if ("earlyPass" in alone || hasOneRound) return alone;
  const departures = departuresOf(entries, exits);
  if (departures === undefined) return alone;

  const roundsUntil = (time: number): Rounds => assignRounds(withExits(entries, departures, time));
  const whole = roundsUntil(Infinity);
  // Entries that have no rounds by themselves are reported as such.
  if ("lostCount" in whole || "earlyPass" in assignRounds(entries)) return alone;

  const passes = exits
    .filter(({ outcome }) => outcome === "passed")
    .sort((one, other) => one.until - other.until);
  const { earlyPass, isUndecided = false } = whole;
  const pass = searchFirst(passes, ({ until }) => {
    if (isUndecided) return until > earlyPass.pass.until;
    const rounds = roundsUntil(until);
    return "earlyPass" in rounds && !rounds.isUndecided;
  });
  return { earlyPass: { pass: pass ?? passes.at(-1)!, size: earlyPass.size }, isUndecided };
}

/**
 * By the beginning of the entry. Undefined if a process leaves without having entered, or enters again while
 * it is inside, because then processes are not participants.
 */
function departuresOf(
  entries: readonly Arrival[],
  exits: readonly Arrival[],
): ReadonlyMap<number, Departure> | undefined {
  const departures = new Map<number, Departure>();
  for (const { operation, since, from, until, outcome } of exits) {
    const earlier = departures.get(since) ?? { from, until: Infinity };
    const hasEntered = outcome === "lost" || since < operation.invocation.index;
    if (!hasEntered || earlier.until < Infinity) return undefined;
    departures.set(since, { from: earlier.from, until: outcome === "passed" ? until : Infinity });
  }
  const inside = new Set<Event["process"]>();
  for (const { operation, since, outcome } of entries) {
    if (inside.has(operation.process)) return undefined;
    if (outcome === "passed" && !departures.has(since)) inside.add(operation.process);
  }
  return departures;
}

/**
 * Gives each entry the moments at which its round can leave, if exits after `time` had not returned. A round
 * can wait for the next return, so only the first one after each beginning is such a moment.
 */
function withExits(
  entries: readonly Arrival[],
  departures: ReadonlyMap<number, Departure>,
  time: number,
): readonly Arrival[] {
  const known = (until: number): number => (until <= time ? until : Infinity);
  const returns = Float64Array.from(departures.values(), ({ until }) => known(until)).sort();
  const nextReturn = (from: number): number => returns[firstAtLeast(returns, from + 1)] ?? Infinity;
  const nextReturns = departures.values().map(({ from }) => nextReturn(from));
  const moments = Float64Array.from(new Set([...nextReturns, Infinity])).sort();
  return entries.map((entry) => {
    const { from, until } = departures.get(entry.since) ?? { from: Infinity, until: Infinity };
    const last = known(until) < Infinity ? firstAtLeast(moments, until + 1) : moments.length;
    return { ...entry, exit: [firstAtLeast(moments, from + 1), last - 1] };
  });
}
