import type { Job } from "../plan/job.ts";
import { containerBytesOf } from "../plan/make-job.ts";
import type { Capacity } from "../../run/capacity.ts";

/**
 * The first waiting job that fits beside the running ones. If nothing runs, any job may start, however large
 * it is; otherwise it would never have a turn. A queue with a fixed number of jobs at a time (p-queue) would
 * not work, because jobs need different amounts.
 */
export function nextJob(
  waitingJobs: readonly Job[],
  running: readonly Job[],
  { memoryBytes, processors, engineBytes = Infinity }: Capacity,
): Job | undefined {
  if (running.length === 0) return waitingJobs[0];
  const freeBytes = memoryBytes - running.reduce((sum, job) => sum + job.memoryBytes, 0);
  const freeProcessors = processors - running.reduce((sum, job) => sum + job.processors, 0);
  const freeInEngine = Math.max(
    0,
    engineBytes - running.reduce((sum, job) => sum + containerBytesOf(job), 0),
  );
  return waitingJobs.find(
    (job) =>
      job.memoryBytes <= freeBytes &&
      job.processors <= freeProcessors &&
      containerBytesOf(job) <= freeInEngine,
  );
}
