import type { Event } from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import type { BrokenGuarantee } from "../../verdicts/guarantee-check.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type BarrierDecision, type EarlyPass, decideBarrier } from "./sweeps/index.ts";
import {
  type Attempt,
  type AttemptsAtBarrier,
  attemptsByBarrier,
  callOf,
  endOf,
  sizeOf,
} from "./barrier-attempts.ts";
import { BarrierLosses } from "./barrier-losses.ts";
import { type BarrierDoubt, staysOf } from "./barrier-stays.ts";
import { type RecipeOptions, deadlineOf } from "./options.ts";

/*
 * Each barrier is first decided by what its history shows. If that fails, it is decided again with every doubt
 * granted. With the size 2:
 *
 *     a   |-- enter --|   |-- leave --|
 *     b   |-- enter --|                    |-- leave --|
 *
 * Here a exits early, which is a violation. But if b names a session, that may have expired unseen, and the
 * verdict is `unknown`.
 */

const doubts: readonly BarrierDoubt[] = ["unseen-expiry", "unanswered-arrival", "thread-pool"];

/** How many of those who come too late a finding shows. */
const lateCallsMax = 20;

/** Checks double barriers, as docs/histories.md defines them, against the specification `barrier`. */
export function checkBarriers(events: readonly Event[], options: RecipeOptions = {}): Verdict[] {
  const guarantee = beginCheck("double-barrier");
  const deadline = deadlineOf(options);
  const losses = new BarrierLosses(events);
  const { keepsProcessNames = false } = options;

  for (const barrier of attemptsByBarrier(events)) {
    guarantee.checked(countPassedSides(barrier.attempts));
    const observation = judge(barrier, (granted) =>
      decideBarrier(staysOf(barrier.attempts, { losses, keepsProcessNames, granted }), deadline),
    );
    if (observation !== undefined) guarantee.broken(observation);
  }
  return [guarantee.verdict("nobody passes a barrier before all have arrived", "barriers")];
}

function countPassedSides(attempts: readonly Attempt[]): number {
  // Nobody can pass a barrier for one too early.
  const passed = attempts.filter(({ outcome, size }) => outcome === "passed" && size > 1);
  return new Set(passed.map(({ f }) => f)).size;
}

/** Undefined if the barrier holds. */
function judge(
  barrier: AttemptsAtBarrier,
  decide: (granted: readonly BarrierDoubt[]) => BarrierDecision,
): BrokenGuarantee | undefined {
  const shown = decide([]);
  if (shown.verdict === "holds") return undefined;
  if (shown.verdict === "unknown") {
    const details = { barrier: barrier.name, size: barrier.attempts[0]!.size };
    return { kind: "barrier-passed-early", details, blame: unknownBlame, doubt: "many-rounds" };
  }

  const lenient = decide(doubts);
  switch (lenient.verdict) {
    case "violated":
      return report(barrier, lenient, doubtOfSize(barrier.attempts, lenient));
    case "unknown":
      return report(barrier, shown, "many-rounds");
    case "holds":
      return report(barrier, shown, doubts.find((one) => decide([one]).verdict !== "violated") ?? doubts[0]);
  }
}

function report({ name, attempts }: AttemptsAtBarrier, early: EarlyPass, doubt?: Doubt): BrokenGuarantee {
  const { process, f, size, invocation, completion } = attemptOf(attempts, early);
  const late = attempts.filter((other) => other.f === f && callOf(other) > early.at).slice(0, lateCallsMax);
  const passed = placeOfEvent(completion!);
  return {
    kind: "barrier-passed-early",
    details: { process, barrier: `${invocation.f} ${name}`, passed, there: early.there, size },
    at: completion,
    with: [invocation, ...late.map((other) => other.invocation)],
    blame: unknownBlame,
    doubt,
  };
}

/** An early pass proves nothing if the size of its round is unclear. */
function doubtOfSize(attempts: readonly Attempt[], early: EarlyPass): Doubt | undefined {
  const entries = attempts.filter(({ f }) => f === "enter");
  const isReused = new Set(entries.map(({ process }) => process)).size < entries.length;
  if (isReused && attempts.every(({ invocation }) => sizeOf(invocation) === undefined))
    return "reused-barrier";

  const { size } = attemptOf(attempts, early);
  const begun = attempts.filter((attempt) => callOf(attempt) < early.at);
  const latest = new Map(begun.map((attempt) => [attempt.process, attempt]));
  return latest.values().some((last) => last.f === "enter" && last.size !== size) ? "mixed-sizes" : undefined;
}

function attemptOf(attempts: readonly Attempt[], { at }: EarlyPass): Attempt {
  return attempts.find((attempt) => endOf(attempt) === at)!;
}
