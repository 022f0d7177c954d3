import { groupBy } from "../group-by.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { type Observation, counted, rowsMax, seconds } from "./observation.ts";

/** Each session with its servers, and why it ended. */
export function observeSessions({
  steps,
  sessions,
  events,
  watches,
  deletedPaths,
  creates,
}: ZookeeperHistory): Observation {
  const expired = new Set(
    sessions.filter(({ what }) => what.f === "session-expired").map(({ what }) => what.session),
  );
  const vanished = new Map(
    watches
      .filter(({ type, path }) => type === "NodeDeleted" && !deletedPaths.has(path))
      .map(({ path, index }) => [path, index]),
  );
  const bereft = new Map(
    creates
      .filter((step) => step.createsEphemeral && vanished.has(step.created))
      .map((step) => [step.session, vanished.get(step.created)!]),
  );
  const rows = [...groupBy(steps, ({ session }) => session)].map(([session, own]) => {
    const [first, last] = [own[0]!, own.at(-1)!];
    const isClosed = own.some(({ op }) => op === "closeSession");
    const isExpired = expired.has(session) || own.some(({ error }) => error === "SessionExpired");
    const end = isClosed
      ? "closed"
      : isExpired
        ? "expired"
        : (bereft.get(session) ?? 0) > last.invokedAt
          ? "its ephemeral znodes vanished"
          : "not seen";
    return [
      session,
      [...new Set(own.map(({ server }) => server))].join(", "),
      own.length,
      seconds(events.timeAt(first.invokedAt)),
      seconds(events.timeAt(last.invokedAt)),
      end,
    ] as const;
  });
  const ends = [...groupBy(rows, (row) => row[5])].map(([end, own]) => `${end} ${own.length}`);
  return {
    name: "sessions",
    summary: `${counted(rows.length, "session")} or unnamed connections. Their ends: ${ends.join(", ")}.`,
    columns: ["session", "servers", "requests", "first (s)", "last (s)", "end"],
    rows: rows.toSorted((a, b) => b[2] - a[2]).slice(0, rowsMax),
  };
}

/** Events without a zxid belong to one change if they come within this time, and to different sessions. */
const burstNs = 50e6;
const herd = { clients: 2, changes: 5 };

/** The paths at which one change wakes several clients. */
export function observeHerds({ watches, events }: ZookeeperHistory): Observation {
  const rows = [...groupBy(watches, ({ type, path }) => `${type} ${path}`).values()]
    .flatMap((own) => {
      const zxids = new Set<number>();
      let [bursts, since, woken] = [0, -Infinity, new Set<string>()];
      for (const { zxid, index, session } of own) {
        const time = events.timeAt(index);
        if (zxid > 0) zxids.add(zxid);
        else if (time - since > burstNs || woken.has(session))
          [bursts, since, woken] = [bursts + 1, time, new Set()];
        woken.add(session);
      }
      const changes = zxids.size + bursts;
      const clients = Math.round((10 * own.length) / changes) / 10;
      return clients < herd.clients || changes < herd.changes
        ? []
        : [[own[0]!.path, own[0]!.type, changes, clients] as const];
    })
    .sort((a, b) => b[2] * b[3] - a[2] * a[3]);
  return {
    name: "herds",
    summary: `Each change of ${rows[0]?.[0]} wakes ${rows[0]?.[3]} clients on average.${rows.length > 1 ? ` The table has ${rows.length - 1} more of its kind.` : ""}`,
    columns: ["znode", "event", "changes", "clients woken by each"],
    rows: rows.slice(0, rowsMax),
  };
}

const busiestMax = 20;

/** The busiest paths and clients, and the latency of each kind of request. */
export function observeLoad({ steps, answered, events }: ZookeeperHistory): readonly Observation[] {
  const busiest = (name: string, column: string, keyOf: (step: Step) => string): Observation => {
    const rows = [...groupBy(steps, keyOf)]
      .filter(([key]) => key !== "")
      .sort(([, a], [, b]) => b.length - a.length)
      .slice(0, busiestMax)
      .map(([key, own]) => [key, own.length, own.filter(({ isWrite }) => isWrite).length] as const);
    return {
      name,
      summary: `The busiest ${column} is ${rows[0]?.[0]}, with ${rows[0]?.[1]} of ${steps.length} requests.`,
      columns: [column, "requests", "writes"],
      rows,
    };
  };
  const latencies = [...groupBy(answered, ({ op }) => op)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([op, own]) => {
      const times = Float64Array.from(
        own,
        ({ invokedAt, completedAt }) => events.timeAt(completedAt) - events.timeAt(invokedAt),
      ).sort();
      const ms = (share: number): number =>
        Math.round(times[Math.ceil(share * times.length) - 1]! / 1e4) / 100;
      return [op, own.length, ms(0.5), ms(0.99), ms(1)] as const;
    });
  const [most] = latencies;
  return [
    busiest("paths", "path", ({ path }) => path.replace(/[^/]*\d{10}$/, "*")),
    busiest("clients", "client", ({ session }) => session),
    {
      name: "latency",
      summary: `${most?.[0]} took ${most?.[2]} ms in the median, and ${most?.[3]} ms at the 99th percentile.`,
      columns: ["request", "responses", "median (ms)", "p99 (ms)", "longest (ms)"],
      rows: latencies,
    },
  ];
}
