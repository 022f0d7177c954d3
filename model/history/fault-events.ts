import { type Fault, faultKinds, targetFields, traitsOf } from "../fault.ts";
import type { ServerName } from "../server-names.ts";
import { isRecord, type Json, type JsonObject } from "../json.ts";
import type { Event } from "./events.ts";

/** The process whose events are the faults of a run. */
export const faultsProcess = "faults";

const actions = ["apply", "applied", "undo", "undone", "skipped", "failed", "unfired", "finding"] as const;

/**
 * What a history says about a fault: "apply", then "applied"; later "undo", then "undone". Instead of being
 * applied, a fault may be "skipped", which means that nothing was done, or have "failed". A "finding" says
 * that a server needed a repair when the fault was undone. "unfired" says that an applied step, such as a
 * breakpoint, has waited in vain for its trigger.
 */
export interface FaultEvent {
  /** The family of the fault, or "step". It is the event's `f`. */
  readonly family: string;
  /** Faults may overlap, so their events belong together by this number: the position in the schedule. */
  readonly id: number;
  readonly action: (typeof actions)[number];
  /** What the schedule asked for. */
  readonly plan?: JsonObject;
  /**
   * With "apply": what that means at this moment, and who leads. For a step, the leader is the server that L
   * stands for.
   */
  readonly fault?: Fault;
  readonly leader?: ServerName | null;
  /** With "finding". */
  readonly repair?: AutomaticRepair;
  /** Why it was skipped, failed, or did not fire. */
  readonly error?: string;
}

/** A server that could not continue with its disk after a fault. */
export interface AutomaticRepair {
  readonly server: ServerName;
  /** Its transaction log has lost records, or it refuses to start. Its own log says why it refuses. */
  readonly kind: (typeof repairKinds)[number];
  /** The first and the last lost transaction. */
  readonly zxid?: number;
  readonly lastZxid?: number;
  /** True if it got an empty disk. It is left as it is unless all others serve. */
  readonly isEmptied: boolean;
  /**
   * When the repair was made, in the history's time. Its event can be much later, because it is recorded when
   * the next fault is undone. The cluster adds the time.
   */
  readonly timeNs?: number;
  readonly summary: string;
}

export const repairKinds = ["hole-in-log", "records-behind-end", "refusal"] as const;

/** The event that records this, without index and time. */
export function faultEventDraft({
  family,
  error,
  repair,
  ...value
}: FaultEvent): Omit<Event, "index" | "time"> {
  const event = {
    process: faultsProcess,
    type: "info",
    f: family,
    // A repair's fields are stored beside the others, not under "repair". `parseRepair` reads them there.
    value: { ...value, ...repair } as Json,
  } as const;
  return error === undefined ? event : { ...event, error };
}

/** Undefined for any other event. Fields that do not have the expected form are left out. */
export function parseFaultEvent({
  process,
  f,
  value,
  error,
}: Omit<Event, "index" | "time">): FaultEvent | undefined {
  if (process !== faultsProcess || !isRecord(value)) return undefined;
  const { id, plan, fault, leader } = value;
  const action = actions.find((each) => each === value["action"]);
  if (typeof id !== "number" || action === undefined) return undefined;
  const repair = parseRepair(value);
  return {
    family: f,
    id,
    action,
    ...(isRecord(plan) ? { plan } : {}),
    ...(isFault(fault) ? { fault } : {}),
    ...(typeof leader === "string" ? { leader } : {}),
    ...(repair === undefined ? {} : { repair }),
    ...(error === undefined ? {} : { error }),
  };
}

function parseRepair(value: JsonObject): AutomaticRepair | undefined {
  const { server, kind: recordedKind, zxid, lastZxid, isEmptied, timeNs, summary } = value;
  const kind = repairKinds.find((each) => each === recordedKind);
  // Every event of a fault is tried here. One that reports no repair lacks `server` and `summary`.
  if (kind === undefined || typeof server !== "string" || typeof summary !== "string") return undefined;
  const lost = typeof zxid === "number" && typeof lastZxid === "number" ? { zxid, lastZxid } : {};
  const repair = { server, kind, ...lost, isEmptied: isEmptied === true, summary };
  return typeof timeNs === "number" ? { ...repair, timeNs } : repair;
}

/** The events of all faults in a history, each with its time in ns. */
export function faultEvents(history: readonly Event[]): readonly (FaultEvent & { readonly time: number })[] {
  // `filter` is several times faster than `flatMap`, and a history has few such events.
  const ofFaults = history.filter(({ process }) => process === faultsProcess);
  return ofFaults.flatMap((event) => {
    const parsed = parseFaultEvent(event);
    return parsed === undefined ? [] : [{ ...parsed, time: event.time }];
  });
}

/** Checks what readers rely on: the kind, and the lists that name its servers. */
function isFault(value: Json | undefined): value is Fault & Json {
  if (!isRecord(value)) return false;
  const kind = faultKinds.find((each) => each === value["kind"]);
  return kind !== undefined && targetFields[traitsOf(kind).hits].every((name) => Array.isArray(value[name]));
}
