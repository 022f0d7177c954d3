import type { Event } from "../../model/history/index.ts";
import {
  type ServerTraits,
  type TransactionBody,
  type WatchEvent,
  type ZnodeTree,
  parseWatchEvent,
} from "../../model/sequential/znodes/index.ts";
import { groupBy } from "../group-by.ts";
import { noticeOf } from "../sentences/index.ts";
import { type Exchange, referTo } from "./exchanges.ts";
import { type ForeignClients, RestrictedPaths } from "./foreign-clients.ts";
import type { ExpectedWatchEvent, ModelConnection } from "./model-connection.ts";
import type { ReplayTally } from "./replay-tally.ts";

/** Compares the watch events that a connection got between two responses with those that the model sent. */
export class WatchEventChecker {
  readonly #traits: ServerTraits;
  readonly #tally: ReplayTally;
  /** The paths whose events an ACL may hide. Only foreign clients need it: their identities are unknown. */
  readonly #restrictedPaths: RestrictedPaths | undefined;

  constructor(
    start: ZnodeTree,
    traits: ServerTraits,
    foreign: ForeignClients | undefined,
    tally: ReplayTally,
  ) {
    this.#traits = traits;
    this.#tally = tally;
    this.#restrictedPaths = foreign && new RestrictedPaths(start);
  }

  /** Call it for each transaction of the log. */
  noteTransaction(body: TransactionBody): void {
    this.#restrictedPaths?.note(body);
  }

  /** Checks the events that came before the response of an exchange, and adds the result to the tally. */
  check(exchange: Exchange, connection: ModelConnection): void {
    if (!connection.hasAllWatches) {
      this.#tally.skip(
        "watch-events",
        "the beginning of their connection is missing",
        exchange.events.length,
      );
      return;
    }

    const { completion } = exchange;
    const isChecked = (path: string): boolean => this.#restrictedPaths?.has(path) !== true;
    const expectedEvents = connection.expectedEvents.filter(({ event }) => isChecked(event.path));
    const events = exchange.events.filter((event) => isChecked(parseWatchEvent(event)!.path));
    if (events.length < exchange.events.length)
      this.#tally.skip("watch-events", "an ACL may hide them", exchange.events.length - events.length);

    this.#tally.checked["watch-events"] += Math.max(expectedEvents.length, events.length);
    const difference = differenceOfEvents(expectedEvents, events);
    if (difference === undefined) return;

    // With the optimized watch manager, a difference only in NodeDeleted events has a kind of its own.
    const isAboutDeletions = this.#traits.optimizedWatches && differOnlyInDeletions(expectedEvents, events);
    const { missed, sent } = difference;
    const kind = missed === undefined ? "unexpected-watch-event" : "missed-watch-event";
    this.#tally.mismatches.push({
      topic: "watch-events",
      key: completion.index,
      kind: isAboutDeletions ? "wrong-child-watch" : kind,
      details: {
        case: "events-differ",
        before: referTo(exchange),
        missed: missed && noticeOf(missed),
        sent: sent && noticeOf(sent),
      },
      at: completion,
      with: [sent?.event],
      path: (missed ?? sent)?.path,
    });
  }
}

interface EventDifference {
  /** The event that the server should have sent; absent if it sent one too many. */
  readonly missed?: WatchEvent;
  /** What it sent at that point, if anything. */
  readonly sent: (WatchEvent & { readonly event: Event }) | undefined;
}

/** The first difference from the model's watch events. Those of one transaction may come in any order. */
function differenceOfEvents(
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
function differOnlyInDeletions(expected: readonly ExpectedWatchEvent[], received: readonly Event[]): boolean {
  const difference = differenceOfEvents(
    expected.filter(({ event }) => event.type !== "NodeDeleted"),
    received.filter(({ f }) => f !== "NodeDeleted"),
  );
  return difference === undefined;
}
