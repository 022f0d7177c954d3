import type { Sum } from "../../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import { type Contradiction, timelineOf } from "./contradiction.ts";

/**
 * Finds a call that sees a number beyond its bounds. The number is at least what an earlier call has seen, with
 * the increases that surely lie between the two, and all decreases that may. One without a response explains a
 * lower number only once. The upper bound mirrors that.
 */
export function refuteSum<State>(
  operations: readonly TimedOperation[],
  sum: Sum<State>,
  initial: State,
): Contradiction[] {
  if (sum.allows !== undefined && !operations.every(sum.allows)) return [];
  const byKey = Map.groupBy(operations.keys(), (at) =>
    sum.keyOf === undefined ? "" : sum.keyOf(operations[at]!),
  );
  const atCall = Array<AtCall>(operations.length);
  let failsBy = Infinity;
  return [...byKey].flatMap(([key, indexes]) => {
    // Only the earliest contradiction is reported.
    if (key === undefined || operations[indexes[0]!]!.call > failsBy) return [];
    const [timeline, first] = [timelineOf(operations, indexes), sum.valueIn(initial, key)];
    const found = [1, -1].flatMap((sign) => findTooLow(operations, timeline, sum, first, sign, atCall) ?? []);
    for (const { involved } of found) failsBy = Math.min(failsBy, operations[involved.at(-1)!]!.return);
    return found;
  });
}

/** Without the sure changes, the number is at least `base`, as the call `by` shows. */
interface Floor {
  readonly base: number;
  readonly by?: number;
}

/** What the sweep knew when an operation was called. */
interface AtCall {
  readonly floor: Floor;
  readonly endedUp: number;
  readonly endedDown: number;
}

/** With the sign -1, all numbers are negated, so this finds one that is too high. */
function findTooLow<State>(
  operations: readonly TimedOperation[],
  timeline: readonly number[],
  sum: Sum<State>,
  first: number | undefined,
  sign: number,
  atCall: AtCall[],
): Contradiction | undefined {
  // The changes that surely happen, and the decreases that need not, and that no call has needed yet.
  let [begunUp, endedUp, begunDown, endedDown, spare] = [0, 0, 0, 0, 0];
  let floor: Floor = { base: first === undefined ? -Infinity : sign * first };
  for (const entry of timeline) {
    const at = entry < 0 ? ~entry : entry;
    const operation = operations[at]!;
    const change = sign * sum.changeBy(operation);
    const isSure = operation.return < Infinity && sum.isOptional !== true;
    const [up, down] = isSure ? [Math.max(change, 0), Math.min(change, 0)] : [0, 0];
    if (entry >= 0) {
      atCall[at] = { floor, endedUp, endedDown };
      if (!isSure) spare -= Math.min(change, 0);
      [begunUp, begunDown] = [begunUp + up, begunDown + down];
      continue;
    }

    const [before, range] = [atCall[at]!, sum.seenBy(operation)];
    [endedUp, endedDown] = [endedUp + up, endedDown + down];
    // A call that overlaps the one which has set the floor may have come before it.
    if (range === undefined || before.floor !== floor) continue;
    const [least, most] = sign > 0 ? range : [-range[1], -range[0]];
    const lack = floor.base + before.endedUp + begunDown - most;
    if (lack > spare) {
      const count = { what: sum.what, [sign > 0 ? "least" : "most"]: sign * (most + lack - spare) + 0 };
      return { involved: floor.by === undefined ? [at] : [floor.by, at], count };
    }
    const base = lack > 0 ? floor.base - lack : Math.max(floor.base, least - begunUp - before.endedDown);
    spare -= Math.max(lack, 0);
    if (base !== floor.base) floor = { base, by: at };
  }
  return undefined;
}
