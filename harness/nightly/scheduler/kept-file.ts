import { existsSync, readFileSync } from "node:fs";
import { join, parse } from "node:path";
import { writeAtomically } from "../../../results/index.ts";
import { type Job, kindOfJob, optionOfJob } from "../plan/job.ts";
import { jobId } from "../plan/make-job.ts";

/**
 * A run may keep a file in its folder of results for the next one. But each job has a new folder. So this copies
 * the file from `lasting` to `results`, and back after `perform`.
 */
export async function withKeptFile<Value>(
  job: Job,
  { results, lasting }: { readonly results: string; readonly lasting: string | undefined },
  perform: () => Promise<Value>,
): Promise<Value> {
  const { keptFile } = kindOfJob(job);
  if (lasting === undefined || keptFile === undefined) return perform();
  // A release would drop what fails only on another. The user's build may have a new name each night.
  const kept = join(lasting, `${jobId(parse(keptFile).name, optionOfJob(job, "--release") ?? "build")}.json`);
  const ofJob = join(results, keptFile);
  copy(kept, ofJob);
  const value = await perform();
  copy(ofJob, kept);
  return value;
}

function copy(from: string, to: string): void {
  try {
    if (existsSync(from)) writeAtomically(to, readFileSync(from, "utf8"));
  } catch {
    // The file only saves time, so a full disk must not cost the job's result.
  }
}
