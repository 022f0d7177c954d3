import { searchIndex } from "../../../../model/ascending.ts";
import {
  type Barrier,
  type BarrierCall,
  type SequentialSpecification,
  barrier,
} from "../../../../model/sequential/index.ts";
import { type CallAtBarrier, fitOf, proposeRounds } from "./barrier-order.ts";
import { decideCalls, earliestFailure } from "./decide.ts";

/** A call that no rounds allow, and how many were `there`, unless that was enough. */
export type EarlyPass<Early> = { readonly call: Early; readonly there?: number; readonly isUndecided?: true };

/** Decides calls of the specification `barrier`. Undefined if the search has found a verified order. */
export function findEarlyPass<Own extends CallAtBarrier>(
  calls: readonly Own[],
  deadline: number,
): EarlyPass<Own> | undefined {
  const counted = countRounds(calls, "pass") ?? countRounds(calls, "exit");
  if (counted !== undefined) return counted;
  const proposal = proposeRounds(calls, (performance.now() + deadline) / 2);
  const finding = decideCalls(calls, foreseeing, deadline, proposal);
  if (finding.verdict === "holds") return undefined;
  if (finding.verdict === "unknown")
    return { call: calls.findLast(({ f }) => f === "pass")!, isUndecided: true };
  return { call: calls[earliestFailure(calls, foreseeing, finding.unexplained, deadline)]! };
}

/** Spares the search the rounds that cannot leave together. */
const foreseeing: SequentialSpecification<Barrier> = {
  ...barrier,
  restrictedTo(calls) {
    const fit = fitOf(calls);
    const step: typeof barrier.step = (state, call) => {
      const own = call.argument as BarrierCall;
      const isApart = call.f === "arrive" && !state.waiting.every((other) => fit(own, other));
      return barrier
        .step(state, call)
        .filter(
          ({ waiting }) => !isApart || waiting.length === state.waiting.length || own.replaces!.length > 0,
        );
    };
    return { ...barrier, step } as SequentialSpecification<unknown>;
  },
};

/**
 * A sweep that only counts. Who passes one side needs a round, and best takes those who must pass soonest. Any
 * other call that can fill a place is a spare, for all later times.
 */
function countRounds<Own extends CallAtBarrier>(
  calls: readonly Own[],
  side: "pass" | "exit",
): EarlyPass<Own> | undefined {
  const [size, ...otherSizes] = new Set(calls.flatMap(({ argument }) => argument.size ?? []));
  const stays = Map.groupBy(calls, (call) =>
    typeof call.argument.id === "number" ? call.argument.id : call,
  );
  const arrivals = [...stays.values()].flatMap((stay) => {
    const isSure = stay[0]!.f === "arrive" && stay[0]!.argument.replaces!.length === 0;
    const first = stay.find(({ f, argument }) =>
      side === "pass" ? f === "arrive" : !argument.isAwaited && f !== "pass" && f !== "abandon",
    );
    return first ? { from: first.call, end: isSure ? stay.find(({ f }) => f === side) : undefined } : [];
  });
  arrivals.sort((a, b) => b.from - a.from);
  const waiting: Own[] = [];
  let spares = 0;
  for (const end of otherSizes.length > 0 ? [] : calls.filter(({ f }) => f === side)) {
    while ((arrivals.at(-1)?.from ?? Infinity) < end.call) {
      const next = arrivals.pop()!.end;
      if (next === undefined) spares++;
      else
        waiting.splice(
          searchIndex(waiting, ({ call }) => call > next.call),
          0,
          next,
        );
    }
    if (waiting[0] !== end) continue;
    if (waiting.length + spares < size!) return { call: end, there: waiting.length + spares };
    spares -= size! - waiting.splice(0, size).length;
  }
  return undefined;
}
