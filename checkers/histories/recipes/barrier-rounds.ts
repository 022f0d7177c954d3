import { searchIndex } from "../../../model/ascending.ts";
import type { Event, Operation } from "../../../model/index.ts";
import { maxBy, minBy } from "../../support/collections.ts";

/** One participant's stay at the entry or the exit of a barrier. Times are indexes of events. */
export interface Arrival {
  readonly operation: Operation;
  /** The others may count it between these times. */
  readonly from: number;
  readonly until: number;
  /** When its participant began to enter. */
  readonly since: number;
  /** How many participants it waits for. */
  readonly size: number;
  /** Only one that has passed needs a round. One that is lost stands in for the exit of its participant. */
  readonly outcome: "passed" | "not passed" | "lost";
  /** Of an entry: the first and the last moment at which its round can leave. By default, any. */
  readonly exit?: readonly [first: number, last: number];
}

/** The first arrival for which no assignment has a full round. */
export interface EarlyPass {
  readonly pass: Arrival;
  readonly size: number;
  /** How many had arrived, at most. Absent if enough had, but not those of its round. */
  readonly count?: number;
}

export type Rounds =
  | { readonly earlyPass: EarlyPass; readonly isUndecided?: boolean }
  | { readonly lostCount: number };

/** What one assignment leaves: the arrivals that are there and have no round, by their ends. */
interface Assignment {
  readonly passing: readonly Arrival[];
  /** They have not passed, so they may fill a place, but need none. */
  readonly spares: readonly Arrival[];
  /** The places that it has filled with lost participants. */
  readonly lostCount: number;
}

/**
 * Assigns arrivals to rounds. There can be too many assignments to keep. A sweep that drops some still proves
 * a pass, and one that merges them still proves an early one. Each of `widths` is tried until one of them does.
 */
export function assignRounds(arrivals: readonly Arrival[], widths: readonly number[] = [1, 8, 64]): Rounds {
  const [width = 1, ...wider] = widths;
  const dropping = sweep(arrivals, width, "drop");
  if ("lostCount" in dropping) return dropping;
  const merging = sweep(arrivals, width, "merge");
  if ("earlyPass" in merging) return merging;
  return wider.length > 0 ? assignRounds(arrivals, wider) : { ...dropping, isUndecided: true };
}

/** Each arrival that has not passed costs a sweep of all that overlap with it. */
const overlappingMax = 100;

/** Of these arrivals in call order, those that have not passed, and for which no assignment has a place. */
export function inNoRound(arrivals: readonly Arrival[]): readonly Arrival[] {
  return overlapping(arrivals).flatMap((group) => {
    const spares = group.filter(({ outcome }) => outcome !== "passed");
    if (spares.length === 0 || group.length > overlappingMax || "earlyPass" in assignRounds(group)) return [];
    return spares.filter((spare) => {
      const until = Math.min(spare.until, Number.MAX_SAFE_INTEGER);
      const rounds = assignRounds(group.with(group.indexOf(spare), { ...spare, outcome: "passed", until }));
      return "earlyPass" in rounds && !rounds.isUndecided;
    });
  });
}

/** Splits the arrivals wherever nobody waits. No round spans such a time. */
function overlapping(arrivals: readonly Arrival[]): readonly (readonly Arrival[])[] {
  const groups: Arrival[][] = [];
  let end = -1;
  for (const arrival of arrivals) {
    if (arrival.from >= end) groups.push([]);
    groups.at(-1)!.push(arrival);
    end = Math.max(end, arrival.until);
  }
  return groups;
}

/**
 * Goes through the ends of the arrivals. A round can wait until its first member ends, and
 * then best takes those that end soonest, because the others can also fill a later round. For example, with
 * size 2: A, B and C begin, and A returns. It takes B, which returns next. If C then returns before a fourth
 * participant has begun, it has passed too early.
 *
 * A round chooses how many spares it takes, and among arrivals with different exits. Without either there is
 * just one assignment.
 */
