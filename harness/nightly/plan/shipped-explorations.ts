import { defaultRelease, type JsonObject } from "../../../model/index.ts";
import { repairs } from "../../../model/zookeeper/index.ts";
import { formatDuration } from "../../terminal/command-line.ts";

/**
 * Random walks with many kinds of faults. The known defects are repaired, so that only a new one fails the
 * nightly run.
 */
const walks = {
  simulate: true,
  transactions: 3,
  epochs: 4,
  crashes: 2,
  departures: 2,
  diskErrors: 1,
  snapshots: 1,
  committedLog: 1,
  logSync: 2,
  tornRecords: true,
  lateNewLeader: true,
  slowCommits: true,
  slowLeaderDisk: true,
  slowStart: true,
  powerCuts: true,
  deposedLeaders: true,
  crashesInDiscovery: true,
  readOnlyMode: true,
  movingClients: true,
  with: repairs(defaultRelease),
};

/**
 * The most useful come first. A search that runs out of time is `unknown`, so it gets at least four times
 * what it took us.
 */
const rows: readonly (readonly [minutes: number, model: string, options: JsonObject])[] = [
  [4, "zookeeper", walks],
  [2, "zab", { transactions: 3, failures: 3, liveness: false }],
  [8, "zab", { servers: 5, failures: 2, liveness: false, recoverability: false }],
  [2, "zab", { reads: 1 }],
  [5, "fast-leader-election", { transactions: 1 }],
  [5, "leader-election", { candidacies: 2, sessionsExpire: 1, liveness: true }],
  [2, "lock", { clients: 4, liveness: true }],
  [2, "read-write-lock", { sessionsExpire: 2, connectionLosses: 2, liveness: true }],
  [0.5, "queue", { clients: 3 }],
  [0.5, "configuration", { clients: 4, updates: 3, sessionsExpire: 2 }],
  [0.5, "membership", { sessionsExpire: 2, connectionLosses: 2 }],
  [0.5, "unique-ids", { clients: 4, sessionsExpire: 2 }],
  [3, "double-barrier", { sessionsExpire: 2 }],
  [5, "fast-leader-election", { epochs: 1 }],
];

/**
 * The first explorations whose time limits fit into `timeMs`, as a plan lists them, and the sum of these
 * limits.
 */
export function explorationsWithin(timeMs: number): {
  readonly explorations: readonly JsonObject[];
  readonly totalMs: number;
} {
  const explorations: JsonObject[] = [];
  let totalMs = 0;
  for (const [minutes, model, options] of rows) {
    const limitMs = minutes * 60_000;
    if (totalMs + limitMs > timeMs) break;
    totalMs += limitMs;
    explorations.push({ model, options, time: formatDuration(limitMs) });
  }
  return { explorations, totalMs };
}
