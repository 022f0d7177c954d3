import type { Job } from "../plan/job.ts";

/** The memory and processors that jobs may use together. */
export interface Capacity {
  readonly memoryBytes: number;
  readonly processors: number;
}

/**
 * The first waiting job that fits beside the running ones. If nothing runs, any job may start, however large
 * it is; otherwise it would never have a turn. A queue with a fixed number of jobs at a time (p-queue) would
 * not work, because jobs need different amounts.
 */
export function nextJob(
  waitingJobs: readonly Job[],
  running: readonly Job[],
  { memoryBytes, processors }: Capacity,
): Job | undefined {
  if (running.length === 0) return waitingJobs[0];
  const freeBytes = memoryBytes - running.reduce((sum, job) => sum + job.memoryBytes, 0);
  const freeProcessors = processors - running.reduce((sum, job) => sum + job.processors, 0);
  return waitingJobs.find((job) => job.memoryBytes <= freeBytes && job.processors <= freeProcessors);
}

/** The default share of the machine's memory. */
export const memoryShare = 0.75;
