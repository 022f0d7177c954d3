import { parentPath } from "../../model/sequential/znodes/index.ts";
import { groupBy } from "../group-by.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import type { ElectionOptions } from "./ownership.ts";

/**
 * False for the name of a connection whose handshake is not in the history. That could belong to any session.
 */
export function isSessionId(session: string): boolean {
  return session.startsWith("0x");
}

/** Whether the history shows every candidate that a session had created before one of its writes. */
export function candidatesKnown(
  { sessions, open }: ZookeeperHistory,
  { election, hasAllRequests }: ElectionOptions,
): (write: Step) => boolean {
  const sessionEvents = groupBy(sessions, ({ event }) => event.session);
  const unanswered = groupBy(
    open.filter((step) =>
      writesOf(step).some(({ op, path }) => op === "create" && [path, parentPath(path)].includes(election)),
    ),
    ({ session }) => session,
  );
  return ({ session, server, invokedAt }) => {
    const [first, next] = sessionEvents.get(session) ?? [];
    if (first?.event.f !== "connect" || first.event.resumed) return false;
    if (unanswered.get(session)?.some((create) => create.invokedAt < invokedAt) === true) return false;
    // After its first connection, a session may have used a server that nobody captured.
    return (
      hasAllRequests === true || (first.event.server === server && invokedAt < (next?.index ?? Infinity))
    );
  };
}
