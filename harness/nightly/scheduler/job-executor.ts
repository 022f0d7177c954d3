import { doJob, type JobEnvironment } from "./do-job.ts";
import type { Job } from "../plan/job.ts";
import type { JobOutcome } from "./job-result.ts";

/** Callbacks about the progress of a job. */
export interface JobEvents {
  /** The job has started, here or on another host. There may be no process on this machine. */
  readonly started: () => void;
  /** The job's process on this machine exists. */
  readonly running: (pid: number) => void;
}

/** Runs a nightly run's jobs. */
export interface JobExecutor {
  /** Runs a job. Resolves to its outcome, or to undefined if it was stopped before it started. */
  perform(job: Job, stop: AbortSignal, events: JobEvents): Promise<JobOutcome | undefined>;
  /** Called when the outcome of a job is on disk, or is no longer needed. */
  forget(job: Job): Promise<void>;
}

/** Runs jobs on this machine. */
export function localExecutor(place: JobEnvironment): JobExecutor {
  return {
    perform(job, stop, { started, running }) {
      // Recorded before the process starts, so that a resumed nightly run knows that there may be one.
      started();
      return doJob(job, place, stop, running);
    },
    forget: async () => undefined,
  };
}
