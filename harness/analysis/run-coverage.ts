import type { Verdict } from "../../checkers/index.ts";
import { plural, type Event } from "../../model/index.ts";
import { programOf } from "../../model/recipes/index.ts";
import type { RunManifest, WriteOutage } from "../../results/index.ts";
import { describeMachineLimits, describeSearch } from "../../results/text/index.ts";
import { type Responses, HistoryTally } from "../clients/tally.ts";
import { failpointFamily } from "../faults/families/failpoints.ts";
import { type Schedule, faultsIn, stepFamily } from "../faults/schedule.ts";
import { formatStep } from "../faults/step-text.ts";
import { type ScheduleStep, kindOfStep } from "../faults/step.ts";
import { duration } from "../terminal/progress.ts";
import { faultOutcomes, type FaultResult } from "./fault-effects.ts";

/*
 * A schedule has *timed* faults, each of a *family* such as "partition", and *steps*, which are taken one
 * after the other. Their ids are their positions, with the timed faults first. A *search* is a series of
 * trials of a program: its scenarios, and then *singles*, which add one fault to a scenario.
 */

/** What a run was asked to do, and what happened. */
export interface RunCoverageInput {
  readonly events: readonly Event[];
  readonly clients: number;
  readonly schedule: Schedule;
  readonly requestedFaults: RunManifest["requestedFaults"];
  readonly machineLimits?: RunManifest["machineLimits"];
  readonly search?: RunManifest["search"];
  /** A search ends at its first violation. */
  readonly isViolated?: boolean;
  readonly durationMs: number;
  /** How long the clients really worked, if that is known. */
  readonly workedMs?: number;
  readonly interrupted: boolean;
  /** The longest outage, if the run has tried to write all the time. */
  readonly longestOutage?: WriteOutage | undefined;
  /** The verdicts of the workload's own check. */
  readonly own: readonly Verdict[];
}

const lessStressHint = "Increase --time, lower --rate, choose fewer --faults, or use a less busy machine.";

/** This many operations of one kind can all stay unanswered by chance. */
const unluckyMax = 10;

/**
 * Checks whether a run tested what it was asked to test. If nothing was answered, or if no fault had an
 * effect, a pass would say nothing about the servers.
 */
export function checkRunCoverage(run: RunCoverageInput): Verdict {
  const operations = countOperations(run);
  const faults = faultOutcomes(run.events);
  const planned = faultsIn(run.schedule);
  const applied = planned.filter(({ id }) => faults.get(id)?.outcome === "applied").length;
  // Each `missing...` function returns a sentence for each shortcoming that it finds.
  const reasons = [
    ...missingResponses(operations),
    ...missingWork(run),
    ...missingTrials(run),
    ...missingByMachine(run),
    ...missingFaults(run, faults),
    ...missingFailpoints(run.schedule, faults),
    ...missingOwnProperties(run),
  ];

  const invoked = total(operations, "invoked");
  const answered = total(operations, "answered");
  const named = {
    name: "run-coverage",
    meaning: "The run exercised the requested workload and faults.",
    coverage: { examined: invoked, skipped: run.machineLimits?.length ?? 0 },
  };
  const counts = { operations: invoked, answered, faults: planned.length, applied };
  const limits = describeMachineLimits([run]);
  const hasSearchFoundViolation = run.search !== undefined && run.isViolated === true;
  if (reasons.length > 0 && !hasSearchFoundViolation)
    return { ...named, verdict: "unknown", detail: [...reasons, ...limits].join(" "), counts };
  if (run.search !== undefined)
    return { ...named, verdict: "holds", detail: describeSearch(run.search), counts };

  let detail = `${answered.toLocaleString("en")} of ${plural(invoked, "operation")} ${invoked === 1 ? "was" : "were"} answered`;
  if (planned.length > 0) detail += `, and ${applied} of ${plural(planned.length, "fault")} took effect`;
  if (limits.length > 0) detail += `. ${limits.join(" ")}`;
  return { ...named, verdict: "holds", detail, counts };
}

/**
 * The share of its single faults that a search must try. It begins with those that differ most, so a smaller
 * share leaves out whole kinds of faults.
 */
