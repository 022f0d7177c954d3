import { groupBy } from "../group-by.ts";
import { startOfTime } from "../time-units.ts";
import type { WatchStep, ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { hasZxid } from "../zxids.ts";
import { type Observation, noSummary, rowsMax } from "./observation.ts";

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
      const clientsPerChange = group.length / changes;
      return { path, type, changes, clients: Math.round(10 * clientsPerChange) / 10 };
    })
    .filter(({ clients, changes }) => clients >= herd.clients && changes >= herd.changes)
    .sort((a, b) => b.changes * b.clients - a.changes * a.clients);

  const [largest] = herds;
  const more = herds.length > 1 ? ` The table has ${herds.length - 1} more of its kind.` : "";
  return {
    name: "herds",
    summary:
      largest === undefined
        ? noSummary
        : `Each change of ${largest.path} wakes ${largest.clients} clients on average.${more}`,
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
  let burstStartNs = startOfTime;
  for (const watch of watches) {
    const { zxid, index, session } = watch;
    const time = events.timeAt(index);
    if (hasZxid(watch)) {
      zxids.add(zxid);
    } else if (time - burstStartNs > burstNs || woken.has(session)) {
      bursts++;
      burstStartNs = time;
      woken.clear();
    }
    woken.add(session);
  }
  return zxids.size + bursts;
}
