import type { Worker } from "../../clients/worker.ts";
import type { ProgramClient } from "./client.ts";

/** The workloads that have a plan of scenarios (harness/run/systematic/plans.ts). */
export const plannedWorkloads = ["leader-election", "lock", "membership", "configuration"] as const;

export type PlanName = (typeof plannedWorkloads)[number];

/** What each client does in one workload. */
export interface ProgramTask {
  /** Present if the workload has scenarios. */
  readonly plan?: PlanName;
  /** Does something once. Returns early if the run ends. */
  turn(client: ProgramClient, worker: Worker): Promise<void>;
  /**
   * Called after all faults are undone. Finishes what the client has begun, and shows that it can still do
   * its work.
   */
  settle(client: ProgramClient, worker: Worker): Promise<void>;
}

/** The longest pause between two turns, in ms. */
export const turnRestMs = 100;