const singlesShareMin = 0.2;

function missingTrials({ search }: RunCoverageInput): readonly string[] {
  if (search === undefined) return [];
  const { scenarios, singles, unconfirmed } = search;
  if (unconfirmed > 0)
    return [
      `${plural(unconfirmed, "trial")} failed, but not again with fresh processes of the program: see the folder unconfirmed-1 beside the report.`,
    ];
  const isTooLittle = scenarios.tried < scenarios.of || singles.tried < singlesShareMin * singles.of;
  return isTooLittle ? [`Only ${describeSearch(search)} were tried: increase --time.`] : [];
}

function countOperations({ events, clients }: RunCoverageInput): ReadonlyMap<string, Responses> {
  const tally = new HistoryTally(clients, programOf(events) !== undefined);
  for (const event of events) tally.add(event);
  return tally.operations;
}

function total(counts: ReadonlyMap<string, Responses>, what: keyof Responses): number {
  return [...counts.values()].reduce((sum, count) => sum + count[what], 0);
}

/** True if the workers have received too few responses so far for the run to count as a test. */
export function lacksResponses({ operations }: HistoryTally): boolean {
  return missingResponses(operations).length > 0;
}

function missingResponses(counts: ReadonlyMap<string, Responses>): readonly string[] {
  if (total(counts, "answered") === 0) return [`No operation got a response. ${lessStressHint}`];
  return [...counts].flatMap(([f, { invoked, answered }]) =>
    answered === 0 && invoked > unluckyMax
      ? [`None of ${invoked} ${f} operations got a response. ${lessStressHint}`]
      : [],
  );
}

/** The share of a run that one outage may take. Shorter runs can consist of a single fault. */
export const outage: { readonly shareMax: number; readonly fromRunMs: number } = {
  shareMax: 0.8,
  fromRunMs: 20_000,
};

function missingWork({ longestOutage, durationMs, workedMs = 0 }: RunCoverageInput): readonly string[] {
  if (longestOutage === undefined || durationMs < outage.fromRunMs) return [];
  const ranMs = Math.max(durationMs, workedMs, longestOutage.fromMs + longestOutage.ms);
  return longestOutage.ms > outage.shareMax * ranMs
    ? [
        `Too few operations succeeded: no write completed for ${duration(longestOutage.ms)} of ${duration(ranMs)}. ${lessStressHint}`,
      ]
    : [];
}

/** The name of the limit that has ended a run before its time. */
export const wholeRun = "the whole run";

/**
 * Only two limits of the machine make a run inconclusive: an early end, and the lack of partitions, without
 * which a run says little about a replicated service.
 */
function missingByMachine({ machineLimits = [] }: RunCoverageInput): readonly string[] {
  const isEssential = machineLimits.some(({ name }) => name === "partition" || name === wholeRun);
  return isEssential
    ? ["This machine cannot perform the run as requested: see zabcheck faults, or use another machine."]
    : [];
}

/** A step that failed is the more precise reason, so the families are examined only if there is none. */
function missingFaults(run: RunCoverageInput, faults: ReadonlyMap<number, FaultResult>): readonly string[] {
  const stepReasons = missingSteps(run.schedule, faults);
  return stepReasons.length > 0 ? stepReasons : missingFamilies(run, faults);
}

/** Each requested family must take effect at least once. With "any", one fault of any family is enough. */
function missingFamilies(run: RunCoverageInput, faults: ReadonlyMap<number, FaultResult>): readonly string[] {
  const { requestedFaults, interrupted } = run;
  const { faults: timed, steps } = run.schedule;
  const wanted = requestedFaults === "any" ? [] : requestedFaults;
  const wantsFaults = requestedFaults === "any" || wanted.length > 0;
  const appliedFamilies = new Set<string>(
    timed.filter((_, id) => faults.get(id)?.outcome === "applied").map(({ family }) => family),
  );
  if (steps.length > 0) appliedFamilies.add(stepFamily);
  const hasAppliedAll = appliedFamilies.size > 0 && wanted.every((family) => appliedFamilies.has(family));
  if (!wantsFaults || hasAppliedAll) return [];

  if (appliedFamilies.size === 0 && interrupted && faults.size === 0)
    return ["The run was interrupted before its first fault: repeat it."];
  if (timed.length === 0) return [explainEmptySchedule(run, wanted)];
  if (wanted.length === 0 && appliedFamilies.size === 0)
    return [`No fault took effect: ${explainNoEffect([...timed.keys()], faults)}`];
  return wanted
    .filter((family) => !appliedFamilies.has(family))
    .map((family) => {
      const ids = timed.flatMap((entry, id) => (entry.family === family ? [id] : []));
      return ids.length === 0
        ? `${family} was requested but did not fit into the run: increase --time.`
        : `${family} was requested but never took effect: ${explainNoEffect(ids, faults)}`;
    });
}

