import { SortedCursor } from "../../collections.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep, ZookeeperHistory } from "../history/zookeeper-history.ts";

/** What happens to the sessions with watches, in the order of the history. */
interface SessionVisitor {
  onInvocation(step: Step): void;
  onCompletion(step: Step): void;
  onWatchEvent(watch: WatchStep): void;
  /** A connection began or ended. */
  connectionChanged(session: string): unknown;
}

/** Merges requests, completions, watch events and session events by their index in the history. */
export function visitInOrder(history: ZookeeperHistory, visitor: SessionVisitor): void {
  const watchingSessions = new Set<string>();
  for (const { session } of history.watching) watchingSessions.add(session);
  for (const { session } of history.watches) watchingSessions.add(session);
  if (watchingSessions.size === 0) return;

  const requests = new SortedCursor(history.watching, ({ invokedAt }) => invokedAt);
  const watchEvents = new SortedCursor(history.watches, ({ index }) => index);
  const sessionEvents = new SortedCursor(
    history.sessions.filter(({ event }) => watchingSessions.has(event.session)),
    ({ index }) => index,
  );
  const leastIndex = (): number => Math.min(requests.nextKey, watchEvents.nextKey, sessionEvents.nextKey);

  let nextIndex = leastIndex();
  const visitBefore = (index: number): void => {
    while (nextIndex < index) {
      if (nextIndex === requests.nextKey) visitor.onInvocation(requests.take());
      else if (nextIndex === watchEvents.nextKey) visitor.onWatchEvent(watchEvents.take());
      else visitor.connectionChanged(sessionEvents.take().event.session);
      nextIndex = leastIndex();
    }
  };

  history.completed.forEach((step) => {
    if (!watchingSessions.has(step.session)) return;
    visitBefore(step.completedAt);
    visitor.onCompletion(step);
  });
  visitBefore(Infinity);
}
