import { availableParallelism, loadavg } from "node:os";
import { join, relative } from "node:path";
import { type Verdict, worst } from "../../checkers/index.ts";
import { InputError, hasDefect, inWords, isServerDefect, parseRelease } from "../../model/index.ts";
import {
  type ReproductionManifest,
  RunDirectory,
  type RunExcerpt,
  defectFile,
  defectMarkdown,
  renderRun,
  writeAtomically,
} from "../../results/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun } from "../run/prepare.ts";
import { type RunEnvironment, type RunResult, performRun } from "../run/run.ts";
import { quoted } from "../terminal/command-line.ts";
import { hostOf } from "../terminal/host.ts";
import { version } from "../terminal/version.ts";
import { excerptOf } from "./excerpt.ts";
import { headlineOfSides, reportOf } from "./report.ts";
import {
  type NamedReproduction,
  type ReproductionSteps,
  describeDecisive,
  specOfReproduction,
  stepsOf,
  variantOf,
} from "./reproductions.ts";
import { symptomIn } from "./symptom.ts";
import { type Series, type TrackRecorder, recipeOf } from "./track-record.ts";

/*
 * A failing run alone does not show that a certain defect is the cause. So a reproduction compares *sides*:
 *
 * - affected: a release or a setting with the defect. Its runs must show the defect's own symptom.
 * - unaffected: the same steps with the fix. Its runs must break no guarantee at all.
 * - control, if there is no fix: the affected release without the *decisive* steps, which trigger the defect.
 *   These runs must break nothing either.
 *
 * The verdict "holds" means that a side behaved as expected, even if that is to fail.
 */

/** One side of the comparison. */
interface Side {
  /** The release or the setting. */
  readonly on: string;
  /** True if its runs should show the defect. */
  readonly isAffected: boolean;
  /** True if its runs lack the decisive steps. */
  readonly isControl: boolean;
}

