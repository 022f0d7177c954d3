import type { Parameters } from "../../../model/index.ts";

/** One exploration of a hunt: a kind of fault, within bounds. */
export interface SearchLevel {
  /** "disk errors, level 2" */
  readonly name: string;
  readonly bounds: Parameters;
}

/** What a level allows. The ranges end where the model's do. */
interface Budget {
  transactions: number;
  crashes: number;
  departures: number;
  epochs: number;
}

/** Each level increases the first of these that has been increased least often. */
const growth: readonly (keyof Budget)[] = ["departures", "crashes", "transactions", "epochs"];
const first: Budget = { transactions: 2, crashes: 1, departures: 1, epochs: 3 };
const levelsMax = 24;

/** The parameters that a kind of fault needs besides the level's budget. The cheapest kinds come first. */
const kinds: readonly (readonly [name: string, bounds: Parameters])[] = [
  ["elections", {}],
  ["clients that change servers", { movingClients: true }],
  ["deposed leaders", { deposedLeaders: true }],
  ["crashes during discovery", { crashesInDiscovery: true, transactions: 0 }],
  ["followers far behind", { committedLog: 1 }],
  ["disk errors", { diskErrors: 1, tornRecords: true }],
  ["slow leaders", { slowStart: true, slowLeaderDisk: true }],
  ["snapshots while servers work", { snapshots: 1 }],
  ["followers far behind, and log files", { committedLog: 1, logSync: 2 }],
  ["power cuts", { committedLog: 1, powerCuts: true }],
  ["writes while followers join", { lateNewLeader: true }],
  ["slow followers", { slowCommits: true }],
  ["disk errors of leaders", { diskErrors: 1, slowLeaderDisk: true }],
  ["readers without a leader", { readOnlyMode: true }],
  ["sessions that move", { connections: 3 }],
  ["observers", { observers: 1, transactions: 1, slowCommits: true }],
];

/** The explorations of a hunt, in growing bounds: every kind of fault at each level, before the next level. */
export const searchLevels: readonly SearchLevel[] = Array.from(
  { length: levelsMax },
  (_, index) => index + 1,
).flatMap((level) =>
  kinds.map(([kind, bounds]) => ({
    name: `${kind}, level ${level}`,
    bounds: { ...budgetOf(level), ...bounds },
  })),
);

function budgetOf(level: number): Parameters {
  const budget = { ...first };
  for (let added = 1; added < level; added++) budget[growth[(added - 1) % growth.length]!]++;
  return { ...budget };
}
