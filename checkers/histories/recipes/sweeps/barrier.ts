import { firstAtLeast, searchFirst } from "../../../../model/ascending.ts";
import type { Json } from "../../../../model/index.ts";
import {
  type BarrierStep,
  type Heir,
  type Stay,
  barrier,
  barrierSuccessors,
  rolesOf,
} from "../../../../model/sequential/index.ts";
import { decideCalls } from "./decide.ts";

/*
 * Decides the stays at one barrier. A sweep counts arrivals, which refutes gross faults. With the size 3:
 *
 *     a   |---- enter ----|
 *     b      |-------- enter --------|
 *     c                      |-- enter --|         a has passed when only two were there
 *
 * If the counts are right, the search looks for rounds that the specification `barrier` accepts.
 */

export type BarrierDecision = { readonly verdict: "holds" } | { readonly verdict: "unknown" } | EarlyPass;

export interface EarlyPass {
  readonly verdict: "violated";
  /** The time of the first response that no rounds allow. */
  readonly at: number;
  /** How many had arrived; absent if that was enough. */
  readonly there?: number;
}

/** How many of each step's choices the search gets, in one attempt after the other. */
const choiceLimits: readonly number[] = [1, 16, 256, 4096, 65_536];

export function decideBarrier(stays: readonly Stay[], deadline: number): BarrierDecision {
  const counted = countArrivals(stays);
  if (counted !== undefined) return counted;
  const searched = searchRounds(stays, Infinity, deadline);
  if (searched.verdict !== "violated") return searched;

  // The search gets stuck where a round forms, which may be long before its early exit.
  const suspects = stays
    .filter(({ arrives }) => arrives <= searched.at)
    .flatMap(({ passes, exits }) => [passes ?? [], exits ?? []].flat())
    .filter((time) => time >= searched.at)
    .sort((a, b) => a - b);
  const failsBy = (end: number): boolean => searchRounds(stays, end, deadline).verdict === "violated";
  return { verdict: "violated", at: searchFirst(suspects, failsBy) ?? suspects.at(-1)! };
}

/** Searches as if no response had come after `end`. A violation is at the first step that has no successor. */
function searchRounds(stays: readonly Stay[], end: number, deadline: number): BarrierDecision {
  const steps = stepsUntil(stays, end);
  const calls = steps.map(({ f, stay }, at) => ({
    f,
    argument: stay as Json,
    call: 2 * at,
    return: 2 * at + 1,
  }));
  for (const choicesMax of choiceLimits) {
    let isCut = false;
    const step: typeof barrier.step = (state, { f, argument }) => {
      const choices = [...barrierSuccessors(state, f as BarrierStep, argument as Stay).take(choicesMax)];
      isCut ||= choices.length === choicesMax;
      return choices;
    };
    const finding = decideCalls(calls, { ...barrier, step }, deadline);
    if (finding.verdict !== "violated") return { verdict: finding.verdict };
    if (!isCut) return { verdict: "violated", at: steps[finding.unexplained!]!.time };
  }
  return { verdict: "unknown" };
}

interface TimedStep {
  readonly f: BarrierStep;
  readonly stay: Stay;
  readonly time: number;
}

/** In the order of their times. The sort is stable, so one who enters again first gives up its former stay. */
function stepsUntil(stays: readonly Stay[], end: number): TimedStep[] {
  const steps: TimedStep[] = [];
  for (const whole of stays) {
    const stay = whole.exits !== undefined && whole.exits > end ? { ...whole, exits: undefined } : whole;
    const add = (f: BarrierStep, time: number | undefined): void => {
      if (time !== undefined && time <= end) steps.push({ f, stay, time });
    };
    add(stay.begins, stay.arrives);
    add("pass", stay.passes);
    add("give up", stay.givesUp);
    add("exit", stay.exits);
  }
  return steps.sort((a, b) => a.time - b.time);
}

/** One participant at one side of the barrier. It counts `from` some time on, and needs a full round `by` another. */
interface Wait {
  readonly from: number;
  readonly by: number;
}

/** Counts those who enter, and then those who leave. It counts an heir beside its predecessor, which only allows more. */
function countArrivals(stays: readonly Stay[]): EarlyPass | undefined {
  const [size, otherSize] = new Set(stays.map((stay) => stay.size));
  if (size === undefined || otherSize !== undefined) return undefined;

  const firstVacancies = new Map<Heir, number>();
  for (const { vacancy, passes } of stays)
    if (vacancy !== undefined && passes === undefined)
      firstVacancies.set(vacancy.heir, Math.min(vacancy.from, firstVacancies.get(vacancy.heir) ?? Infinity));
  // The round of an heir may have been counted before it came.
  const mayBeHeir = (stay: Stay): boolean =>
    stay.begins === "leave" ||
    rolesOf(stay).some((role) => (firstVacancies.get(role) ?? Infinity) < stay.arrives);
  const waitOf = (stay: Stay, from: number, by: number = Infinity): Wait => ({
    from,
    by: mayBeHeir(stay) ? Infinity : by,
  });

  const entries = stays.filter(({ begins }) => begins === "enter");
  const entering = entries.map((stay) => waitOf(stay, stay.arrives, stay.passes));
  const leaving = stays.map((stay) => waitOf(stay, stay.awaitedUntil ?? stay.arrives, stay.exits));
  return findShortRound(entering, size) ?? findShortRound(leaving, size);
}

/** A round best forms as late as it can, and takes those who need one soonest. */
function findShortRound(waits: readonly Wait[], size: number): EarlyPass | undefined {
  const end: Wait = { from: Infinity, by: Infinity };
  const deadlines: number[] = [];
  for (const { from, by } of [...waits.toSorted((a, b) => a.from - b.from), end]) {
    while (deadlines.length > 0 && deadlines[0]! < from) {
      const round = deadlines.splice(0, size);
      if (round.length < size) return { verdict: "violated", at: round[0]!, there: round.length };
    }
    deadlines.splice(firstAtLeast(deadlines, by), 0, by);
  }
  return undefined;
}
