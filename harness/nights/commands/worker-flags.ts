import type { QueueAddress } from "../queue/address.ts";

/** The options of `zabcheck worker`. */
export interface WorkerFlags {
  readonly queue: QueueAddress;
  readonly memory?: number;
  readonly processors?: number;
  readonly lock: number;
  readonly results: string;
}
