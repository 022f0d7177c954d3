import { type Disguise, Recording, newDataDisguise } from "../../../clusters/capture/index.ts";
import { isResponse } from "../../../model/history/index.ts";
import { type Event, fieldsOf } from "../../../model/index.ts";
import { sessionsProcess, watchesProcess } from "../../../model/sequential/znodes/index.ts";
import { renumbered } from "./corruption.ts";

export const evidenceNames = ["logs", "whole", "capture", "server", "window"] as const;
export type EvidenceName = (typeof evidenceNames)[number];

/** Hashes the data in captures, as the command does without `--keep-data`. */
export const disguise: Disguise = newDataDisguise();
const recording = new Recording({ disguise, record: () => {} });

/** The events that this evidence shows. Only the evidence "server" uses `server`. */
export function viewOf(events: readonly Event[], evidence: EvidenceName, server: string): readonly Event[] {
  if (evidence === "logs" || evidence === "whole") return events;
  return renumbered(trafficIn(events, evidence === "server" ? server : undefined).map(asCaptured));
}

/** Leaves out what no packet shows: faults, the operations of recipes, and requests that were not sent. */
function trafficIn(events: readonly Event[], server: string | undefined): readonly Event[] {
  const traffic: Event[] = [];
  const completions = new Map<Event["process"], Event>();
  // Backwards, because only the completion says whether and where a request was sent.
  for (const event of events.toReversed()) {
    const { process, type } = event;
    if (typeof process !== "number" && process !== sessionsProcess && process !== watchesProcess) continue;
    if (type !== "invoke") completions.set(process, event);
    const completion = completions.get(process) ?? event;
    const wasSent = completion.type !== "fail" || isResponse(completion);
    if (wasSent && (server === undefined || completion.server === server)) traffic.push(event);
  }
  return traffic.reverse();
}

/** Hashing is slow, and all corrupted histories of a recording share nearly all values. */
const capturedValues = new WeakMap<object, Event["value"]>();

/** A capture has no credentials, and does not know which reads are the final ones. */
function asCaptured(event: Event): Event {
  const fields = fieldsOf(event.value);
  if (!capturedValues.has(fields)) {
    const { id: _id, final: _final, ...sent } = fields;
    capturedValues.set(fields, recording.disguise(sent));
  }
  return { ...event, value: capturedValues.get(fields)! };
}
