import type { WatchEventType, ZnodeTree, Zxid } from "../../../model/index.ts";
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
  const relative = relativeZxidOf(step);
  const missed: MissedChange[] = [];
  const checkList = (list: WatchList, typeOf: (path: string) => WatchEventType | undefined): void => {
    for (const path of pathsOf(step, list)) {
      const type = typeOf(path);
      if (type !== undefined) missed.push({ list, path, type });
    }
  };
  const changed = (zxid: Zxid | undefined, type: WatchEventType): WatchEventType | undefined => {
    if (zxid === undefined) return "NodeDeleted";
    return zxid > relative ? type : undefined;
  };
  checkList("data", (path) => changed(tree.node(path)?.mzxid, "NodeDataChanged"));
  checkList("exists", (path) => (tree.node(path) === undefined ? undefined : "NodeCreated"));
  checkList("children", (path) => changed(tree.node(path)?.pzxid, "NodeChildrenChanged"));
  return missed;
}
