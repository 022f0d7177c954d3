import { readHistory } from "../../../checkers/index.ts";
import { livenessOf, ownerSchema } from "../../../clusters/index.ts";
import { InputError } from "../../../model/index.ts";
import { RunDirectory, hasApplication, renderRun } from "../../../results/index.ts";
import { analyzeRun, saveAnalysis } from "../../run/analysis/analyze-run.ts";
import { loadWorkload, workloadNames } from "../../workloads/index.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { FileOutcome } from "./file-outcome.ts";
import { type CheckFlags, electionOptions, searchOptions } from "./flags.ts";
import { writeHistoryPage } from "./history-page.ts";

/** Checks a stored run as the run itself did. Throws InputError if the directory does not hold one. */
export async function checkRun(directory: string, flags: CheckFlags): Promise<FileOutcome> {
  flags.given.refuse([...searchOptions, "--format", "--logs", "--clock-error"], "a stored run");
  const run = RunDirectory.open(directory);
  if (!hasApplication(run.manifest.spec)) flags.given.refuse(electionOptions, "a run without --app");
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
  if (flags.save === true) {
    saveAnalysis(run, analysis);
    await renderRun(directory);
  }
  if (flags.report !== undefined) await writeHistoryPage(flags.report, history, checks, warnings, analysis);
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
  };
}

/** `--workload` only adds to a built-in workload, so that it cannot hide what the run itself has found. */
async function workloadWith({ manifest }: RunDirectory, name: string): Promise<Workload> {
  const given = await loadWorkload(name);
  const ownName = manifest.spec.workload;
  if (ownName === name || !["app", ...workloadNames].includes(ownName)) return given;
  const own = await loadWorkload(ownName);
  return { ...own, checks: [...(own.checks ?? []), ...(given.checks ?? [])] };
}

function isInProgress({ manifest }: RunDirectory): boolean {
  const writer = ownerSchema.safeParse(manifest.writer).data;
  return manifest.outcome === null && writer !== undefined && livenessOf(writer) === "alive";
}
