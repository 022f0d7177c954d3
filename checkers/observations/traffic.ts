import { groupBy } from "../group-by.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import type { WatchStep, ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { type Observation, counted, largestGroups, rowsMax, seconds } from "./observation.ts";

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
    summary: `${counted(rows.length, "session")} (${ends.join(", ")}).`,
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
  for (const { createsEphemeral, created, session } of creates) {
    const index = byPath.get(created);
    if (createsEphemeral && index !== undefined) bySession.set(session, index);
  }
  return bySession;
}

/** Events without a zxid belong to one change if they come within this time, and to different sessions. */
const burstNs = 50e6;
/** A herd needs at least this many changes, which wake this many clients on average. */
const herd = { clients: 2, changes: 5 };

/** The paths at which one change wakes several clients. */
export function observeHerds({ watches, events }: ZookeeperHistory): Observation {
  const herds = [...groupBy(watches, ({ type, path }) => `${type} ${path}`).values()]
    .map((group) => {
      const { path, type } = group[0]!;
      const changes = countChanges(group, events);
      return { path, type, changes, clients: Math.round((10 * group.length) / changes) / 10 };
    })
    .filter(({ clients, changes }) => clients >= herd.clients && changes >= herd.changes)
    .sort((a, b) => b.changes * b.clients - a.changes * a.clients);
  const [largest] = herds;
  const more = herds.length > 1 ? ` The table has ${herds.length - 1} more of its kind.` : "";
  return {
    name: "herds",
    summary: `Each change of ${largest?.path} wakes ${largest?.clients} clients on average.${more}`,
    columns: ["znode", "event", "changes", "clients woken by each"],
    rows: herds.slice(0, rowsMax).map(({ path, type, changes, clients }) => [path, type, changes, clients]),
  };
}

/**
 * The number of changes that caused these watch events, which have the same type and path. Older servers send
 * no zxid with an event, so there a *burst* of events counts as one change. A change wakes each session only
 * once, so a second event for a session begins a new burst.
 */
function countChanges(watches: readonly WatchStep[], events: ZookeeperHistory["events"]): number {
  const zxids = new Set<number>();
  const woken = new Set<string>();
  let bursts = 0;
  let burstStartNs = -Infinity;
  for (const { zxid, index, session } of watches) {
    const time = events.timeAt(index);
    if (zxid > 0) zxids.add(zxid);
    else if (time - burstStartNs > burstNs || woken.has(session)) {
      bursts++;
      burstStartNs = time;
      woken.clear();
    }
    woken.add(session);
  }
  return zxids.size + bursts;
}

const busiestMax = 20;

/** The busiest paths and clients, and the latency of each kind of request. */
export function observeLoad(history: ZookeeperHistory): readonly Observation[] {
  // The sequential znodes of one parent count as one path: "/locks/lock-0000000007" becomes "/locks/*".
  const pathOf = ({ path }: Step): string => path.replace(/[^/]*\d{10}$/, "*");
  return [
    observeBusiest(history, "path", pathOf),
    observeBusiest(history, "client", ({ session }) => session),
    observeLatency(history),
  ];
}

function observeBusiest(
  { steps }: ZookeeperHistory,
  noun: string,
  keyOf: (step: Step) => string,
): Observation {
  const groups = largestGroups(steps, keyOf)
    .filter(([key]) => key !== "")
    .slice(0, busiestMax);
  const [busiest, requests] = groups[0] ?? [];
  return {
    name: `${noun}s`,
    summary: `The busiest ${noun} is ${busiest}, with ${requests?.length} of ${steps.length} requests.`,
    columns: [noun, "requests", "writes"],
    rows: groups.map(([key, group]) => [key, group.length, group.filter(({ isWrite }) => isWrite).length]),
  };
}

function observeLatency({ answered, events }: ZookeeperHistory): Observation {
  const rows = largestGroups(answered, ({ op }) => op).map(([op, group]) => {
    const sortedNs = Float64Array.from(
      group,
      ({ invokedAt, completedAt }) => events.timeAt(completedAt) - events.timeAt(invokedAt),
    ).sort();
    return [
      op,
      group.length,
      quantileMs(sortedNs, 0.5),
      quantileMs(sortedNs, 0.99),
      quantileMs(sortedNs, 1),
    ] as const;
  });
  const [commonest, , medianMs, p99Ms] = rows[0] ?? [];
  return {
    name: "latency",
    summary: `${commonest} took ${medianMs} ms in the median, and ${p99Ms} ms at the 99th percentile.`,
    columns: ["request", "responses", "median (ms)", "p99 (ms)", "longest (ms)"],
    rows,
  };
}

/** By nearest rank, with two decimals. */
function quantileMs(sortedNs: Float64Array, share: number): number {
  const ns = sortedNs[Math.ceil(share * sortedNs.length) - 1]!;
  return Math.round(ns / 1e4) / 100;
}
