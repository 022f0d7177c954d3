import { isDeepStrictEqual } from "node:util";
import type { TrueModel, TrueCall } from "./truth.ts";

/** Whether the calls of each object have a legal order that respects real time. It tries every order. */
export function isLegal<State>(model: TrueModel<State>, calls: readonly TrueCall[]): boolean {
  const possible = calls.filter((call) => !call.isRefused);
  const objects = Map.groupBy(possible, (call) => call.object);
  return objects.values().every((ofObject) => hasOrder(model, ofObject));
}

function hasOrder<State>(model: TrueModel<State>, calls: readonly TrueCall[]): boolean {
  const visited = new Set<string>();

  function canFinish(state: State, remaining: readonly TrueCall[]): boolean {
    // A call that timed out may come at any later time, or never.
    const answered = remaining.filter((call) => !call.timedOut);
    if (answered.length === 0) return true;

    const key = JSON.stringify([state, remaining.map((call) => call.start)]);
    if (visited.has(key)) return false;
    visited.add(key);

    const firstEnd = Math.min(...answered.map((call) => call.end));
    return remaining.some((call) => {
      const effect = call.start < firstEnd ? model.apply(state, call) : undefined;
      if (effect === undefined) return false;
      if (call.result !== undefined && !isDeepStrictEqual(call.result, effect.result)) return false;
      return canFinish(
        effect.state,
        remaining.filter((other) => other !== call),
      );
    });
  }

  return canFinish(model.initial, calls);
}
