import { availableParallelism } from "node:os";
import { availableMemory, machineMemory } from "../../checkers/support/machine-memory.ts";
import { type EngineResources, engineResources } from "../../clusters/index.ts";
import { OperationError } from "../../model/index.ts";

/** The memory and processors that the jobs of a nightly run, or the lanes of a search, may use together. */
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
export const memoryShare: number = 0.75;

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
