import type { LogPattern } from "../../checkers/index.ts";
import type { Cluster } from "../../clusters/index.ts";
import type { Json } from "../../model/index.ts";
import type { Schedule } from "../faults/schedule.ts";
import type { PreparedWorkload } from "../workloads/workload.ts";

/** Everything that determines a run. */
export interface RunRequest {
  readonly workload: PreparedWorkload;
  readonly cluster: Cluster;
  /** The name of the defect in an embedded ensemble, for the manifest. */
  readonly defect: string | null;
  readonly schedule: Schedule;
  /** Families of faults that the run has to try. If it should have faults and this is empty, it has to try at least one. */
  readonly requiredFaults?: readonly string[];
  readonly wantsFaults?: boolean;
  readonly seed: number;
  readonly durationMs: number;
  readonly clients: number;
  /** Operations per second of all clients together; 0 for as many as possible. */
  readonly rate: number;
  readonly sessionTimeoutMs: number;
  /** Additional patterns for the servers' logs. */
  readonly logPatterns?: readonly LogPattern[];
  /** The parent folder of all runs. */
  readonly results: string;
  /** False if nobody will look at the run, as for the trials of a search. */
  readonly report?: boolean;
  /** False if the messages between real servers are neither recorded nor judged. */
  readonly messages?: boolean;
  /** True to record what real servers do to their disks. */
  readonly diskEvents?: boolean;
  /** Additional parameters for the manifest, so that the run can be repeated. */
  readonly parameters: { readonly [name: string]: Json };
}
