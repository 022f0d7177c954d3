import type { Event } from "../../model/history/index.ts";
import { type Json, isRecord } from "../../model/json.ts";

export interface FaultInterval {
  /** The position in the schedule. */
  readonly id: number;
  readonly family: string;
  /** "partition leader-alone", "kill majority". */
  readonly label: string;
  readonly startNs: number;
  readonly endNs: number;
}

/**
 * For each fault, the interval from just before it was applied until it was undone, or until `endNs` (by default, the
 * time of the last event).
 */
export function faultIntervals(
  events: readonly Event[],
  endNs: number = events.at(-1)?.time ?? 0,
): readonly FaultInterval[] {
  const open = new Map<number, FaultInterval & { endNs: number }>();
  for (const { process, f, value, time } of events) {
    if (process !== "faults" || !isRecord(value) || typeof value["id"] !== "number") continue;
    const { id } = value;
    if (value["action"] === "apply") {
      open.set(id, { id, family: f, label: faultLabel(f, value), startNs: time, endNs });
    } else if (value["action"] === "undone" || value["action"] === "failed") {
      const fault = open.get(id);
      if (fault !== undefined) fault.endNs = time;
    } else if (value["action"] === "skipped") {
      // The fault did not fit the state of the ensemble, so nothing was done.
      open.delete(value["id"]);
    }
  }
  return [...open.values()];
}

/** A short description of a fault: its plan and, if known, the servers that it hit. */
export function faultLabel(family: string, value: { readonly [name: string]: Json }): string {
  const plan = isRecord(value["plan"]) ? value["plan"] : {};
  if (typeof plan["step"] === "string") return plan["step"];
  const what = plan["shape"] ?? plan["around"] ?? plan["change"] ?? plan["target"];
  const fault = isRecord(value["fault"]) ? value["fault"] : {};
  const names = ["servers", "leaving", "joining"].flatMap((part) =>
    Array.isArray(fault[part]) ? (fault[part] as readonly Json[]) : [],
  );
  const servers = names.length > 0 ? `: ${names.join(", ")}` : "";
  const aimed = what === "leader-alone" || plan["around"] === "leader";
  const leader = aimed && typeof value["leader"] === "string" ? `: ${value["leader"]}` : "";
  const words = typeof what === "string" && what !== "one" ? ` ${what}` : "";
  return `${family}${words}${servers}${leader}`.replace(/^([\w-]+): /, "$1 ");
}
