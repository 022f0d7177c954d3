import {
  type CreateMode,
  type ErrorCode,
  type WatchEventType,
  type WatcherKind,
  createFlags,
  errorNumbers,
  eventTypeNumbers,
  includesChange,
} from "../../model/index.ts";

/** Request types: ZooDefs.OpCode. */
export const opCode = {
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getACL: 6,
  setACL: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  checkWatches: 17,
  removeWatches: 18,
  createContainer: 19,
  deleteContainer: 20,
  createTTL: 21,
  multiRead: 22,
  auth: 100,
  setWatches: 101,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
  createSession: -10,
  closeSession: -11,
  error: -1,
} as const;

/** The xids of replies that do not belong to a numbered request. */
export const specialXid = { event: -1, ping: -2, auth: -4, setWatches: -8 } as const;

export const errorNames: ReadonlyMap<number, ErrorCode> = new Map(
  Object.entries(errorNumbers).map(([name, number]) => [number, name as ErrorCode]),
);

export const createModes: ReadonlyMap<number, CreateMode> = new Map(
  Object.entries(createFlags).map(([mode, flag]) => [flag, mode as CreateMode]),
);

export const eventTypes: ReadonlyMap<number, WatchEventType> = new Map(
  Object.entries(eventTypeNumbers).map(([type, number]) => [number, type as WatchEventType]),
);

/** Watcher.Event.KeeperState. */
export const keeperStates: ReadonlyMap<number, string> = new Map([
  [-1, "Unknown"],
  [0, "Disconnected"],
  [1, "NoSyncConnected"],
  [3, "SyncConnected"],
  [4, "AuthFailed"],
  [5, "ConnectedReadOnly"],
  [6, "SaslAuthenticated"],
  [7, "Closed"],
  [-112, "Expired"],
]);

/** Watcher.WatcherType. The last two came with 3.9.0. */
export const watcherKindNumbers: { readonly [kind in WatcherKind]: number } = {
  children: 1,
  data: 2,
  any: 3,
  persistent: 4,
  "persistent-recursive": 5,
};

export const watcherKinds: ReadonlyMap<number, WatcherKind> = new Map(
  Object.entries(watcherKindNumbers).map(([kind, number]) => [number, kind as WatcherKind]),
);

/** What the servers of a release understand: 3.4 lacks create2 and reconfig, 3.5 lacks addWatch. */
export type Dialect = "3.4" | "3.5" | "3.6";

/**
 * The dialect of a release: "3.4.14" gives "3.4", "3.9.5" gives "3.6". Unknown releases count as the newest.
 */
export function dialectOf(release: string): Dialect {
  if (includesChange(release, ["3.6.0"])) return "3.6";
  return includesChange(release, ["3.5.0"]) ? "3.5" : "3.4";
}
