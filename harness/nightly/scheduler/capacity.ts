import { availableParallelism } from "node:os";
import { availableMemory, machineMemory } from "../../../checkers/support/machine-memory.ts";
import { type EngineResources, engineResources } from "../../../clusters/index.ts";
import { OperationError, plural } from "../../../model/index.ts";
import type { Job } from "../plan/job.ts";
import { containerBytesOf, serverBytes } from "../plan/make-job.ts";

/** The memory and processors that jobs may use together. */
export interface Capacity {
  readonly memoryBytes: number;
  readonly processors: number;
  /** For containers alone. The Engine may run in a small virtual machine, or on another host. */
  readonly engineBytes?: number | undefined;
}

/** What the user or the plan has set. */
export interface Limits {
  readonly memory?: number | undefined;
  readonly processors?: number | undefined;
}

/** The default share of the machine's memory. */
const memoryShare = 0.75;

/** What this machine offers, and its Engine if the jobs have containers and there is one. */
export async function capacityOf({ memory, processors }: Limits, usesDocker: boolean): Promise<Capacity> {
  const engine = usesDocker ? await resourcesOfEngine() : undefined;
  return {
    memoryBytes: memory ?? Math.min(memoryShare * machineMemory(), availableMemory()),
    processors: processors ?? Math.min(availableParallelism(), engine?.processors ?? Infinity),
    engineBytes: engine?.memoryBytes,
  };
}

/** A plan can be printed without an Engine. Whoever needs one reports that it is missing. */
async function resourcesOfEngine(): Promise<EngineResources | undefined> {
  try {
    return await engineResources();
  } catch (error) {
    if (error instanceof OperationError) return undefined;
    throw error;
  }
}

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
