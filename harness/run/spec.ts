import type { FaultKind } from "../../model/index.ts";
import { chooseFaults } from "../schedules/choose-faults.ts";
import { failpointFamily } from "../schedules/faults/failpoints.ts";
import { kindsOf } from "../schedules/faults/fault-family.ts";
import { kindsOfFaults } from "../schedules/schedule.ts";
import { durationMsMax } from "../io/terminal/command-line.ts";
import { clientsOf } from "../../results/index.ts";
import { type ClusterKind, type RunOption } from "./option-kinds.ts";
import { ClientOptions } from "./options/clients.ts";
import { ConnectedOptions } from "./options/connected.ts";
import { EvidenceOptions } from "./options/evidence.ts";
import { FaultOptions } from "./options/faults.ts";
import { ServerOptions } from "./options/servers.ts";

/**
 * Every option of a run, with its default. The flags of `zabcheck run`, the keys of a plan, the options of
 * the library's `run`, the manifest and the command that repeats a run all derive from this table. To add an
 * option, add its row.
 *
 * A row begins with the kind of its value, such as `text` or `wholeNumber`. `clusters` limits where it
 * applies. `isHarmless` lets a stored run set it without the user's consent. A default that depends on other
 * options has `derive`, which computes it, and `described`, which the help shows.
 *
 * The order of the rows matters, because `derive` sees only the defaults of the rows above it. For example,
 * `time` must come after `faults`. What `vary` and `dimensions` draw counts as given.
 *
 * Its parts in options/ are classes only because that lets each row declare its own type.
 */
export interface RunOptionTable
  extends FaultOptions, ClientOptions, ServerOptions, ConnectedOptions, EvidenceOptions {}

export const optionTable: RunOptionTable = Object.assign(
  Object.assign(new FaultOptions(), new ClientOptions()),
  new ServerOptions(),
  new ConnectedOptions(),
  new EvidenceOptions(),
);

export type RunOptionName = keyof RunOptionTable;

/**
 * A run with every option decided. Times are in ms. `workload` is a built-in workload's name, or the path of
 * a module.
 */
export type RunSpec = { readonly workload: string } & {
  readonly [name in RunOptionName]: RunOptionTable[name] extends RunOption<infer Value, infer _>
    ? Value
    : never;
};

/**
 * The options of a run as people write them, in a plan or in a program: `{ faults: "kill", time: "30s" }`.
 */
export type RunOptions = {
  readonly [name in RunOptionName]?:
    | (RunOptionTable[name] extends RunOption<infer _, infer Written> ? Written : never)
    | undefined;
};

/** The kind of cluster that these options mean. */
export function clusterKindOf({
  cluster,
  system,
  connect,
}: Pick<RunOptions, "cluster" | "system" | "connect">): ClusterKind {
  if (connect !== undefined) return "connected";
  return system === undefined ? (cluster ?? "embedded") : "system";
}

/** How many clients send requests to ZooKeeper. Beside nodes, `clients` counts the copies of a program. */
export function workersOf(spec: RunSpec): number {
  return clientsOf(spec).nodes.length || spec.clients;
}

/** True if only the user ends the run. The longest `time` stands for that. */
export function runsUntilStopped({ listen, time }: RunSpec): boolean {
  return listen !== undefined && time === durationMsMax;
}

/** The kinds of faults that a run may have. */
export function kindsOfRun({ faults, schedule }: Pick<RunSpec, "faults" | "schedule">): readonly FaultKind[] {
  return schedule === undefined ? chooseFaults(faults).families.flatMap(kindsOf) : kindsOfFaults(schedule);
}

/** True if the run searches for failpoints, or repeats such a search by its schedule. */
export function hasFailpoints({ faults }: { readonly faults: string }): boolean {
  return faults.split(",").includes(failpointFamily.name);
}