function sweep(arrivals: readonly Arrival[], width: number, excess: "drop" | "merge"): Rounds {
  const beginnings = arrivals.toSorted((one, other) => one.from - other.from);
  const lastEnds = new Map<Event["process"], number>();
  /** If a round has a process twice, another assignment may give it any other process that was there. */
  const countProcesses = (round: readonly Arrival[]): number => {
    if (new Set(round.map(({ operation }) => operation.process)).size === round.length) return round.length;
    const present = lastEnds.values().filter((until) => until > round[0]!.since);
    return present.take(round.length).toArray().length;
  };

  let assignments: readonly Assignment[] = [{ passing: [], spares: [], lostCount: 0 }];
  let begunCount = 0;
  for (const ending of arrivals.filter(({ until }) => until < Infinity).sort(byEnd)) {
    for (; (beginnings[begunCount]?.from ?? Infinity) < ending.until; begunCount++) {
      const next = beginnings[begunCount]!;
      lastEnds.set(next.operation.process, next.until);
      assignments = assignments.map((assignment) => admit(assignment, next));
    }
    const following = undominated(
      assignments.flatMap((assignment) => [
        ...choicesAt(ending, assignment, { countProcesses, width, excess }),
      ]),
    );
    if (following.length === 0) {
      const rounds = assignments.map((assignment) => fullestRound(assignment, ending.until, countProcesses));
      return { earlyPass: { ...maxBy(rounds, ({ count }) => count)!, pass: ending } };
    }
    const isMerged = following.length > width && excess === "merge";
    assignments = isMerged ? [merged(following)] : following.slice(0, width);
  }
  return { lostCount: minBy(assignments, ({ lostCount }) => lostCount)!.lostCount };
}

type CountProcesses = (round: readonly Arrival[]) => number;

interface Sweep {
  readonly countProcesses: CountProcesses;
  /** How many assignments it keeps, and what it does with more. */
  readonly width: number;
  readonly excess: "drop" | "merge";
}

function admit(assignment: Assignment, arrival: Arrival): Assignment {
  const kind = arrival.outcome === "passed" ? "passing" : "spares";
  const place = searchIndex(assignment[kind], (other) => byEnd(other, arrival) > 0);
  return { ...assignment, [kind]: assignment[kind].toSpliced(place, 0, arrival) };
}

/** What may follow when this arrival ends. The choices with fewer spares come first. */
function* choicesAt(
  ending: Arrival,
  before: Assignment,
  { countProcesses, width, excess }: Sweep,
): Generator<Assignment> {
  const { passing, spares } = before;
  const isSpare = spares[0] === ending;
  if (!isSpare && passing[0] !== ending) return yield before;
  if (isSpare) yield { ...before, spares: spares.slice(1) };

  const sizes = sizesOf(passing);
  for (let count = sizes.length; count > 0; count--) {
    const spareCount = Math.max(0, sizes[count - 1]! - count);
    if (spareCount > spares.length) return;
    if (isSpare && spareCount === 0) continue;
    const groups = leavingTogether(passing, count, !isSpare)
      .take(width + 1)
      .toArray();
    if (groups.length > width && excess === "merge") {
      const others = [...passing, ...spares].filter((other) => other !== ending);
      return yield { passing: [], spares: others.sort(byEnd), lostCount: 0 };
    }
    for (const group of groups) {
      const round = [...group, ...spares.slice(0, spareCount)];
      if (countProcesses(round) < sizes[count - 1]!) continue;
      const members = new Set(group);
      yield {
        passing: passing.filter((other) => !members.has(other)),
        spares: spares.slice(spareCount),
        lostCount: before.lostCount + round.filter((each) => !hasBegun(each, ending.until)).length,
      };
    }
  }
}

