import {
  type Event,
  fieldsOf,
  nodeName,
  parentPath,
  parseWatchEvent,
  sequenceNumber,
} from "../../../model/index.ts";

const reads: readonly string[] = ["exists", "getData", "getChildren", "getChildren2"];

/**
 * A waiter that gives up deletes its znode, but its watch stays until it fires. This leaves out the events of
 * such watches: the session has left the queue since it last read the watched znode. O(n).
 */
export function* withoutAbandonedWatches(events: readonly Event[]): Generator<Event> {
  // For each session, by path: the position of its last read of a znode, and of its last exit from a queue.
  const sessions = new Map<Event["session"], { readAt: Map<string, number>; leftAt: Map<string, number> }>();
  const of = (session: Event["session"]) =>
    sessions.getOrInsertComputed(session, () => ({ readAt: new Map(), leftAt: new Map() }));

  for (const [position, event] of events.entries()) {
    const { path } = fieldsOf(event.value);
    const watch = parseWatchEvent(event);
    if (watch?.type === "NodeDeleted") {
      const { readAt, leftAt } = of(watch.session);
      if ((readAt.get(watch.path) ?? Infinity) < (leftAt.get(parentPath(watch.path)) ?? -1)) continue;
    } else if (typeof path === "string" && event.type !== "invoke" && event.session !== undefined) {
      const { readAt, leftAt } = of(event.session);
      if (reads.includes(event.f)) readAt.set(path, position);
      if (event.f === "delete" && sequenceNumber(nodeName(path)) !== undefined)
        leftAt.set(parentPath(path), position);
    }
    yield event;
  }
}
