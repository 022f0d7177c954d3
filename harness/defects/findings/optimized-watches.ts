import type { DefectFinding } from "../../../results/index.ts";

export const optimizedWatches: DefectFinding = {
  id: "optimized-watches",
  title: "WatchManagerOptimized sends NodeDeleted to the wrong child watches",
  narrative: [
    "The server runs with `watchManagerName=org.apache.zookeeper.server.watch.WatchManagerOptimized`.",
    "It has one manager for data watches and one for child watches. Each numbers the connections in the order in which it meets them.",
    "Client X sets a data watch on a znode, and is number 0 there. Client Y sets a child watch on it, and is number 0 in the other manager.",
    "The znode is deleted. The first manager notifies X, and returns the set {0}.",
    "The second manager skips number 0, which is Y. Y never hears of the deletion.",
    "A client with both watches and two different numbers hears of it twice.",
  ],
  places: [
    {
      file: "server/DataTree",
      method: "deleteNode",
      release: "3.9.5",
      line: 622,
      says: "`deleteNode` passes the result of one manager to the other.",
    },
    {
      file: "server/watch/WatchManagerOptimized",
      method: "triggerWatch",
      release: "3.9.5",
      line: 227,
      says: "`triggerWatch` compares its own numbers with those of the other manager.",
    },
  ],
  fix: "The managers must share one `watcherBitIdMap`, or `suppress` must hold watchers instead of numbers.",
  likelihood:
    "Likely where that manager is configured, which it is not by default. It needs no fault: only a znode with both kinds of watches that is deleted.",
};
