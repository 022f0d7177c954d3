import type { Event } from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { findEarlyPass } from "../linearizability/recipes/index.ts";
import { type Attempt, attemptsByBarrier, lossesIn, sizeOf, staysOf } from "./barrier-stays.ts";
import { type RecipeOptions, deadlineOf } from "./options.ts";

/** What a history may not show. If only one of these explains it, the verdict is `unknown`. */
const doubts: readonly Doubt[] = ["unseen-expiry", "unanswered-arrival", "thread-pool"];

/** Checks double barriers, as docs/histories.md defines them, against the specification `barrier`. */
export function checkBarriers(events: readonly Event[], options: RecipeOptions = {}): Verdict[] {
  const [guarantee, deadline, lossOf] = [beginCheck("double-barrier"), deadlineOf(options), lossesIn(events)];
  for (const [name, attempts] of attemptsByBarrier(events)) {
    // Nobody can pass a barrier for one too early.
    const sides = attempts.flatMap(({ f, okAt, size }) => (okAt < Infinity && size > 1 ? f : []));
    guarantee.checked(new Set(sides).size);
    const find = (...granted: Doubt[]) => findEarlyPass(staysOf(attempts, lossOf, granted), deadline);
    const early = find();
    if (early === undefined) continue;
    const certain = early.isUndecided ? early : find(...doubts);
    const { at, there, isUndecided } = certain ?? early;
    const { process, f, size, invocation, completion: end } = attempts.find(({ okAt }) => okAt === at)!;
    const late = attempts.filter((other) => other.f === f && other.call > at).slice(0, 20);
    const doubt = certain ? doubtOfSize(attempts, size, at) : (doubts.find((one) => !find(one)) ?? doubts[0]);
    guarantee.broken({
      kind: "barrier-passed-early",
      details: { process, barrier: `${invocation.f} ${name}`, passed: placeOfEvent(end!), there, size },
      at: end,
      with: [invocation, ...late.map((other) => other.invocation)],
      blame: unknownBlame,
      doubt: isUndecided ? "many-rounds" : doubt,
    });
  }
  return [guarantee.verdict("nobody passes a barrier before all have arrived", "barriers")];
}

function doubtOfSize(attempts: readonly Attempt[], size: number, at: number): Doubt | undefined {
  const entries = attempts.filter(({ f }) => f === "enter");
  const isReused = new Set(entries.map(({ process }) => process)).size < entries.length;
  if (isReused && attempts.every((each) => sizeOf(each.invocation) === Infinity)) return "reused-barrier";
  const inside = entries.filter(({ call, next }) => call < at && at < (next?.call ?? Infinity));
  return inside.some((entry) => entry.size !== size) ? "mixed-sizes" : undefined;
}
