import { existsSync } from "node:fs";
import { join } from "node:path";
import { readRunManifest, runFiles } from "../../../results/index.ts";
import type { JobResult } from "../../../results/nightly/index.ts";
import { collapseKnownDefects } from "../../io/terminal/known-defects.ts";
import type { Job } from "../plan/job.ts";
import { runTool } from "./child.ts";
import { newestRun } from "./job-files.ts";
import { failuresIn } from "./job-result.ts";

/**
 * Checks a run that ended before its verdicts. A violation in it counts. Without a violation the result does
 * not change, because an incomplete run cannot pass. `command` starts zabcheck.
 */
export async function analyzePartialRun(
  job: Job,
  result: JobResult,
  nightlyRun: string,
  command: readonly string[],
): Promise<JobResult> {
  const run = newestRun(nightlyRun, job);
  if (run?.manifest.kind !== "run" || run.manifest.outcome !== null) return result;
  if (!existsSync(join(run.directory, runFiles.history))) return result;
  // The plan has named the workload, so `check` may execute it.
  const workload = job.words[0] === "run" ? ["--workload", job.words[1]!] : [];
  await runTool(command, ["check", run.directory, "--save", ...workload]);
  const manifest = readRunManifest(run.directory);
  const { outcome, verdicts, operations } = manifest;
  if (outcome === null) return { ...result, detail: `${result.detail}; its history could not be checked` };
  const collapsed = collapseKnownDefects(verdicts).filter(({ verdict }) => verdict !== "unknown");
  const failed = failuresIn({ ...run, manifest }, collapsed);
  const isViolated = failed.some(({ verdict }) => verdict === "violated");
  const found = `its partial history has ${isViolated ? "a" : "no"} violation`;
  return {
    ...result,
    detail: `${result.detail}; ${found}`,
    verdict: isViolated ? "violated" : result.verdict,
    failed: [...failed, ...result.failed],
    operations,
  };
}
