import { firstAtLeast, searchFirst } from "../../../../model/ascending.ts";
import { type Stay, barrier, barrierSuccessors } from "../../../../model/sequential/index.ts";
import { type IntervalCall, decideCalls } from "./decide.ts";

/** The time of a response that no rounds allow, and how many were `there`, unless that was enough. */
type EarlyPass = { readonly at: number; readonly there?: number; readonly isUndecided?: true };

/** Decides stays at a barrier. Undefined if they have a verified order. */
export function findEarlyPass(stays: readonly Stay[], deadline: number): EarlyPass | undefined {
  const counted = countRounds(stays, "passes") ?? countRounds(stays, "exits");
  if (counted !== undefined) return counted;
  const last = responsesOf(stays).at(-1) ?? -1;
  const stuck = stuckAt(barrierCalls(stays, last), deadline);
  if (stuck === undefined) return { at: last, isUndecided: true };
  if (stuck === Infinity) return undefined;
  // The search gets stuck where a round forms, which may be long before its early exit.
  const suspects = responsesOf(stays.filter(({ arrives }) => arrives <= stuck)).filter((at) => at >= stuck);
  const fails = (end: number): boolean => Number.isFinite(stuckAt(barrierCalls(stays, end), deadline));
  return { at: searchFirst(suspects, fails) ?? suspects.at(-1)! };
}

const responsesOf = (stays: readonly Stay[]): number[] =>
  stays.flatMap(({ passes, exits }) => [passes, exits].filter(Number.isInteger)).sort((a, b) => a - b);

/** The calls of the specification, as if no response had come after `end`. */
export function barrierCalls(stays: readonly Stay[], end: number): IntervalCall[] {
  const calls = stays.flatMap((stay) => {
    const argument = stay.exits > end ? { ...stay, exits: Infinity } : stay;
    const times = Object.entries({ [stay.f]: stay.arrives, pass: stay.passes, exit: stay.exits });
    return times.map(([f, at]) => ({ f, argument, call: at, return: at + 0.1 }));
  });
  return calls.filter(({ call }) => call <= end).sort((a, b) => a.call - b.call);
}

/** The time of the first call that has no order; undefined if that stays open. It tries few choices first. */
function stuckAt(calls: IntervalCall[], deadline: number, choicesMax: number = 1): number | undefined {
  let isCut = false;
  const step: typeof barrier.step = (state, { f, argument }) => {
    const choices = [...barrierSuccessors(state, f, argument as Stay).take(choicesMax)];
    isCut ||= choices.length === choicesMax;
    return choices;
  };
  const finding = decideCalls(calls, { ...barrier, step }, deadline);
  if (finding.verdict !== "violated") return finding.verdict === "holds" ? Infinity : undefined;
  if (!isCut) return calls[finding.unexplained!]!.call;
  return choicesMax < 2 ** 16 ? stuckAt(calls, deadline, 16 * choicesMax) : undefined;
}

/** A sweep over one side. A round best takes those who must pass soonest. Who may take a place needs no round. */
function countRounds(stays: readonly Stay[], side: "passes" | "exits"): EarlyPass | undefined {
  const [size, ...otherSizes] = new Set(stays.map((stay) => stay.size));
  const spans = stays.flatMap(({ f, name, arrives, departs, continues, [side]: to }): [number, number][] => {
    if (otherSizes.length > 0 || (side === "passes" && f === "leave")) return [];
    const isSure = f === "enter" && continues === false && typeof name !== "number";
    return [[side === "passes" ? arrives : Math.max(arrives, departs), isSure ? to : Infinity]];
  });
  const waiting: number[] = [];
  for (const [from, to] of [...spans.sort(([a], [b]) => a - b), [Infinity, Infinity] as const]) {
    while (waiting[0]! < from) {
      const round = waiting.splice(0, size);
      if (round.length < size!) return { at: round[0]!, there: round.length };
    }
    waiting.splice(firstAtLeast(waiting, to), 0, to);
  }
  return undefined;
}
