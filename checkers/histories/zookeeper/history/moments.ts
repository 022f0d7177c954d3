import type { SessionEvent } from "../../../../model/index.ts";
import type { ZnodeCall } from "./calls.ts";
import type { OtherResponse, WatchCall, ZookeeperHistory } from "./zookeeper-history.ts";

/** Something that happened at one event of a history. */
export type HistoryMoment = { readonly index: number } & (
  | { readonly invoked: ZnodeCall }
  | { readonly answered: ZnodeCall }
  | { readonly other: OtherResponse }
  | { readonly watch: WatchCall }
  | { readonly sessionEvent: SessionEvent }
);

/**
 * All responses, watch events and events of sessions, and the invocations of the calls in `invoked`, in
 * order.
 */
export function* inOrderOfEvents(
  { answered, otherResponses, watches, sessions }: ZookeeperHistory,
  invoked: readonly ZnodeCall[] = [],
): Generator<HistoryMoment> {
  // Sorted backwards, so that `pop` gives the next one to merge with the responses.
  const otherMoments: HistoryMoment[] = [
    ...invoked.map((call) => ({ index: call.invokedAt, invoked: call })),
    ...otherResponses.map((other) => ({ index: other.index, other })),
    ...watches.map((watch) => ({ index: watch.index, watch })),
    ...sessions.map(({ index, event }) => ({ index, sessionEvent: event })),
  ].sort((a, b) => b.index - a.index);
  for (const call of answered) {
    while ((otherMoments.at(-1)?.index ?? Infinity) < call.completedAt) yield otherMoments.pop()!;
    yield { index: call.completedAt, answered: call };
  }
  yield* otherMoments.reverse();
}

/** The fields that an answered call shares with the response to an unchecked read. */
export function responseOf({
  completedAt,
  invokedAt,
  op,
  path,
  session,
  server,
  zxid,
}: ZnodeCall): OtherResponse {
  return { index: completedAt, invokedAt, f: op, path, session, server, zxid };
}
