import type { Event } from "../../model/history/index.ts";
import { type WatchEvent, parseWatchEvent } from "../../model/sequential/znodes/index.ts";
import { groupBy } from "../group-by.ts";
import type { ExpectedWatchEvent } from "./model-connection.ts";

interface EventDifference {
  /** The event that the server should have sent; absent if it sent one too many. */
  readonly missed?: WatchEvent;
  /** What it sent at that point, if anything. */
  readonly sent: (WatchEvent & { readonly event: Event }) | undefined;
}

/** The first difference from the model's watch events. Those of one transaction may come in any order. */
export function differenceOfEvents(
  expected: readonly ExpectedWatchEvent[],
  received: readonly Event[],
): EventDifference | undefined {
  const unmatched = received.map((event) => ({ ...parseWatchEvent(event)!, event }));
  for (const group of groupBy(expected, ({ cause }) => cause).values()) {
    const sent = unmatched.splice(0, group.length);
    for (const { event } of group) {
      const index = sent.findIndex(
        ({ type, path, zxid }) => type === event.type && path === event.path && zxid === event.zxid,
      );
      if (index === -1) return { missed: event, sent: sent[0] };
      sent.splice(index, 1);
    }
  }
  const [surplus] = unmatched;
  return surplus && { sent: surplus };
}

/** True if the events match once every NodeDeleted is left out. */
export function differOnlyInDeletions(
  expected: readonly ExpectedWatchEvent[],
  received: readonly Event[],
): boolean {
  const difference = differenceOfEvents(
    expected.filter(({ event }) => event.type !== "NodeDeleted"),
    received.filter(({ f }) => f !== "NodeDeleted"),
  );
  return difference === undefined;
}
