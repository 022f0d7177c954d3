import { firstAtLeast } from "../../ascending.ts";
import { SortedCursor, appendTo } from "../../collections.ts";
import { hasZxid } from "../../zxids.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/** The connections whose watch events have zxids, which shows that their server runs 3.9 or later. */
export class ConnectionsWithZxids {
  /** By session: the indexes in the history at which a connection began or ended, or may have. */
  readonly #boundaries = new Map<string, number[]>();
  /** By session: the indexes of its watch events with a zxid. */
  readonly #eventIndexes = new Map<string, number[]>();

  constructor({ watches, sessions, open, steps }: ZookeeperHistory) {
    for (const { index, session } of watches.filter(hasZxid)) appendTo(this.#eventIndexes, session, index);

    for (const { index, event } of sessions) appendTo(this.#boundaries, event.session, index);
    const lostSteps = open.filter(({ isAnswered }) => !isAnswered);
    for (const { session, invokedAt } of nextRequests(lostSteps, steps))
      appendTo(this.#boundaries, session, invokedAt);
    for (const boundaries of this.#boundaries.values()) boundaries.sort((a, b) => a - b);
  }

  /** True if an event with a zxid arrives from `startIndex` on, before the session's connection changes. */
  has(session: string, startIndex: number): boolean {
    const firstEvent = firstFrom(this.#eventIndexes.get(session) ?? [], startIndex);
    const nextBoundary = firstFrom(this.#boundaries.get(session) ?? [], startIndex + 1);
    return firstEvent < nextBoundary;
  }
}

/** For each session: the requests that follow a lost one. They may be on another connection. */
function nextRequests(lostSteps: readonly Step[], steps: readonly Step[]): readonly Step[] {
  const requests: Step[] = [];
  const inOrder = lostSteps.toSorted((a, b) => a.completedAt - b.completedAt);
  const losses = new SortedCursor(inOrder, ({ completedAt }) => completedAt);
  const sessionsAfterLoss = new Set<string>();
  for (const step of steps) {
    while (losses.nextKey < step.invokedAt) sessionsAfterLoss.add(losses.take().session);
    const isFirstAfterLoss = sessionsAfterLoss.delete(step.session);
    if (isFirstAfterLoss) requests.push(step);
  }
  return requests;
}

/** The first of the ascending indexes that is not below `startIndex`; Infinity if there is none. */
function firstFrom(indexes: readonly number[], startIndex: number): number {
  return indexes[firstAtLeast(indexes, startIndex)] ?? Infinity;
}
