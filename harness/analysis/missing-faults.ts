import { plural } from "../../model/index.ts";
import type { RunManifest } from "../../results/index.ts";
import { failpointFamily } from "../faults/families/failpoints.ts";
import { type Schedule, stepFamily } from "../faults/schedule.ts";
import { formatStep } from "../faults/step-text.ts";
import { type ScheduleStep, kindOfStep } from "../faults/step.ts";
import { duration } from "../terminal/progress.ts";
import type { FaultResult } from "./fault-effects.ts";

/*
 * A schedule has *timed* faults, each of a *family* such as "partition", and *steps*, which are taken one
 * after the other.
 */

/** Which faults a run was asked for, and what may have kept it from them. */
export interface FaultRequest {
  readonly schedule: Schedule;
  readonly requestedFaults: RunManifest["requestedFaults"];
  readonly machineLimits?: RunManifest["machineLimits"];
  readonly durationMs: number;
  readonly interrupted: boolean;
}

/** A timed fault or a step. It has no result if the run never reached it. */
interface ScheduleEntry {
  readonly result: FaultResult | undefined;
}

type TimedEntry = ScheduleEntry & { readonly family: string };
type StepEntry = ScheduleEntry & { readonly step: ScheduleStep };

/**
 * A sentence for each requested fault or step that never took effect. The sentences name the missing steps
 * or, if there are none, the missing families. The missing failpoints follow in both cases.
 */
export function missingFaults(
  run: FaultRequest,
  resultsById: ReadonlyMap<number, FaultResult>,
): readonly string[] {
  // An id is a position in the schedule, with the timed faults first.
  const timed = run.schedule.faults.map(({ family }, id) => ({ family, result: resultsById.get(id) }));
  const steps = run.schedule.steps.map((step, index) => ({
    step,
    result: resultsById.get(timed.length + index),
  }));

  const stepReasons = missingSteps(steps, timed);
  // A step that failed is the more precise reason, so the families are examined only if there is none.
  const reasons = stepReasons.length > 0 ? stepReasons : missingFamilies(run, timed, resultsById.size > 0);
  return [...reasons, ...missingFailpoints(timed)];
}

function isApplied({ result }: ScheduleEntry): boolean {
  return result?.outcome === "applied";
}

/**
 * The steps that were taken but never fired, such as a `drop` whose message never came. The list ends with
 * the first step that was not taken at all.
 */
function missingSteps(steps: readonly StepEntry[], timed: readonly TimedEntry[]): readonly string[] {
  const faultSteps = steps.filter(({ step }) => kindOfStep(step) !== undefined);
  const hasAppliedFault = timed.some(isApplied) || faultSteps.some(isApplied);

  const reasons: string[] = [];
  for (const [index, entry] of steps.entries()) {
    if (isApplied(entry)) continue;
    const subject = `Step ${index + 1} of the schedule, '${formatStep(entry.step)}',`;
    const wasTaken = entry.result?.outcome === "unfired";
    if (!wasTaken) return [...reasons, `${subject} was not taken: ${explainNoEffect([entry], stepAdvice)}`];

    const mayStayUnfired = hasAppliedFault && isBarrier(entry.step);
    if (!mayStayUnfired)
      reasons.push(`${subject} never took effect: ${explainNoEffect([entry], stepAdvice)}`);
  }
  return reasons;
}

/**
 * True for a plain `hold`, which keeps some messages from arriving. If no such message is sent, the step
 * never fires, but it has still done its job. That is accepted if the run has applied some other fault.
 */
function isBarrier(step: ScheduleStep): boolean {
  return step.do === "hold" && step.instead === undefined;
}

/**
 * The requested families that never took effect, in a run without missing steps. `hasResults` says that the
 * run has reached some fault, even one that had no effect.
 */
function missingFamilies(
  run: FaultRequest,
  timed: readonly TimedEntry[],
  hasResults: boolean,
): readonly string[] {
  const { requestedFaults, interrupted, schedule } = run;
  const appliedFamilies = new Set(timed.filter(isApplied).map(({ family }) => family));
  // No step is missing, so the family of the steps counts as applied.
  if (schedule.steps.length > 0) appliedFamilies.add(stepFamily);
  if (isSatisfied(requestedFaults, appliedFamilies)) return [];

  // The explanations go from the most general to the most specific.
  const hasBegun = hasResults || appliedFamilies.size > 0;
  if (interrupted && !hasBegun) return ["The run was interrupted before its first fault: repeat it."];
  if (timed.length === 0) return [explainEmptySchedule(run)];
  if (requestedFaults === "any") return [`No fault took effect: ${explainNoEffect(timed)}`];
  return requestedFaults
    .filter((family) => !appliedFamilies.has(family))
    .map((family) => explainMissingFamily(family, timed));
}

/** Each requested family must take effect at least once. With "any", one fault of any family is enough. */
function isSatisfied(requested: FaultRequest["requestedFaults"], applied: ReadonlySet<string>): boolean {
  return requested === "any" ? applied.size > 0 : requested.every((family) => applied.has(family));
}

function explainMissingFamily(family: string, timed: readonly TimedEntry[]): string {
  const entries = timed.filter((entry) => entry.family === family);
  if (entries.length === 0) return `${family} was requested but did not fit into the run: increase --time.`;
  return `${family} was requested but never took effect: ${explainNoEffect(entries)}`;
}

function explainEmptySchedule({ requestedFaults, machineLimits, durationMs }: FaultRequest): string {
  if (machineLimits !== undefined)
    return "None of the requested faults works on this machine: see zabcheck faults.";
  if (requestedFaults !== "any" && requestedFaults.includes(failpointFamily.name))
    return "No thread of the servers reported a failpoint: Byteman may not work with their JVM. Try another --image.";
  return `No fault that works here fits into ${duration(durationMs)}: increase --time, or see zabcheck faults.`;
}

/** Every single failpoint must take effect. Otherwise the run may pass only because no thread reached one. */
function missingFailpoints(timed: readonly TimedEntry[]): readonly string[] {
  const failpoints = timed.filter(({ family }) => family === failpointFamily.name);
  const missedEntries = failpoints.filter((entry) => !isApplied(entry));
  if (missedEntries.length === 0) return [];
  // Then the whole family is missing, and `missingFamilies` says so.
  if (missedEntries.length === failpoints.length) return [];
  return [
    `${missedEntries.length} of ${plural(failpoints.length, "failpoint")} never took effect: ${explainNoEffect(missedEntries)}`,
  ];
}

const drawnAdvice = "Try another --seed, or other faults.";
/** A seed does not change the steps that a user has written. */
const stepAdvice = "Check that step and those before it.";

/** The reason why the first of these faults had no effect, and what to change. */
function explainNoEffect(entries: readonly ScheduleEntry[], advice: string = drawnAdvice): string {
  const reason = entries.map(({ result }) => result?.reason).find((each) => each !== undefined);
  if (reason === undefined) return "the run ended first. Increase --time.";
  return `${reason}. ${advice}`;
}
