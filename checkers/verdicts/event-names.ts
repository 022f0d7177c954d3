import type { Event } from "../../model/index.ts";

/**
 * An event with its line in a file. Files that do not show indexes have it, because an index is hard to find
 * there.
 */
export interface LinedEvent extends Event {
  readonly line?: number;
}

/** Where an event is in its history. */
export type EventPlace = { readonly index: number; readonly line?: number };

/** An event as the details of a finding name it. */
export function placeOfEvent({ index, line }: LinedEvent): EventPlace {
  return line === undefined ? { index } : { index, line };
}

/** How a sentence names an event: "event 3", or "line 4" if it has a line. */
export function eventName({ index, line }: EventPlace): string {
  return line === undefined ? `event ${index}` : `line ${line}`;
}

/** Like `eventName`, for the events of an operation: "events 3-5", or "lines 4-6". */
export function eventNames(invocation: EventPlace, completion: EventPlace | undefined): string {
  if (completion === undefined) return eventName(invocation);
  const numbers = [invocation, completion].map(({ line, index }) => line ?? index);
  return `${invocation.line === undefined ? "events" : "lines"} ${numbers.join("-")}`;
}
