import { join, relative } from "node:path";
import { outcomeOf } from "../../checkers/index.ts";
import { formatVersions } from "../../model/formats/index.ts";
import { InputError, hasDefect, isServerDefect, parseRelease } from "../../model/index.ts";
import {
  type ReproductionManifest,
  RunDirectory,
  defectFile,
  defectMarkdown,
  renderRun,
  writeAtomically,
} from "../../results/index.ts";
import type { RunEnvironment } from "../run/run-kind.ts";
import { shellQuote } from "../../model/command-words.ts";
import { hostOf } from "../io/terminal/host.ts";
import { version } from "../io/terminal/version.ts";
import { reportOf } from "./report.ts";
import { stepsOf } from "./reproduction-runs.ts";
import { describeDecisive } from "./variant.ts";
import type { NamedReproduction } from "./reproductions.ts";
import { type ReproductionResult, type ReproductionSide, type SideOptions, runSide } from "./run-side.ts";
import { checkResult, describeResult, headlineOfResults } from "./side-verdict.ts";

/*
 * A failing run alone does not show that a certain defect is the cause. So a reproduction compares *sides*:
 *
 * - affected: a release or a setting with the defect. Its runs must show the defect's own symptom.
 * - unaffected: the same steps with the fix. Its runs must break no guarantee at all.
 * - control, if there is no fix: the affected release without the *decisive* steps, which trigger the defect.
 *   These runs must break nothing either.
 * - patched, if the defect has a patch: the affected release with the patches, and all steps.
 *
 * The verdict "holds" means that a side behaved as expected, even if that is to fail.
 */

export interface ReproduceOptions extends SideOptions {
  /** Releases or settings instead of the reproduction's own two. */
  readonly only?: readonly string[] | undefined;
  /** Only the runs without the decisive steps. */
  readonly isControl?: boolean | undefined;
  /** Only the runs with the patches. */
  readonly isPatched?: boolean | undefined;
  /** Receives a sentence on each release, and the symptom, as soon as its runs have ended. */
  readonly onResult: (sentence: string, symptom: readonly string[]) => void;
}

/**
 * Performs the same run with a defect and without it, and stores the comparison with its own page. Throws
 * InputError for a setting that the reproduction does not have, and the errors of a run.
 */
export async function reproduce(
  chosenReproduction: NamedReproduction,
  options: ReproduceOptions,
): Promise<{
  readonly directory: string;
  readonly manifest: ReproductionManifest;
  readonly results: readonly ReproductionResult[];
}> {
  const sides = chooseSides(chosenReproduction, options);
  const startedAt = new Date().toISOString();
  // Getting the steps may explore the model, so all sides but the control share them.
  const steps = await stepsOf(chosenReproduction, options.progress);
  const results: ReproductionResult[] = [];
  for (const side of sides) {
    if (options.signal.aborted) break;
    const sideSteps = side.isControl
      ? await stepsOf(chosenReproduction, options.progress, side.isControl)
      : steps;
    const result = await runSide(chosenReproduction, side, sideSteps, options);
    // The user has interrupted this side before its first run ended.
    if (result.runs === 0) break;
    results.push(result);
    options.onResult(describeResult(chosenReproduction, result), result.excerpt?.symptom ?? []);
  }

  const verdicts = results.map((result) => checkResult(chosenReproduction, result, options.runs));
  const program = options.trackRecord === undefined ? "zabcheck reproduce" : "npm run track-record --";
  let command = `${program} ${chosenReproduction.name}`;
  if (options.only !== undefined) command += ` --release ${shellQuote(options.only.join())}`;
  if (options.isControl === true) command += " --control";
  if (options.isPatched === true) command += " --patched";
  if (options.runs !== undefined) command += ` --runs ${options.runs}`;

  const report = reportOf(chosenReproduction, {
    command,
    steps: steps.steps,
    headline: headlineOfResults(chosenReproduction, results),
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
    formatVersion: formatVersions.manifest,
    kind: "reproduction",
    zabcheck: version(),
    scenario: "reproduce",
    command: report.command,
    report,
    defect: report.id,
    // Relative to this directory, which is two levels below `results`, so that the results can be moved.
    runs: runs.map((run) => join("..", "..", relative(results, run))),
    host: hostOf(),
    startedAt,
    endedAt: new Date().toISOString(),
    error: null,
    verdicts,
    status: signal.aborted ? "interrupted" : "complete",
    outcome: signal.aborted ? "unknown" : outcomeOf(verdicts),
  });
  writeAtomically(join(directory.path, defectFile), defectMarkdown(report));
  await renderRun(directory.path);
  return directory;
}

/** By default: a release with the defect, one with the fix or else the control run, and the patch. */
function chooseSides(
  chosenReproduction: NamedReproduction,
  { only, isControl = false, isPatched = false }: ReproduceOptions,
): readonly ReproductionSide[] {
  const { affected, unaffected = [] } = chosenReproduction.reproduction;
  const hasControl = describeDecisive(chosenReproduction.reproduction) !== undefined;
  const plain = (on: string): ReproductionSide => ({
    on,
    isAffected: isAffectedChoice(chosenReproduction, on),
    isControl: false,
  });
  const control = (on: string): ReproductionSide => ({ ...plain(on), isAffected: false, isControl: true });
  const patched = (on: string): ReproductionSide => ({ ...plain(on), isAffected: false, isPatched: true });
  const { defect, name } = chosenReproduction;
  const hasPatch = isServerDefect(defect) && defect.patch !== undefined;

  if (isPatched && !hasPatch) throw new InputError(`--patched: ${name} has no patch`, "leave the option out");
  if (isPatched) return (only ?? [affected[0]]).map(patched);
  if (isControl && !hasControl)
    throw new InputError(`--control: ${name} has no decisive step`, "leave the option out");
  if (isControl) return (only ?? [affected[0]]).map(control);
  if (only !== undefined) return only.map(plain);

  const [fixed] = unaffected;
  const sides = [plain(affected[0])];
  if (fixed !== undefined) sides.push(plain(fixed));
  else if (hasControl) sides.push(control(affected[0]));
  if (hasPatch) sides.push(patched(affected[0]));
  return sides;
}

function isAffectedChoice(
  { name, defect, reproduction: { affected, unaffected = [] } }: NamedReproduction,
  choice: string,
): boolean {
  // For a defect of the servers, the record knows about every release. Other choices must be listed.
  if (isServerDefect(defect) && parseRelease(choice) !== undefined) return hasDefect(choice, defect);
  const known = [...affected, ...unaffected];
  if (!known.includes(choice))
    throw new InputError(`--release: ${name} has no '${choice}'`, `it has ${known.join(", ")}`);
  return affected.includes(choice);
}
