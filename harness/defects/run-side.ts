import { availableParallelism, loadavg } from "node:os";
import { omitUndefined } from "../../checkers/support/collections.ts";
import { isServerDefect } from "../../model/index.ts";
import type { RunExcerpt } from "../../results/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun } from "../run/prepare.ts";
import { performRun } from "../run/run.ts";
import type { RunEnvironment, RunResult } from "../run/run-kind.ts";
import { excerptOf } from "./excerpt.ts";
import { type ReproductionSteps, specOfReproduction } from "./reproduction-runs.ts";
import { variantOf } from "./variant.ts";
import type { NamedReproduction } from "./reproductions.ts";
import { mayShowOrHide, symptomIn } from "./symptom.ts";
import { type Series, type TrackRecorder, recipeOf, patchHashOf } from "./track-record.ts";

/**
 * One side of a reproduction's comparison: a release with the defect, one with its fix, or a *control*, which
 * leaves out the decisive steps that trigger the defect.
 */
export interface ReproductionSide {
  /** The release or the setting. */
  readonly on: string;
  /** True if its runs should show the defect. */
  readonly isAffected: boolean;
  /** True if its runs lack the decisive steps. */
  readonly isControl: boolean;
  /** True if its servers have the patches. */
  readonly isPatched?: boolean;
}

/** The results of a reproduction's runs with one release or setting. */
export interface ReproductionResult extends ReproductionSide {
  readonly runs: number;
  /**
   * Runs with the defect's own symptom. Where the defect should be absent, also those with a violation
   * that may come from it or hide it.
   */
  readonly shown: number;
  /** Why steps were not taken, for each run in which that happened. Such a run proves nothing. */
  readonly unfinished: readonly string[];
  /** The checks that were violated in runs without the symptom. */
  readonly otherViolations?: readonly string[];
  readonly directories: readonly string[];
  /** From the last run that showed the defect. */
  readonly excerpt?: RunExcerpt;
}

export interface SideOptions extends Pick<RunEnvironment, "results" | "progress" | "signal"> {
  /** Exactly this many runs. By default, there are up to `attemptsMax`, until one `settlesSide`. */
  readonly runs?: number | undefined;
  /** Receives each series as soon as it has ended. */
  readonly trackRecord?: TrackRecorder | undefined;
}

const attemptsMax = 3;

/**
 * How one run has ended. The first case that fits decides:
 *
 *     "symptom"           it has the defect's own symptom
 *     "other violation"   it should be free of the defect, but has a violation that may come from it or hide it
 *     "unfinished"        it has not taken all its steps, and so proves nothing
 *     "no symptom"        any other run
 */
type Ending =
  | { readonly kind: "symptom"; readonly symptom: readonly string[] }
  | { readonly kind: "other violation" }
  | { readonly kind: "unfinished"; readonly reason: string }
  | { readonly kind: "no symptom" };

interface Attempt {
  readonly run: RunResult;
  readonly durationMs: number;
  readonly ending: Ending;
}

/** Performs the runs of one side, and adds them to the track record. */
export async function runSide(
  chosenReproduction: NamedReproduction,
  side: ReproductionSide,
  { steps, model }: ReproductionSteps,
  { runs, results, progress, signal, trackRecord }: SideOptions,
): Promise<ReproductionResult> {
  const variant = variantOf(chosenReproduction.reproduction, { isControl: side.isControl });
  const { workload, options } = await specOfReproduction(variant, side.on, steps, progress.note);
  const origin = { kind: "reproduction", of: chosenReproduction.defect.id } as const;

  // As in a nightly run. With one patch alone, the same steps could meet the next defect.
  const patches = side.isPatched === true ? { patches: "all" } : {};

  const attempts: Attempt[] = [];
  for (let seed = 1; seed <= (runs ?? attemptsMax) && !signal.aborted; seed++) {
    const beginMs = performance.now();
    const prepared = await prepareRun(parseRunSpec(workload, { ...options, ...patches, seed }), progress);
    const run = await performRun(prepared, { results, progress, signal, origin, model });
    // An interrupted run proves nothing, so it is not counted.
    if (signal.aborted) break;

    const durationMs = performance.now() - beginMs;
    const ending = endingOf(run, chosenReproduction, side);
    attempts.push({ run, durationMs, ending });
    if (runs === undefined && settlesSide(ending, side)) break;
  }

  // Only a server's defect has messages and disks to quote.
  const isQuotable = side.isAffected && isServerDefect(chosenReproduction.defect);
  const excerpt = isQuotable ? await excerptOfLastSymptom(attempts, side.on) : undefined;
  const result = summarizeAttempts(side, attempts, excerpt);
  if (attempts.length > 0)
    trackRecord?.add(chosenReproduction.name, toSeries(chosenReproduction, result, attempts), excerpt);
  return result;
}

