import type { Worker } from "../../clients/worker.ts";
import type { ProgramClient } from "./client.ts";

/** The operations that take and give up a role which only one client may have. */
export interface Turns {
  readonly take: "acquire" | "lead";
  readonly give: "release" | "leave";
}

/** What each client does in one workload. */
export interface ProgramTask {
  /** Present for elections and locks, which have scenarios. */
  readonly turns?: Turns;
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
