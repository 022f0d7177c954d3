import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { nightlyFiles } from "../../../results/nightly/index.ts";
import type { Job } from "../plan/job.ts";
import { runChild, type ChildEnd, runTool } from "./child.ts";
import { logOf } from "./job-files.ts";
import { outcomeOfJob, type JobOutcome } from "./job-result.ts";
import { withKeptFile } from "./kept-file.ts";
import { analyzePartialRun } from "./analyze-partial-run.ts";

/** Where and how jobs run. */
export interface JobEnvironment {
  /** The directory for the results of jobs, arranged like a nightly run's directory. */
  readonly directory: string;
  /** The command line that starts zabcheck. */
  readonly command: readonly string[];
  /** A folder that outlives the nightly run. Without it, a job leaves nothing for the next night. */
  readonly lasting?: string;
}

/**
 * Runs a job in its own process, so that it cannot harm the supervisor, and determines the outcome from its
 * results. Removes what a killed job left in Docker.
 */
export async function doJob(
  job: Job,
  place: JobEnvironment,
  stop: AbortSignal,
  onStart: (pid: number) => void = () => undefined,
): Promise<JobOutcome> {
  const { directory, command, lasting } = place;
  const runs = join(directory, nightlyFiles.runs, job.id);
  mkdirSync(runs, { recursive: true });
  mkdirSync(join(directory, nightlyFiles.logs), { recursive: true });
  const end = await withKeptFile(job, { results: runs, lasting }, () =>
    runChild({
      command: [...withHeap(command, job), ...job.words, "--results", runs],
      log: logOf(directory, job.id),
      limitMs: job.limitMs,
      graceMs: job.graceMs,
      memoryBytesMax: job.processBytes,
      stop,
      onStart,
    }),
  );
  if (job.usesDocker && diedBadly(end)) await runTool(command, ["docker", "clean"]);
  const outcome = outcomeOfJob(job, end, directory);
  if (outcome.kind === "could not start" || outcome.result.status === "done") return outcome;
  return { kind: "ended", result: await analyzePartialRun(job, outcome.result, directory, command) };
}

/** Limits the process's V8 heap, so that the process fails before the machine runs out of memory. */
function withHeap([program = "", ...words]: readonly string[], { processBytes }: Job): readonly string[] {
  if (program !== process.execPath) return [program, ...words];
  return [program, `--max-old-space-size=${Math.round(processBytes / 2 ** 20)}`, ...words];
}

/** True if the job had no chance to clean up. An exit code above 128 stands for a signal. */
function diedBadly({ killed, signal, code }: ChildEnd): boolean {
  return killed || signal !== null || code === null || code > 128;
}
