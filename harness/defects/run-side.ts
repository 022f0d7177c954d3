import { availableParallelism, loadavg } from "node:os";
import { omitUndefined } from "../../checkers/omit-undefined.ts";
import { isServerDefect } from "../../model/index.ts";
import type { RunExcerpt } from "../../results/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun } from "../run/prepare.ts";
import { type RunEnvironment, type RunResult, performRun } from "../run/run.ts";
import { excerptOf } from "./excerpt.ts";
import {
  type NamedReproduction,
  type ReproductionSteps,
  specOfReproduction,
  variantOf,
} from "./reproductions.ts";
import { symptomIn } from "./symptom.ts";
import { type Series, type TrackRecorder, recipeOf } from "./track-record.ts";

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
}

/** The results of a reproduction's runs with one release or setting. */
export interface ReproductionResult extends ReproductionSide {
  readonly runs: number;
  /**
   * Runs with the defect's own symptom. Where the defect should be absent, also those that broke any
   * guarantee.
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
  /** By default up to 3 on each release, until one is conclusive. */
  readonly runs?: number | undefined;
  /** Receives each series as soon as it has ended. */
  readonly trackRecord?: TrackRecorder | undefined;
}

const attemptsMax = 3;

/** What one run of a reproduction has shown. */
interface Attempt {
  readonly directory: string;
  readonly durationMs: number;
  readonly hasSymptom: boolean;
  /** True if the run counts in `ReproductionResult.shown`. */
  readonly isShown: boolean;
  readonly violatedChecks: readonly string[];
  /** Why the run proves nothing; undefined if it is conclusive. */
  readonly unfinished: string | undefined;
  readonly excerpt: RunExcerpt | undefined;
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

  const attempts: Attempt[] = [];
  for (let seed = 1; seed <= (runs ?? attemptsMax) && !signal.aborted; seed++) {
    const beginMs = performance.now();
    const prepared = await prepareRun(parseRunSpec(workload, { ...options, seed }), progress);
    const run = await performRun(prepared, { results, progress, signal, origin, model });
    // An interrupted run proves nothing, so it is not counted.
    if (signal.aborted) break;

    const attempt = await evaluateRun(chosenReproduction, side, run, performance.now() - beginMs);
    attempts.push(attempt);
    // A defect can depend on timing, so an affected side tries again until it shows. The other sides try
    // again only if a run did not take all its steps.
    const isConclusive = side.isAffected ? attempt.isShown : attempt.unfinished === undefined;
    if (runs === undefined && isConclusive) break;
  }

  const result = summarizeAttempts(side, attempts);
  if (attempts.length > 0)
    trackRecord?.add(chosenReproduction.name, toSeries(chosenReproduction, result, attempts), result.excerpt);
  return result;
}

async function evaluateRun(
  { defect, reproduction }: NamedReproduction,
  { on, isAffected, isControl }: ReproductionSide,
  run: RunResult,
  durationMs: number,
): Promise<Attempt> {
  const { directory } = run;
  const { verdicts, stoppedAt } = run.manifest;
  const symptom = symptomIn({ directory, verdicts }, defect.id, reproduction);
  const hasSymptom = symptom !== undefined;
  const violatedChecks = verdicts.filter(({ verdict }) => verdict === "violated").map(({ name }) => name);
  // On a side that should be free of the defect, any violation spoils the comparison, so it counts too.
  const isShown = hasSymptom || (!isAffected && violatedChecks.length > 0);

  // A fix can make a step impossible. A run that stops at that step is conclusive.
  const expectedStop = isAffected || isControl ? undefined : reproduction.fixedStopsAt;
  const isStoppedByFix = expectedStop !== undefined && stoppedAt === expectedStop;
  const untested = verdicts.find(({ name, verdict }) => name === "run-coverage" && verdict === "unknown");
  const unfinished = isShown || isStoppedByFix ? undefined : untested?.detail;

  const showsServerDefect = hasSymptom && isServerDefect(defect);
  const excerpt = showsServerDefect && isAffected ? await excerptOf(run, on, symptom) : undefined;
  return { directory, durationMs, hasSymptom, isShown, violatedChecks, unfinished, excerpt };
}

function summarizeAttempts(side: ReproductionSide, attempts: readonly Attempt[]): ReproductionResult {
  const withoutSymptom = attempts.filter(({ hasSymptom }) => !hasSymptom);
  const excerpt = attempts.findLast((attempt) => attempt.excerpt !== undefined)?.excerpt;
  return omitUndefined({
    ...side,
    runs: attempts.length,
    shown: attempts.filter(({ isShown }) => isShown).length,
    unfinished: attempts.flatMap(({ unfinished }) => unfinished ?? []),
    otherViolations: [...new Set(withoutSymptom.flatMap(({ violatedChecks }) => violatedChecks))],
    directories: attempts.map(({ directory }) => directory),
    excerpt,
  });
}

function toSeries(
  { reproduction }: NamedReproduction,
  { on, isControl, runs, shown, unfinished }: ReproductionResult,
  attempts: readonly Attempt[],
): Omit<Series, "date" | "commit"> {
  const violatedByRun = attempts.filter(({ isShown }) => isShown).map(({ violatedChecks }) => violatedChecks);
  const alwaysViolated = (violatedByRun[0] ?? []).filter((check) =>
    violatedByRun.every((checks) => checks.includes(check)),
  );
  return omitUndefined({
    on,
    isControl: isControl ? true : undefined,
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