function explainEmptySchedule(
  { machineLimits, durationMs }: RunCoverageInput,
  wanted: readonly string[],
): string {
  if (machineLimits !== undefined)
    return "None of the requested faults works on this machine: see zabcheck faults.";
  if (wanted.includes(failpointFamily.name))
    return "No thread of the servers reported a failpoint: Byteman may not work with their JVM. Try another --image.";
  return `No fault that works here fits into ${duration(durationMs)}: increase --time, or see zabcheck faults.`;
}

/** A schedule may hold only because no thread came to one of its failpoints. */
function missingFailpoints(
  { faults: timed }: Schedule,
  faults: ReadonlyMap<number, FaultResult>,
): readonly string[] {
  const failpointIds = timed.flatMap(({ family }, id) => (family === failpointFamily.name ? id : []));
  const missed = failpointIds.filter((id) => faults.get(id)?.outcome !== "applied");
  // If all were missed, that is a matter for `missingFamilies`.
  if (missed.length === 0 || missed.length === failpointIds.length) return [];
  return [
    `${missed.length} of ${plural(failpointIds.length, "failpoint")} never took effect: ${explainNoEffect(missed, faults)}`,
  ];
}

/**
 * The steps that were taken but never fired, such as a `drop` whose message never came. The list ends with
 * the first step that was not taken at all.
 */
function missingSteps(
  { faults: timed, steps }: Schedule,
  faults: ReadonlyMap<number, FaultResult>,
): readonly string[] {
  const isApplied = (id: number): boolean => faults.get(id)?.outcome === "applied";
  // The ids of the steps follow those of the timed faults.
  const hasAppliedFault =
    timed.some((_, id) => isApplied(id)) ||
    steps.some((step, i) => kindOfStep(step) !== undefined && isApplied(timed.length + i));
  const reasons: string[] = [];
  for (const [i, step] of steps.entries()) {
    const id = timed.length + i;
    if (isApplied(id)) continue;
    const named = `Step ${i + 1} of the schedule, '${formatStep(step)}',`;
    if (faults.get(id)?.outcome !== "unfired")
      return [...reasons, `${named} was not taken: ${explainNoEffect([id], faults)}`];
    const mayStayUnfired = hasAppliedFault && isBarrier(step);
    if (!mayStayUnfired) reasons.push(`${named} never took effect: ${explainNoEffect([id], faults)}`);
  }
  return reasons;
}

/**
 * Beside other faults, a plain `hold` only asks that no such message passes. That is also true if none is
 * sent.
 */
function isBarrier(step: ScheduleStep): boolean {
  return step.do === "hold" && step.instead === undefined;
}

/** The reason why the first of these faults had no effect. */
function explainNoEffect(ids: readonly number[], faults: ReadonlyMap<number, FaultResult>): string {
  const reason = ids.map((id) => faults.get(id)?.reason).find((each) => each !== undefined);
  const advice = reason === undefined ? "Increase --time." : "Try another --seed, or other faults.";
  return `${reason ?? "the run ended first"}. ${advice}`;
}

function missingOwnProperties({ own }: RunCoverageInput): readonly string[] {
  const isIdle =
    own.length > 0 && own.every(({ verdict, vacuous }) => verdict === "holds" && vacuous === true);
  if (!isIdle) return [];
  return [
    `No check of the workload was exercised (${own.map(({ name }) => name).join(", ")}): increase --time or --rate.`,
  ];
}
