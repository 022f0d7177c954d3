import { plural } from "../../model/plural.ts";
import { groupBy } from "../group-by.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { type Observation, rowsMax, seconds } from "./observation.ts";

/** Each session with its servers, and why it ended. */
export function observeSessions(history: ZookeeperHistory): Observation {
  const { steps, sessions, events } = history;
  const expired = new Set(
    sessions.filter(({ event }) => event.f === "session-expired").map(({ event }) => event.session),
  );
  const ephemeralLostAt = findVanishedEphemerals(history);

  const rows = [...groupBy(steps, ({ session }) => session)].map(([session, sessionSteps]) => {
    const first = sessionSteps[0]!;
    const last = sessionSteps.at(-1)!;
    const isClosed = sessionSteps.some(({ op }) => op === "closeSession");
    const isExpired = expired.has(session) || sessionSteps.some(({ error }) => error === "SessionExpired");
    let end = "no end seen";
    if (isClosed) end = "closed";
    else if (isExpired) end = "expired";
    else if ((ephemeralLostAt.get(session) ?? 0) > last.invokedAt) end = "its ephemeral znodes vanished";
    return {
      session,
      servers: [...new Set(sessionSteps.map(({ server }) => server))].join(", "),
      requests: sessionSteps.length,
      from: seconds(events.timeAt(first.invokedAt)),
      to: seconds(events.timeAt(last.invokedAt)),
      end,
    };
  });

  const ends = [...groupBy(rows, ({ end }) => end)].map(([end, group]) => `${end}: ${group.length}`);
  return {
    name: "sessions",
    summary: `${plural(rows.length, "session")} (${ends.join(", ")}).`,
    columns: ["session", "servers", "requests", "first (s)", "last (s)", "end"],
    rows: rows
      .toSorted((a, b) => b.requests - a.requests)
      .slice(0, rowsMax)
      .map(({ session, servers, requests, from, to, end }) => [session, servers, requests, from, to, end]),
  };
}

/**
 * An ephemeral znode that disappears without a delete request shows that its session has ended. Maps each
 * such session to the index of a watch event that shows it.
 */
function findVanishedEphemerals({
  watches,
  deletedPaths,
  creates,
}: ZookeeperHistory): ReadonlyMap<string, number> {
  const byPath = new Map<string, number>();
  for (const { type, path, index } of watches) {
    if (type === "NodeDeleted" && !deletedPaths.has(path)) byPath.set(path, index);
  }
  const bySession = new Map<string, number>();
  for (const { createsEphemeral, createdPath, session } of creates) {
    const index = byPath.get(createdPath);
    if (createsEphemeral && index !== undefined) bySession.set(session, index);
  }
  return bySession;
}
