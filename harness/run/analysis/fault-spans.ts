import { faultEvents } from "../../../model/history/index.ts";
import { type Event, type FaultKind, type ServerName, failsDisk, serversOf } from "../../../model/index.ts";

/** A fault that has reached some servers. */
export interface FaultSpan {
  /** All faults that make writes fail, such as a full disk, count as "disk-error". */
  readonly kind: FaultKind;
  readonly servers: readonly ServerName[];
  readonly fromNs: number;
  /** Infinity if it was never undone. */
  readonly toNs: number;
}

export function faultSpans(events: readonly Event[]): readonly FaultSpan[] {
  const all = faultEvents(events);
  return all.flatMap(({ id, family, fault, time }, at): FaultSpan[] => {
    if (fault === undefined) return [];
    // The faults of one injection share their id.
    const later = all.slice(at + 1).filter((event) => event.id === id && event.family === family);
    const end = later.findLast(({ action }) => action === "undone");
    const span = { servers: serversOf(fault), fromNs: time, toNs: end?.time ?? Infinity };
    if (later[0]?.action !== "skipped")
      return [{ ...span, kind: failsDisk(fault) ? "disk-error" : fault.kind }];
    if (fault.kind !== "corrupt-log") return [];
    // A corruption stops and damages its servers in turn. A skipped one has at most stopped the last.
    return [
      { ...span, kind: "corrupt-log", servers: span.servers.slice(0, -1) },
      { ...span, kind: "stop", servers: span.servers.slice(-1) },
    ];
  });
}
