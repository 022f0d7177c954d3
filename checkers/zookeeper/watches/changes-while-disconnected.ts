import type { WatchEventType, ZnodeTree } from "../../../model/index.ts";
import type { Step } from "../history/steps.ts";
import { pathsOf, relativeZxidOf, type WatchList } from "./watch-kinds.ts";

/**
 * A watch in a setWatches whose change was missed. The server reports the change at once and does not set the
 * watch.
 */
export interface MissedChange {
  readonly list: WatchList;
  readonly path: string;
  readonly type: WatchEventType;
}

/**
 * The changes that a server reports at once when a client sets its watches again after a reconnection
 * (DataTree.setWatches). `tree` is the tree at the time of the response. Each watch is reported separately,
 * without a zxid, before the response.
 */
export function missedChanges(step: Step, tree: ZnodeTree): readonly MissedChange[] {
  const lastSeenZxid = relativeZxidOf(step);
  const missed: MissedChange[] = [];
  for (const path of pathsOf(step, "data")) {
    const node = tree.node(path);
    if (node === undefined) missed.push({ list: "data", path, type: "NodeDeleted" });
    else if (node.mzxid > lastSeenZxid) missed.push({ list: "data", path, type: "NodeDataChanged" });
  }
  // The client lists a watch here if its znode did not exist.
  for (const path of pathsOf(step, "exists")) {
    if (tree.node(path) !== undefined) missed.push({ list: "exists", path, type: "NodeCreated" });
  }
  for (const path of pathsOf(step, "children")) {
    const node = tree.node(path);
    if (node === undefined) missed.push({ list: "children", path, type: "NodeDeleted" });
    else if (node.pzxid > lastSeenZxid) missed.push({ list: "children", path, type: "NodeChildrenChanged" });
  }
  return missed;
}
