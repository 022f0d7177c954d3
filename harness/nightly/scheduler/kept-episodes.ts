import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeAtomically } from "../../../results/index.ts";
import { keptEpisodesFile } from "../../run/spec.ts";
import { type Job, isAmongPeers, optionOfJob } from "../plan/job.ts";
import { jobId } from "../plan/make-job.ts";

/**
 * A run among peers keeps the episodes to play first next time in its folder of results. But each job has a new
 * one. So this copies them from `lasting` to `results`, and back after `perform`.
 */
export async function withKeptEpisodes<Value>(
  job: Job,
  { results, lasting }: { readonly results: string; readonly lasting: string | undefined },
  perform: () => Promise<Value>,
): Promise<Value> {
  if (lasting === undefined || !isAmongPeers(job)) return perform();
  // A release would drop the episodes that fail only on another. The user's build may have a new name each night.
  const kept = join(lasting, `${jobId("episodes", optionOfJob(job, "--release") ?? "build")}.json`);
  const ofJob = join(results, keptEpisodesFile);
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
