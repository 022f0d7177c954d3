import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { nightFiles } from "../summary/index.ts";
import { killGroup, runChild, type ChildEnd } from "./child.ts";
import type { Job } from "./job.ts";
import { dispositionOf, logOf, type Disposition } from "./job-result.ts";
import { judgedResult } from "./judge-partial-run.ts";

/** Where and how jobs run. */
export interface Workplace {
  /** The directory for the results of jobs, arranged like a night's directory. */
  readonly directory: string;
  /** The command line that starts zabcheck. */
  readonly command: readonly string[];
}

/**
 * Runs a job in its own process, so that it cannot harm the supervisor, and determines the outcome from its results.
 * Removes what a killed job left in Docker.
 */
export async function doJob(
  job: Job,
  place: Workplace,
  stop: AbortSignal,
  onStart: (pid: number) => void = () => undefined,
): Promise<Disposition> {
  const { directory, command } = place;
  const runs = join(directory, nightFiles.runs, job.id);
  mkdirSync(runs, { recursive: true });
  mkdirSync(join(directory, nightFiles.logs), { recursive: true });
  const end = await runChild({
    command: [...withHeap(command, job), ...job.words, "--results", runs],
    log: logOf(directory, job.id),
    limitMs: job.limitMs,
    graceMs: job.graceMs,
    memoryBytesMax: job.processBytes,
    stop,
    onStart,
  });
  if (job.usesDocker && diedBadly(end)) await sweep(command);
  const disposition = dispositionOf(job, end, directory);
  if (disposition.kind === "could not start" || disposition.result.status === "done") return disposition;
  return { kind: "ended", result: await judgedResult(job, disposition.result, directory, command) };
}

/** Limits the process's V8 heap, so that the process fails before the machine runs out of memory. */
function withHeap([program = "", ...words]: readonly string[], { processBytes }: Job): readonly string[] {
  if (program !== process.execPath) return [program, ...words];
  return [program, `--max-old-space-size=${Math.round(processBytes / 2 ** 20)}`, ...words];
}

function diedBadly({ killed, signal, code }: ChildEnd): boolean {
  return killed || signal !== null || code === null || code > 128;
}

const sweepMs = 120_000;

/** Also in its own process, so that an Engine that hangs does not stop the plan. */
async function sweep([program = "", ...words]: readonly string[]): Promise<void> {
  const { spawn } = await import("node:child_process");
  const child = spawn(program, [...words, "clean"], { stdio: "ignore", detached: true });
  const timer = setTimeout(() => killGroup(child.pid ?? 0), sweepMs);
  await new Promise<void>((resolve) => {
    child.once("error", () => resolve());
    child.once("exit", () => resolve());
  });
  clearTimeout(timer);
}
