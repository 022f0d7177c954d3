import type { Event, Json } from "../../model/index.ts";
import { firstAtLeast } from "../ascending.ts";

/** The events at which a process lost what it held, in history order. */
export interface Losses {
  readonly events: Event[];
  readonly indexes: number[];
}

/** A process that reports the losses of others. */
const lossesProcess = "losses";

/**
 * Losses by process and by session. A loss is an `info` event with f `lost`. It comes from the process itself
 * if that has a name, otherwise from the process "losses" with value {process}. It may also come from any
 * process, with the session as evidence. When a session expires, its process loses everything that it held.
 */
export function lossesOf(events: readonly Event[]): ReadonlyMap<number | string, Losses> {
  const losses = new Map<number | string, Losses>();
  for (const event of events) {
    if (event.f !== "lost") continue;
    const process = event.process === lossesProcess ? processOf(event.value) : event.process;
    for (const owner of [process, event.session]) {
      if (owner === undefined) continue;
      const knownLosses = losses.get(owner);
      if (knownLosses === undefined) losses.set(owner, { events: [event], indexes: [event.index] });
      else {
        knownLosses.events.push(event);
        knownLosses.indexes.push(event.index);
      }
    }
  }
  return losses;
}

/** The first loss after an event, in O(log n). */
export function lossAfter(losses: Losses | undefined, index: number): Event | undefined {
  return losses?.events[firstAtLeast(losses.indexes, index + 1)];
}

function processOf(value: Json): number | string | undefined {
  const process = (value as { readonly process?: Json } | null)?.process;
  return typeof process === "number" || typeof process === "string" ? process : undefined;
}