/** The results of a reproduction's runs with one release or setting. */
export interface ReproductionResult extends Side {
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

export interface ReproduceOptions extends Pick<RunEnvironment, "results" | "progress" | "signal"> {
  /** By default up to 3 on each release, until one is conclusive. */
  readonly runs?: number | undefined;
  /** Releases or settings instead of the reproduction's own two. */
  readonly only?: readonly string[] | undefined;
  /** Only the runs without the decisive steps. */
  readonly isControl?: boolean | undefined;
  /** Receives each series as soon as it has ended. */
  readonly trackRecord?: TrackRecorder | undefined;
  /** Receives a sentence on each release, and the symptom, as soon as its runs have ended. */
  readonly onResult: (sentence: string, symptom: readonly string[]) => void;
}

/** The share of runs that must show the defect. Real servers do not behave the same every time. */
const shareMin = 0.9;
const attemptsMax = 3;

/**
 * Performs the same run with a defect and without it, and stores the comparison with its own page. Throws
 * InputError for a setting that the reproduction does not have, and the errors of a run.
 */
export async function reproduce(
  chosen: NamedReproduction,
  options: ReproduceOptions,
): Promise<{
  readonly directory: string;
  readonly manifest: ReproductionManifest;
  readonly results: readonly ReproductionResult[];
}> {
  const sides = chooseSides(chosen, options);
  const startedAt = new Date().toISOString();
  const steps = await stepsOf(chosen, options.progress);
  const results: ReproductionResult[] = [];
  for (const side of sides) {
    if (options.signal.aborted) break;
    const sideSteps = side.isControl ? await stepsOf(chosen, options.progress, side.isControl) : steps;
    const result = await runSide(chosen, side, sideSteps, options);
    if (result.runs === 0) break;
    results.push(result);
    options.onResult(describeResult(chosen, result), result.excerpt?.symptom ?? []);
  }

  const verdicts = results.map((result) => checkResult(chosen, result, options.runs));
  const command = [
    "zabcheck reproduce",
    chosen.name,
    ...(options.only === undefined ? [] : ["--release", quoted(options.only.join())]),
    ...(options.isControl === true ? ["--control"] : []),
  ].join(" ");
  const report = reportOf(chosen, {
    command,
    steps: steps.steps,
    headline: headlineOfResults(chosen, results),
    measured: verdicts.map(({ detail }) => detail),
    excerpt: results.findLast(({ excerpt }) => excerpt !== undefined)?.excerpt,
  });
  const runs = results.flatMap(({ directories }) => directories);
  const { path, manifest } = await storeReproduction({ report, runs, verdicts, startedAt }, options);
  return { directory: path, manifest, results };
}

/** Stores what the runs in these directories have shown, with a page and the text for an issue. */
export async function storeReproduction(
  {
    report,
    runs,
    verdicts,
    startedAt,
  }: Required<Pick<ReproductionManifest, "report" | "runs" | "verdicts" | "startedAt">>,
  { results, signal }: Pick<RunEnvironment, "results" | "signal">,
): Promise<RunDirectory<ReproductionManifest>> {
  const directory = RunDirectory.create<ReproductionManifest>(results, {
    format: "zabcheck-run",
    formatVersion: 2,
    kind: "reproduction",
    zabcheck: version(),
    scenario: "reproduce",
    command: report.command,
    report,
    defect: report.id,
    // Relative, so that the results can be moved.
    runs: runs.map((run) => join("..", "..", relative(results, run))),
    host: hostOf(),
    startedAt,
    endedAt: new Date().toISOString(),
    error: null,
    verdicts,
    status: signal.aborted ? "interrupted" : "complete",
    outcome: signal.aborted ? "unknown" : worst(verdicts.map(({ verdict }) => verdict)),
  });
  writeAtomically(join(directory.path, defectFile), defectMarkdown(report));
  await renderRun(directory.path);
  directory.link();
  return directory;
}

/** A run that broke a guarantee in another way shows neither the defect nor its absence. */
function headlineOfResults(chosen: NamedReproduction, results: readonly ReproductionResult[]): string {
  const sides = results.map((result) => {
    const isInconclusive = result.isAffected
      ? result.shown === 0 && (result.otherViolations ?? []).length > 0
      : result.shown > 0;
    if (isInconclusive) return { ...result, shown: 0, unfinished: result.runs };
    return { ...result, unfinished: result.unfinished.length };
  });
  return headlineOfSides(chosen, sides);
}

/** By default: a release with the defect, and one with the fix or else the control run. */
function chooseSides(
  chosen: NamedReproduction,
  { only, isControl = false }: ReproduceOptions,
): readonly Side[] {
  const { affected, unaffected = [] } = chosen.reproduction;
  const hasControl = describeDecisive(chosen.reproduction) !== undefined;
  const plain = (on: string): Side => ({ on, isAffected: isAffectedChoice(chosen, on), isControl: false });
  const control = (on: string): Side => ({ ...plain(on), isAffected: false, isControl: true });
  if (isControl && !hasControl)
    throw new InputError(`--control: ${chosen.name} has no decisive step`, "leave the option out");
  if (isControl) return (only ?? [affected[0]]).map(control);
  if (only !== undefined) return only.map(plain);
  const [fixed] = unaffected;
  const sides = [plain(affected[0])];
  if (fixed !== undefined) sides.push(plain(fixed));
  else if (hasControl) sides.push(control(affected[0]));
  return sides;
}

function isAffectedChoice(
  { name, defect, reproduction: { affected, unaffected = [] } }: NamedReproduction,
  choice: string,
): boolean {
  if (isServerDefect(defect) && parseRelease(choice) !== undefined) return hasDefect(choice, defect);
  const known = [...affected, ...unaffected];
  if (!known.includes(choice))
    throw new InputError(`--release: ${name} has no '${choice}'`, `it has ${known.join(", ")}`);
  return affected.includes(choice);
}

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
async function runSide(
  chosen: NamedReproduction,
  side: Side,
  { steps, model }: ReproductionSteps,
  { runs, results, progress, signal, trackRecord }: ReproduceOptions,
): Promise<ReproductionResult> {
  const variant = variantOf(chosen.reproduction, side.isControl);
  const { workload, options } = await specOfReproduction(variant, side.on, steps, progress.note);
  const origin = { kind: "reproduction", of: chosen.defect.id } as const;

  const attempts: Attempt[] = [];
  for (let seed = 1; seed <= (runs ?? attemptsMax) && !signal.aborted; seed++) {
    const beginMs = performance.now();
    const prepared = await prepareRun(parseRunSpec(workload, { ...options, seed }), progress);
    const run = await performRun(prepared, { results, progress, signal, origin, model });
    if (signal.aborted) break;
    const attempt = await evaluateRun(chosen, side, run, performance.now() - beginMs);
    attempts.push(attempt);
    const isConclusive = side.isAffected ? attempt.isShown : attempt.unfinished === undefined;
    if (runs === undefined && isConclusive) break;
  }

  const result = summarizeAttempts(side, attempts);
  if (attempts.length > 0) trackRecord?.add(chosen.name, toSeries(chosen, result, attempts), result.excerpt);
  return result;
}

async function evaluateRun(
  { defect, reproduction }: NamedReproduction,
  { on, isAffected, isControl }: Side,
  run: RunResult,
  durationMs: number,
): Promise<Attempt> {
  const { directory } = run;
  const { verdicts, stoppedAt } = run.manifest;
  const symptom = symptomIn({ directory, verdicts }, defect.id, reproduction);
  const hasSymptom = symptom !== undefined;
  const violatedChecks = verdicts.filter(({ verdict }) => verdict === "violated").map(({ name }) => name);
  const isShown = hasSymptom || (!isAffected && violatedChecks.length > 0);

  // A fix can make a step impossible. A run that stops at that step is conclusive.
  const expectedStop = isAffected || isControl ? undefined : reproduction.fixedStopsAt;
  const isStoppedByFix = expectedStop !== undefined && stoppedAt === expectedStop;
  const untested = verdicts.find(({ name, verdict }) => name === "run-coverage" && verdict === "unknown");
  const unfinished = isShown || isStoppedByFix ? undefined : untested?.detail;

  const excerpt =
    hasSymptom && isAffected && isServerDefect(defect) ? await excerptOf(run, on, symptom) : undefined;
  return { directory, durationMs, hasSymptom, isShown, violatedChecks, unfinished, excerpt };
}

function summarizeAttempts(side: Side, attempts: readonly Attempt[]): ReproductionResult {
  const withoutSymptom = attempts.filter(({ hasSymptom }) => !hasSymptom);
  const excerpt = attempts.findLast((attempt) => attempt.excerpt !== undefined)?.excerpt;
  return {
    ...side,
    runs: attempts.length,
    shown: attempts.filter(({ isShown }) => isShown).length,
    unfinished: attempts.flatMap(({ unfinished }) => unfinished ?? []),
    otherViolations: [...new Set(withoutSymptom.flatMap(({ violatedChecks }) => violatedChecks))],
    directories: attempts.map(({ directory }) => directory),
    ...(excerpt && { excerpt }),
  };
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
  return {
    on,
    ...(isControl && { isControl }),
    recipe: recipeOf(reproduction, isControl),
    runs,
    shown,
    ...(unfinished.length > 0 && { unfinished: unfinished.length }),
    broke: alwaysViolated,
    seconds: Math.round(Math.max(...attempts.map(({ durationMs }) => durationMs)) / 1000),
    // The last minute's load per core, with one decimal.
    load: Math.round((10 * loadavg()[0]!) / availableParallelism()) / 10,
  };
}

/** Whether zabcheck can still tell a release with the defect from one without it. Exported for tests. */
export function checkResult(
  chosen: NamedReproduction,
  result: ReproductionResult,
  runsAsked?: number,
): Verdict {
  const { isAffected, runs, shown, unfinished } = result;
  const check = describeExpectation(chosen, result);
  const detail = describeResult(chosen, result);
  const counts = { runs, shown };
  if (unfinished.length === runs) return { ...check, verdict: "unknown", detail, counts };

  // By default the runs end at the first one that shows the defect, so one is enough.
  const shownMin = runsAsked === undefined ? 1 : Math.ceil(shareMin * runsAsked);
  const isAsExpected = isAffected ? shown >= shownMin : shown === 0;
  if (isAsExpected) return { ...check, verdict: "holds", detail, counts };
  const violation = { summary: detail, isInDetail: true, events: [] };
  return { ...check, verdict: "violated", detail, counts, violation };
}

function describeExpectation(
  { defect: { id }, reproduction }: NamedReproduction,
  { on, isAffected, isControl }: Side,
): Pick<Verdict, "name" | "meaning"> {
  if (isAffected) return { name: `shows-on-${on}`, meaning: `The runs show ${id} on ${on}.` };
  if (isControl)
    return {
      name: `control-on-${on}`,
      meaning: `The runs show nothing without ${describeDecisive(reproduction)}.`,
    };
  return { name: `absent-on-${on}`, meaning: `The runs show nothing on ${on}, which does not have ${id}.` };
}

function describeResult(
  { defect, reproduction }: NamedReproduction,
  { on, isAffected, isControl, runs, shown, unfinished, otherViolations = [] }: ReproductionResult,
): string {
  const presence = isAffected ? "which has the defect" : "which does not have it";
  const expected = isControl ? `without ${describeDecisive(reproduction)}` : presence;
  const missed =
    unfinished.length === 0 ? "." : `; ${unfinished.length} did not finish the schedule: ${unfinished[0]}`;
  const others =
    otherViolations.length === 0 ? "" : ` Runs without its symptom violated ${inWords(otherViolations)}.`;
  return `${on}, ${expected}: ${shown} of ${runs} runs showed ${isAffected ? defect.id : "a defect"}${missed}${others}`;
}