/** The groups of `count` whose exits share a moment. A round mostly leaves at its last, so those come first. */
function* leavingTogether(
  passing: readonly Arrival[],
  count: number,
  needsFirst: boolean,
): Generator<readonly Arrival[]> {
  if (passing[0]!.exit === undefined) return yield passing.slice(0, count);
  const alike = [...Map.groupBy(passing, ({ exit }) => exit!.join()).values()];
  const moments = new Set(passing.map(({ exit }) => exit![0]).sort((one, other) => other - one));
  for (const moment of moments) {
    const able = alike.filter(([one]) => one!.exit![0] <= moment && moment <= one!.exit![1]);
    if (needsFirst && able[0] !== alike[0]) continue;
    for (const group of prefixesOf(able, count)) {
      if (needsFirst && group[0] !== passing[0]) break;
      yield group;
    }
  }
}

/** All ways to take `count` items from the beginnings of these lists, with most from the first lists first. */
function* prefixesOf<Item>(lists: readonly (readonly Item[])[], count: number): Generator<readonly Item[]> {
  if (count === 0) return yield [];
  let restCount = lists.reduce((sum, { length }) => sum + length, 0);
  for (const [at, list] of lists.entries()) {
    if (restCount < count) return;
    restCount -= list.length;
    for (let taken = Math.min(count, list.length); taken > 0 && taken + restCount >= count; taken--)
      for (const rest of prefixesOf(lists.slice(at + 1), count - taken))
        yield [...list.slice(0, taken), ...rest];
  }
}

/** The size of a round with the first one, two, ... of these, until it is full. The least size opens it for all. */
function sizesOf(passing: readonly Arrival[]): readonly number[] {
  const sizes: number[] = [];
  for (const { size } of passing) {
    sizes.push(Math.min(size, sizes.at(-1) ?? size));
    if (sizes.length >= sizes.at(-1)!) break;
  }
  return sizes;
}

function fullestRound(
  { passing, spares }: Assignment,
  time: number,
  countProcesses: CountProcesses,
): Required<Pick<EarlyPass, "size" | "count">> {
  const size = sizesOf(passing).at(-1)!;
  const there = [...passing, ...spares].filter(({ operation }) => operation.invocation.index < time);
  return { size, count: countProcesses(there.slice(0, size)) };
}

const hasBegun = ({ outcome, operation }: Arrival, time: number): boolean =>
  outcome !== "lost" && operation.invocation.index < time;

/** Of those that leave the same arrivals to pass, one with more spares, or longer ones, can do all that another can. */
function undominated(assignments: readonly Assignment[]): readonly Assignment[] {
  if (assignments.length < 2) return assignments;
  const hasAllOf = ({ spares }: Assignment, other: Assignment): boolean =>
    other.spares.length <= spares.length &&
    other.spares.every(({ until }, at) => until <= spares.at(at - other.spares.length)!.until);
  const groups = Map.groupBy(assignments, ({ passing }) => passing.map(({ until }) => until).join());
  return [...groups.values()].flatMap((group) =>
    group.reduce<Assignment[]>(
      (kept, next) =>
        kept.some((one) => hasAllOf(one, next))
          ? kept
          : [...kept.filter((one) => !hasAllOf(next, one)), next],
      [],
    ),
  );
}

/** Allows all that any of them does: an arrival that only some have left becomes a spare. */
function merged(all: readonly Assignment[]): Assignment {
  const passing = all.map((one) => new Set(one.passing)).reduce((one, other) => one.intersection(other));
  const left = new Set(all.flatMap((one) => [...one.passing, ...one.spares]));
  return {
    passing: [...passing].sort(byEnd),
    spares: [...left.difference(passing)].sort(byEnd),
    lostCount: 0,
  };
}

/** Of two that end together, one that has passed comes first. */
function byEnd(one: Arrival, other: Arrival): number {
  if (one.until !== other.until) return one.until - other.until;
  return Number(other.outcome === "passed") - Number(one.outcome === "passed") || one.from - other.from;
}
