import type { Worker } from "../clients/worker.ts";
import type { SubjectClient } from "./client.ts";

/** What each client does in one workload. */
export interface SubjectTask {
  /** Does something once. Returns early if the run ends. */
  turn(client: SubjectClient, worker: Worker): Promise<void>;
  /** Called after all faults are undone. Finishes what the client has begun, and shows that it can still do its work. */
  settle(client: SubjectClient, worker: Worker): Promise<void>;
}

/** The longest pause between two turns, in ms. */
export const turnRestMs = 100;
