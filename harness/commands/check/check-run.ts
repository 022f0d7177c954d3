import { readHistory } from "../../../checkers/index.ts";
import { livenessOf, ownerSchema } from "../../../clusters/index.ts";
import { InputError } from "../../../model/index.ts";
import { RunDirectory, renderRun } from "../../../results/index.ts";
import { judgeRun, saveJudgement } from "../../judge/judge-run.ts";
import { loadWorkload } from "../../workloads/index.ts";
import type { FileOutcome } from "./file-outcome.ts";
import { type CheckFlags, searchOptions } from "./flags.ts";
import { writeHistoryPage } from "./history-page.ts";

/** Judges a stored run as the run itself did. Throws InputError if the directory does not hold one. */
export async function checkRun(directory: string, flags: CheckFlags): Promise<FileOutcome> {
  flags.given.refuse([...searchOptions, "--format", "--logs", "--clock-error"], "a stored run");
  const run = RunDirectory.open(directory);
  const writer = ownerSchema.safeParse(run.manifest.writer).data;
  if (
    flags.save === true &&
    run.manifest.outcome === null &&
    writer !== undefined &&
    livenessOf(writer) === "alive"
  )
    throw new InputError(`${directory}: the run is still going on`, "wait for its end, or leave --save out");
  const workload = flags.workload === undefined ? undefined : await loadWorkload(flags.workload);
  const began = performance.now();
  const history = await readHistory(run.file("history"), "zabcheck");
  const start = performance.now();
  const judgement = await judgeRun(directory, { events: history.events, workload });
  const { outcome: verdict, verdicts: checks, operations } = judgement;
  const warnings = [...history.warnings, ...judgement.warnings];
  const [readSeconds, seconds] = [(start - began) / 1000, (performance.now() - start) / 1000];
  if (flags.save === true) {
    saveJudgement(run, judgement);
    await renderRun(directory);
  }
  if (flags.report !== undefined) await writeHistoryPage(flags.report, history, checks, warnings);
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
  };
}
