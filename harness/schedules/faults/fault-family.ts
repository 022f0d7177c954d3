import type { Arbitrary } from "fast-check";
import type { Cluster } from "../../../clusters/cluster.ts";
import type { Breakpoint, Json, Fault, FaultKind, ServerName } from "../../../model/index.ts";
import type { ScheduleStep } from "../step.ts";

/** The state of the ensemble when a plan is applied. */
export interface EnsembleView {
  /** In the ensemble's order: voters, then observers. */
  readonly servers: readonly ServerName[];
  readonly voters: readonly ServerName[];
  /** Servers that can join. */
  readonly spares: readonly ServerName[];
  /** The server that reports that it leads; undefined if there is none. */
  readonly leader: ServerName | undefined;
}

export async function viewOf(cluster: Cluster): Promise<EnsembleView> {
  const roles = await cluster.roles();
  const leader = [...roles].find(([, role]) => role === "leader" || role === "standalone")?.[0];
  return { servers: cluster.servers, voters: cluster.voters, spares: cluster.spares, leader };
}

/** Makes a fault on a minority last longer than its time (../long-faults). */
export interface LongFault {
  /** It stays until the other servers answer writes, or their outage has exceeded its bound. */
  readonly until?: "others-serve";
  /** Afterwards, other servers are taken away, so that a victim must complete the only quorum, or lead. */
  readonly needed?: "in-quorum" | "as-leader";
}

/**
 * A plan for a fault, before it is known which server leads. It is plain JSON, so that a schedule can be
 * stored, replayed and shrunk. It names servers by role ("leader") or by position.
 */
export type FaultPlan = { readonly [name: string]: Json };

/** What real servers must have from their start. */
export interface ServerSetup {
  readonly breakpoints: readonly Breakpoint[];
  readonly jvmFlags: readonly string[];
}

/** One kind of fault in `--faults`. To add one, create a file in this folder and list it in index.ts and ../plan-fields.ts. */
export interface Family {
  /** The name in `--faults`. */
  readonly name: string;
  /** One line for `--help`. */
  readonly summary: string;
  /** The fault that a cluster must support. */
  readonly needs: FaultKind;
  readonly alsoNeeds?: readonly FaultKind[];
  readonly setup?: ServerSetup;
  /** It appears only once in a schedule, because undoing it does not restore the earlier state. */
  readonly once?: true;
  /** The plans of this family for an ensemble of this size; undefined if it makes no sense for that size. */
  plans(voters: number, observers: number): Arbitrary<FaultPlan> | undefined;
}

/** Each of its plans is one fault. */
export interface FaultFamily extends Family {
  /** Present if all its faults are long. */
  readonly lasts?: LongFault;
  /** Its breakpoint is in the code with which a server joins, so the server's links are reset first. */
  readonly isMetOnJoining?: true;
  /** The fault that a plan means now; undefined if it has no target, such as a leader. */
  resolve(plan: FaultPlan, view: EnsembleView): Fault | undefined;
}

/**
 * Each of its plans is a script. A script begins when the previous one is over, and ends after its last step.
 */
export interface TargetedFamily extends Family {
  /** The time that its steps take on real servers, in addition to a fault's usual time. */
  readonly lastsMs: number;
  /** Throws InputError for a plan that it cannot read. */
  steps(plan: FaultPlan): readonly ScheduleStep[];
}

/** All faults that a cluster must support for a family. */
export function kindsOf({ needs, alsoNeeds = [] }: Family): readonly FaultKind[] {
  return [needs, ...alsoNeeds];
}

/** The size of the smallest majority. */
export function majorityOf(servers: number): number {
  return Math.floor(servers / 2) + 1;
}

/** The servers starting at position `first`, wrapping around. */
export function rotated(servers: readonly ServerName[], first: number): readonly ServerName[] {
  return servers.map((_, i) => servers[(i + first) % servers.length]!);
}

/**
 * The servers that a plan's `target` names, counted from position `first`. "leader" is the leader, "one" any
 * server, "minority" and "majority" parts of the voters, and "all" every server. A minority is the largest
 * that leaves a majority.
 */
export function targets(plan: FaultPlan, view: EnsembleView): readonly ServerName[] {
  const first = numberOf(plan, "first", 0);
  const voters = rotated(view.voters, first);
  switch (plan["target"]) {
    case "leader":
      return view.leader === undefined ? [] : [view.leader];
    case "one":
      return rotated(view.servers, first).slice(0, 1);
    case "minority":
      return voters.slice(0, voters.length - majorityOf(voters.length));
    case "majority":
      return voters.slice(0, majorityOf(voters.length));
    case "all":
      return rotated(view.servers, first);
    default:
      return [];
  }
}

/**
 * Followers and observers in their order, then the leader, as for a rolling restart; undefined if nobody
 * leads.
 */
export function leaderLast({ servers, leader }: EnsembleView): readonly ServerName[] | undefined {
  return leader === undefined ? undefined : [...servers.filter((server) => server !== leader), leader];
}

/** A number from a plan. `requirePlans` has checked its bounds. */
export function numberOf(plan: FaultPlan, name: string, usual: number): number {
  const value = plan[name];
  return typeof value === "number" ? value : usual;
}
