import type { ScriptedOperation } from "../clients/scripted-operations.ts";
import type { Cluster } from "../../clusters/cluster.ts";
import {
  type Breakpoint,
  type Fault,
  type FaultKind,
  type MessageEvent,
  type MessageType,
  type ServerName,
  type StepFault,
  traitsOf,
} from "../../model/index.ts";
import { linksAcross, linksBetween } from "./links.ts";
import type { NodeStep } from "./node-steps.ts";
import { type ProgramStep, isProgramFault } from "./program-steps.ts";

/**
 * One step of a script, which takes its steps in sequence and can wait for the servers to act. step-text.ts
 * reads and writes the notation of docs/schedules.md.
 *
 * Servers are `s2`, `leader` (the leader at that moment), `all`, or letters that are assigned when the script
 * begins: `L` is the leader, and `A`, `B`, ... are the others in their order.
 */
export type ScheduleStep =
  | FaultStep
  | ProgramStep
  | NodeStep
  | { readonly do: "undo"; readonly kinds: readonly StepFault[]; readonly server: string }
  | ({ readonly do: "hold"; readonly instead?: "drop" | "cut" } & MessageSelection)
  | ({ readonly do: "release" | "pass" } & MessageSelection)
  | ({ readonly do: "await message" } & MessageSelection & WaitLimit)
  | { readonly do: "hold thread" | "release thread"; readonly thread: string; readonly server: string }
  | { readonly do: "break"; readonly breakpoint: Breakpoint; readonly server: string }
  | ({ readonly do: "await break"; readonly server: string } & WaitLimit)
  | { readonly do: "continue"; readonly server: string }
  | ({ readonly do: "await role"; readonly server: string; readonly role: AwaitedRole } & WaitLimit)
  | { readonly do: ScriptedOperation["do"]; readonly server: string }
  | ({ readonly do: "await answer"; readonly number: number } & WaitLimit)
  | ({ readonly do: "await quiet" } & WaitLimit)
  /** `session` is in hex, or `all`. */
  | { readonly do: "expire" | "disconnect" | "lose-reply"; readonly session: string }
  | { readonly do: "sleep"; readonly ms: number }
  | { readonly do: "release all" | "read logs" | "heal" | "end" };

export interface FaultStep {
  readonly do: "fault";
  readonly kind: StepFault;
  readonly server: string;
  /** A time in ms, or a percentage. The table in model/fault.ts has the defaults. */
  readonly amount?: number;
  /** One of the kind's `modes`. */
  readonly mode?: string;
}

/** Messages of these types from one server to another. */
export interface MessageSelection {
  readonly types: readonly MessageType[];
  /** Hexadecimal, without 0x. By default, any. */
  readonly zxid?: string;
  readonly from: string;
  readonly to: string;
}

interface WaitLimit {
  /** After this time, the script stops waiting and continues. By default, it ends there. */
  readonly orMs?: number;
}

/** `serves`: as a leader or a follower; `is down`: does not answer, or looks for a leader. */
export type AwaitedRole = "leads" | "follows" | "serves" | "is down";

/** Whether a message has one of the selected types, and the selected zxid. */
export function isSelected(
  { types, zxid }: Pick<MessageSelection, "types" | "zxid">,
  event: MessageEvent,
): boolean {
  return (
    event.type !== undefined && types.includes(event.type) && (zxid === undefined || zxid === event.zxid)
  );
}

/** True for steps that pick single messages, which only the interposer beside real servers can do. */
export function needsInterposer(step: ScheduleStep): boolean {
  return step.do === "pass" || "instead" in step || "zxid" in step;
}

/** The kind of fault that a cluster has to prepare for this step; undefined for steps without a fault. */
export function kindOfStep(step: ScheduleStep): FaultKind | undefined {
  if (step.do === "fault") return step.kind;
  if (step.do === "hold thread") return "hold-thread";
  if (step.do === "break") return "breakpoint";
  return step.do === "hold" ? "hold" : undefined;
}

/** True if the step injects a fault into servers or clients. */
export function isFaultStep(step: ScheduleStep): boolean {
  if (step.do === "program") return isProgramFault(step);
  if (step.do === "node") return step.act !== "resume";
  return "session" in step || kindOfStep(step) !== undefined;
}

/** The fault that a step means, once the servers that it hits are known. */
export function faultOfStep(
  step: FaultStep,
  servers: readonly ServerName[],
  ensemble: Pick<Cluster, "servers" | "spares">,
): Fault {
  // A network fault hits the links between the named servers and the others. If all servers are named, there
  // are no others, and it hits every link.
  const isAll = ensemble.servers.every((server) => servers.includes(server));
  const links = isAll ? linksBetween(servers, servers) : linksAcross(servers, ensemble.servers);
  const isSpare = (server: ServerName): boolean => ensemble.spares.includes(server);
  const targets = {
    servers: { servers },
    links: { links },
    cuts: { cuts: links },
    // The step toggles membership: a named member leaves, and a named spare server joins.
    members: { leaving: servers.filter((server) => !isSpare(server)), joining: servers.filter(isSpare) },
    nothing: {},
  };
  // The type of the table ensures that the settings fit the kind.
  return { kind: step.kind, ...targets[traitsOf(step.kind).hits], ...settingsOf(step) } as Fault;
}

/** The fields of a fault that the argument of its step decides. */
function settingsOf({ kind, amount, mode = "" }: FaultStep): object {
  const argument = traitsOf(kind).step;
  if (typeof argument === "string") return {};
  if (argument.is === "mode") return argument.modes[mode] ?? Object.values(argument.modes)[0]!;
  const value = amount ?? argument.usual;
  return argument.fields(argument.is === "percentage" ? value / 100 : value);
}
