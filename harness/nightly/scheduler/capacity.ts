import { OperationError, plural } from "../../../model/index.ts";
import type { Capacity } from "../../run/capacity.ts";
import type { Job } from "../plan/job.ts";
import { serverBytes } from "../../run/workload-kind.ts";
import { containerBytesOf } from "../plan/make-job.ts";

/** How many jobs with three real servers can run at once. Each takes two processors. */
export function ensemblesAtOnce({ processors, engineBytes = Infinity }: Capacity): number {
  return Math.max(1, Math.floor(Math.min(processors / 2, engineBytes / (3 * serverBytes))));
}

/** A server starves with less than this share of what is reserved for it. */
const neededShare = 0.5;

/** Throws OperationError if the containers of a job would starve, even alone. */
export function requireFit(jobs: readonly Job[], { engineBytes = Infinity }: Capacity): void {
  const unfit = jobs.find((job) => neededShare * containerBytesOf(job) > engineBytes);
  if (unfit === undefined) return;
  throw new OperationError(
    "memory",
    `the servers of the job ${unfit.id} need ${gibibytes(neededShare * containerBytesOf(unfit))}, but the Docker Engine has ${gibibytes(engineBytes)}`,
    "give the Engine's virtual machine more memory, or use a plan with fewer servers",
  );
}

/** "jobs may use 2 processors and 12.0 GiB; the Docker Engine has 1.9 GiB" */
export function describeCapacity({ processors, memoryBytes, engineBytes }: Capacity): string {
  const ofEngine = engineBytes === undefined ? "" : `; the Docker Engine has ${gibibytes(engineBytes)}`;
  return `jobs may use ${plural(processors, "processor")} and ${gibibytes(memoryBytes)}${ofEngine}`;
}

function gibibytes(bytes: number): string {
  return `${(bytes / 2 ** 30).toFixed(1)} GiB`;
}