/** How this run has ended, for this side of the comparison. */
export function endingOf(
  run: RunResult,
  { defect, reproduction }: NamedReproduction,
  { isAffected, isControl }: ReproductionSide,
): Ending {
  const { verdicts, stoppedAt } = run.manifest;
  const symptom = symptomIn({ directory: run.directory, verdicts }, defect.id, reproduction);
  if (symptom !== undefined) return { kind: "symptom", symptom };
  if (!isAffected && mayShowOrHide(verdicts, defect.id)) return { kind: "other violation" };

  // A fix can make a step impossible. A run that stops at that step has gone as far as it can.
  const hasFix = !isAffected && !isControl;
  if (hasFix && stoppedAt !== undefined && stoppedAt === reproduction.fixedStopsAt)
    return { kind: "no symptom" };
  const untested = verdicts.find(({ name, verdict }) => name === "run-coverage" && verdict === "unknown");
  return untested === undefined ? { kind: "no symptom" } : { kind: "unfinished", reason: untested.detail };
}

/**
 * True if no further run is needed. A defect can depend on timing, so an affected side tries again until it
 * has the symptom. The other sides only repeat an unfinished run.
 */
function settlesSide({ kind }: Ending, { isAffected }: ReproductionSide): boolean {
  return isAffected ? kind === "symptom" : kind !== "unfinished";
}

/** Another violation spoils the comparison as much as the symptom would, so it counts too. */
function countsAsShown({ ending }: Attempt): boolean {
  return ending.kind === "symptom" || ending.kind === "other violation";
}

function violatedChecks({ manifest }: RunResult): readonly string[] {
  return manifest.verdicts.filter(({ verdict }) => verdict === "violated").map(({ name }) => name);
}

async function excerptOfLastSymptom(
  attempts: readonly Attempt[],
  on: string,
): Promise<RunExcerpt | undefined> {
  for (const { run, ending } of attempts.toReversed())
    if (ending.kind === "symptom") return excerptOf(run, on, ending.symptom);
  return undefined;
}

function summarizeAttempts(
  side: ReproductionSide,
  attempts: readonly Attempt[],
  excerpt: RunExcerpt | undefined,
): ReproductionResult {
  const withoutSymptom = attempts.filter(({ ending }) => ending.kind !== "symptom");
  return omitUndefined({
    ...side,
    runs: attempts.length,
    shown: attempts.filter(countsAsShown).length,
    unfinished: attempts.flatMap(({ ending }) => (ending.kind === "unfinished" ? [ending.reason] : [])),
    otherViolations: [...new Set(withoutSymptom.flatMap(({ run }) => violatedChecks(run)))],
    directories: attempts.map(({ run }) => run.directory),
    excerpt,
  });
}

/** The entry for the track record, which keeps only figures. */
function toSeries(
  { defect, reproduction }: NamedReproduction,
  { on, isControl, isPatched, runs, shown, unfinished }: ReproductionResult,
  attempts: readonly Attempt[],
): Omit<Series, "date" | "commit"> {
  const violatedByRun = attempts.filter(countsAsShown).map(({ run }) => violatedChecks(run));
  const alwaysViolated = (violatedByRun[0] ?? []).filter((check) =>
    violatedByRun.every((checks) => checks.includes(check)),
  );
  return omitUndefined({
    on,
    isControl: isControl ? true : undefined,
    patch: isPatched === true ? patchHashOf(defect) : undefined,
    recipe: recipeOf(reproduction, isControl),
    runs,
    shown,
    unfinished: unfinished.length > 0 ? unfinished.length : undefined,
    broke: alwaysViolated,
    seconds: Math.round(Math.max(...attempts.map(({ durationMs }) => durationMs)) / 1000),
    // The last minute's load per core, with one decimal.
    load: Math.round((10 * loadavg()[0]!) / availableParallelism()) / 10,
  });
}
