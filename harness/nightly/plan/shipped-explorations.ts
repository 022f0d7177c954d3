import { defaultRelease, type JsonObject } from "../../../model/index.ts";
import { patches } from "../../../model/zookeeper/index.ts";
import { formatDuration } from "../../io/terminal/command-line.ts";

/**
 * Random walks with many kinds of faults. The known defects are patched, so that only a new one fails the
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
  with: patches(defaultRelease),
};

interface ShippedExploration {
  /** The time limit. */
  readonly minutes: number;
  readonly model: string;
  readonly options: JsonObject;
}

/**
 * The most useful come first. A search that runs out of time is `unknown`, so it gets at least four times
 * what it took us.
 */
const shippedExplorations: readonly ShippedExploration[] = [
  { minutes: 4, model: "zookeeper", options: walks },
  { minutes: 4, model: "zab", options: { transactions: 3, failures: 3, liveness: false } },
  { minutes: 10, model: "zab", options: { servers: 5, failures: 2, liveness: false, recoverability: false } },
  { minutes: 4, model: "zab", options: { unreduced: true, liveness: false, recoverability: false } },
  { minutes: 6, model: "zab", options: { reads: 1 } },
  { minutes: 5, model: "fast-leader-election", options: { transactions: 1 } },
  { minutes: 5, model: "leader-election", options: { candidacies: 2, sessionsExpire: 1, liveness: true } },
  { minutes: 2, model: "lock", options: { clients: 4, liveness: true } },
  {
    minutes: 2,
    model: "read-write-lock",
    options: { sessionsExpire: 2, connectionLosses: 2, liveness: true },
  },
  { minutes: 0.5, model: "queue", options: { clients: 3 } },
  { minutes: 0.5, model: "configuration", options: { clients: 4, updates: 3, sessionsExpire: 2 } },
  { minutes: 0.5, model: "membership", options: { sessionsExpire: 2, connectionLosses: 2 } },
  { minutes: 0.5, model: "unique-ids", options: { clients: 4, sessionsExpire: 2 } },
  { minutes: 3, model: "double-barrier", options: { sessionsExpire: 2 } },
  { minutes: 5, model: "fast-leader-election", options: { epochs: 1 } },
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
  for (const { minutes, model, options } of shippedExplorations) {
    const limitMs = minutes * 60_000;
    if (totalMs + limitMs > timeMs) break;
    totalMs += limitMs;
    explorations.push({ model, options, time: formatDuration(limitMs) });
  }
  return { explorations, totalMs };
}
