import { parentPath, type WatcherKind, type WatchEventType } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { ChangeType } from "../replay/implied-transactions.ts";
import type { Step } from "../history/steps.ts";

/**
 * The kind of a watch: the WatchManager that holds it, and its mode. A server has one manager for data and
 * one for children:
 *
 *     mode         data manager   child manager
 *     one-shot     data           children
 *     persistent   persistent     persistent-children
 *     recursive    recursive      recursive-children (only before 3.9)
 *
 * One addWatch sets both kinds of its row. "recursive-children" reports only deletions. It matters only after
 * another mode has replaced "recursive" in the data manager, which can happen before 3.9.
 */
export type WatchKind = "data" | "persistent" | "recursive" | ChildKind;
type ChildKind = "children" | "persistent-children" | "recursive-children";

interface KindOfWatch {
  /** The changes that it reports. */
  readonly reports: ReadonlySet<ChangeType>;
  readonly isOneShot: boolean;
  /** True if it also reports changes of all nodes below its path. */
  readonly isRecursive: boolean;
  /** The kinds in the same WatchManager. */
  readonly manager: readonly WatchKind[];
}

const dataKinds: readonly WatchKind[] = ["data", "persistent", "recursive"];
const childKinds: readonly WatchKind[] = ["children", "persistent-children", "recursive-children"];

const dataManager = { manager: dataKinds, reports: new Set<ChangeType>(["created", "deleted", "data"]) };
const childManager = { manager: childKinds, reports: new Set<ChangeType>(["children", "deleted"]) };

export const kinds: { readonly [kind in WatchKind]: KindOfWatch } = {
  data: { ...dataManager, isOneShot: true, isRecursive: false },
  persistent: { ...dataManager, isOneShot: false, isRecursive: false },
  recursive: { ...dataManager, isOneShot: false, isRecursive: true },
  children: { ...childManager, isOneShot: true, isRecursive: false },
  "persistent-children": { ...childManager, isOneShot: false, isRecursive: false },
  "recursive-children": {
    ...childManager,
    reports: new Set(["deleted"]),
    isOneShot: false,
    isRecursive: true,
  },
};

/** A map by kind and path. Maps are created when needed, because most connections have few kinds. */
export class ByKind<T> {
  readonly #maps: { [kind in WatchKind]?: Map<string, T> } = {};

  get(kind: WatchKind, path: string): T | undefined {
    return this.#maps[kind]?.get(path);
  }

  set(kind: WatchKind, path: string, value: T): void {
    (this.#maps[kind] ??= new Map<string, T>()).set(path, value);
  }

  delete(kind: WatchKind, path: string): void {
    this.#maps[kind]?.delete(path);
  }

  has(kind: WatchKind): boolean {
    return (this.#maps[kind]?.size ?? 0) > 0;
  }

  of(kind: WatchKind): Iterable<T> {
    return this.#maps[kind]?.values() ?? [];
  }
}

export const changeByEvent: { readonly [type in string]?: ChangeType } = {
  NodeCreated: "created",
  NodeDeleted: "deleted",
  NodeDataChanged: "data",
  NodeChildrenChanged: "children",
};

export const eventByChange: { readonly [type in ChangeType]: WatchEventType } = {
  created: "NodeCreated",
  deleted: "NodeDeleted",
  data: "NodeDataChanged",
  children: "NodeChildrenChanged",
};

/** A list in a setWatches. */
export type WatchList = "data" | "exists" | "children" | "persistent" | "persistentRecursive";

/** A watch that a request sets: its kinds, and for a setWatches the list that contains it. */
export interface RequestedWatch {
  readonly kinds: readonly WatchKind[];
  readonly path: string;
  readonly list?: WatchList;
}

const byData: readonly WatchKind[] = ["data"];
const byChildren: readonly WatchKind[] = ["children"];
const byPersistent: readonly WatchKind[] = ["persistent", "persistent-children"];
const byRecursive: readonly WatchKind[] = ["recursive", "recursive-children"];
const byList: { readonly [list in WatchList]: readonly WatchKind[] } = {
  data: byData,
  exists: byData,
  children: byChildren,
  persistent: byPersistent,
  persistentRecursive: byRecursive,
};
const lists = Object.keys(byList) as readonly WatchList[];
const none: readonly RequestedWatch[] = [];

/** The watches that a request sets, in the order in which a server sets them. */
export function watchesOf(step: Step): readonly RequestedWatch[] {
  if (!step.setsWatches) return none;
  const { op, path } = step;
  if (op === "addWatch")
    return [{ kinds: step.request["mode"] === "persistent" ? byPersistent : byRecursive, path }];
  if (op === "setWatches")
    return lists.flatMap((list) =>
      pathsOf(step, list).map((watched) => ({ kinds: byList[list], path: watched, list })),
    );
  return [{ kinds: op === "getChildren" ? byChildren : byData, path }];
}

/** The paths in one of the lists of a setWatches. */
export function pathsOf(step: Step, list: WatchList): readonly string[] {
  return step.request[list] as readonly string[];
}

/** The last zxid that the client of a setWatches had seen. The server reports the changes after it. */
export function relativeZxidOf(step: Step): Zxid {
  return step.request["relativeZxid"] as Zxid;
}

/**
 * True if the response confirms that the watches are set. An exists sets its watch even with NoNode.
 */
export function confirmsWatches(step: Step): boolean {
  return step.outcome === "ok" || (step.op === "exists" && step.error === "NoNode");
}

/** The kinds of watches that a removeWatches removes. */
export function removedKinds(step: Step, modesCoexist: boolean): readonly WatchKind[] {
  const kind = step.request["kind"] as WatcherKind;
  if (kind === "any") return [...dataKinds, ...childKinds];
  // Since 3.9, these two remove only the one-shot watch. An older server removes any mode from that manager.
  if (kind === "data") return modesCoexist ? byData : dataKinds;
  return modesCoexist ? byChildren : childKinds;
}

/** The path and its ancestors. */
export function pathsUpwards(path: string): readonly string[] {
  const paths = [path];
  for (let above = path; above !== "/" && above.startsWith("/");) {
    above = parentPath(above);
    paths.push(above);
  }
  return paths;
}
