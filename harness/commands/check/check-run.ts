import { type Outcome, type Verdict, readHistory } from "../../../checkers/index.ts";
import { livenessOf, ownerSchema } from "../../../clusters/index.ts";
import { InputError, messageOf } from "../../../model/index.ts";
import { RunDirectory, clientsOf, renderRun } from "../../../results/index.ts";
import { isModule } from "../../../model/command-words.ts";
import { type RunAnalysis, analyzeRun, saveAnalysis } from "../../run/analysis/analyze-run.ts";
import { builtInNames, loadWorkload } from "../../workloads/index.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { CheckedInput } from "./file-outcome.ts";
import { type CheckFlags, electionOptions, readingOptions, searchOptions } from "./flags.ts";

/** Checks a stored run as the run itself did. Throws InputError if the directory does not hold one. */
export async function checkRun(directory: string, flags: CheckFlags): Promise<CheckedInput> {
  flags.given.refuse(
    [...searchOptions, ...readingOptions, "--format", "--logs", "--clock-error"],
    "a stored run",
  );
  const run = RunDirectory.open(directory);
  if (!clientsOf(run.manifest.spec).has("relay")) flags.given.refuse(electionOptions, "a run without --app");
  if (flags.save === true) flags.given.refuse(electionOptions, "--save, which keeps the run's own options");
  if (flags.save === true && isInProgress(run))
    throw new InputError(
      `${directory}: the run is still in progress`,
      "wait for its end, or leave --save out",
    );
  const workload = flags.workload === undefined ? undefined : await workloadWith(run, flags.workload);
  const readStartMs = performance.now();
  const history = await readHistory(run.file("history"), "zabcheck");
  const checkStartMs = performance.now();
  const { election, guards } = flags;
  const analysis = await analyzeRun(directory, { events: history.events, workload, election, guards });
  const { outcome: verdict, verdicts: checks, operations, observations, withoutEvidence } = analysis;
  const warnings = [...history.warnings, ...analysis.warnings];
  const readSeconds = (checkStartMs - readStartMs) / 1000;
  const seconds = (performance.now() - checkStartMs) / 1000;
  const save = (): Promise<string> => {
    saveAnalysis(run, analysis);
    return renderRun(directory);
  };
  if (flags.save === true) {
    refuseLossOfViolations(run, analysis);
    await save();
  } else if (completesKilledRun(run, flags)) {
    try {
      await save();
    } catch (error) {
      // The folder may be somebody else's, and the check must still give its verdict.
      warnings.push(`the run's page does not get these verdicts: ${messageOf(error)}`);
    }
  }
  return {
    file: directory,
    read: history.file,
    format: history.format,
    verdict,
    seconds,
    readSeconds,
    operations,
    warnings,
    checks,
    withoutEvidence,
    observations,
    shown: () => history,
  };
}

/** True if the run has no verdicts, and this check gives those that it would have stored itself. */
function completesKilledRun(run: RunDirectory, { workload, election }: CheckFlags): boolean {
  const { outcome, spec } = run.manifest;
  const hasOwnChecks = isModule(spec.workload) === (workload !== undefined) && election === undefined;
  return outcome === null && hasOwnChecks && !isInProgress(run);
}

/** If a run has lost evidence, its stored verdict may be all that is left of a violation. */
function refuseLossOfViolations(
  { manifest, path }: RunDirectory,
  { verdicts, operations }: RunAnalysis,
): void {
  const namesOf = (all: readonly Verdict[], outcome: Outcome): Set<string> =>
    new Set(all.filter(({ verdict }) => verdict === outcome).map(({ name }) => name));
  const [lost] = namesOf(manifest.verdicts, "violated").difference(namesOf(verdicts, "violated"));
  const newlyUnknown = namesOf(verdicts, "unknown").difference(namesOf(manifest.verdicts, "unknown"));
  if (lost !== undefined && (newlyUnknown.size > 0 || operations < (manifest.operations ?? 0)))
    throw new InputError(
      `${path}: some of its evidence is gone, and --save would drop its violation of ${lost}`,
      "leave --save out",
    );
}

/** `--workload` only adds to a built-in workload, so that it cannot hide what the run itself has found. */
async function workloadWith({ manifest }: RunDirectory, name: string): Promise<Workload> {
  const given = await loadWorkload(name);
  const ownName = manifest.spec.workload;
  if (ownName === name || !["app", ...builtInNames].includes(ownName)) return given;
  const own = await loadWorkload(ownName);
  return { ...own, checks: [...(own.checks ?? []), ...(given.checks ?? [])] };
}

function isInProgress({ manifest }: RunDirectory): boolean {
  const writer = ownerSchema.safeParse(manifest.writer).data;
  return manifest.outcome === null && writer !== undefined && livenessOf(writer) === "alive";
}
