import { parentPath } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { searchIndex } from "../../../../model/ascending.ts";
import type { KindOfChange } from "../../../verdicts/sentences/index.ts";
import { configPath } from "../history/server-managed.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { WatchCall, ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { DatedChange } from "../scan/dated-changes.ts";
import type { Gaps } from "../scan/gaps.ts";
import type { KnownTree } from "../scan/known-tree.ts";
import type { Known } from "../scan/servers.ts";
import type { Timeline } from "../scan/timeline.ts";
import type { ZnodeChange, KnownAcl } from "../scan/znode.ts";

/** A server has one WatchManager for data, and one for children. */
export type Manager = "data" | "children";
export type Mode = "one-shot" | "persistent" | "recursive";

export interface RequestedWatch {
  readonly manager: Manager;
  readonly mode: Mode;
  readonly path: string;
  /** True for a one-shot watch that can wait for its znode to be created. */
  readonly awaitsCreation?: boolean;
}

const reportedBy: Readonly<Record<Manager, readonly KindOfChange[]>> = {
  data: ["created", "data", "deleted"],
  children: ["children", "deleted"],
};

const onlyDeletions: readonly KindOfChange[] = ["deleted"];

/** Before 3.9, a recursive watch is also among those for children, where it reports only deletions. */
export function typesReportedBy({ manager, mode }: Omit<RequestedWatch, "path">): readonly KindOfChange[] {
  return manager === "children" && mode === "recursive" ? onlyDeletions : reportedBy[manager];
}

/** The watches that a request asks for, in the order in which a server sets them. */
export function watchesOf(call: ZnodeCall): readonly RequestedWatch[] {
  const { op, path } = call;
  if (!call.setsWatches) return [];
  if (op === "addWatch")
    return lasting(call.request["mode"] === "persistent" ? "persistent" : "recursive", path);
  if (op !== "setWatches")
    return [oneShot(op === "getChildren" ? "children" : "data", path, op === "exists")];
  const list = (name: string): readonly string[] => call.request[name] as readonly string[];
  return [
    ...list("data").map((each) => oneShot("data", each, false)),
    ...list("exists").map((each) => oneShot("data", each, true)),
    ...list("children").map((each) => oneShot("children", each, false)),
    ...list("persistent").flatMap((each) => lasting("persistent", each)),
    ...list("persistentRecursive").flatMap((each) => lasting("recursive", each)),
  ];
}

function oneShot(manager: Manager, path: string, awaitsCreation: boolean): RequestedWatch {
  return { manager, mode: "one-shot", path, awaitsCreation };
}

function lasting(mode: Mode, path: string): readonly RequestedWatch[] {
  return [
    { manager: "data", mode, path },
    { manager: "children", mode, path },
  ];
}

/** The path and its ancestors. */
export function pathsUpwards(path: string): readonly string[] {
  const paths = [path];
  while (paths.at(-1) !== "/") paths.push(parentPath(paths.at(-1)!));
  return paths;
}

/** What a setWatches does with a one-shot watch: it reports a missed change at once, or sets the watch. */
export interface CatchUp {
  readonly reports: Known;
  /** The changes that it can report. */
  readonly types: readonly KindOfChange[];
  readonly acl: KnownAcl | undefined;
}

/** See `DataTree.setWatches`. Without a tree, every outcome is possible. */
export function catchUp(
  { manager, path, awaitsCreation }: RequestedWatch,
  call: ZnodeCall,
  tree?: KnownTree,
): CatchUp {
  const node = path === configPath ? undefined : tree?.find(path);
  const { exists, acl } = node ?? {};
  if (awaitsCreation === true) return { reports: exists, types: ["created"], acl };
  if (exists === false) return { reports: true, types: ["deleted"], acl };
  const changedAt = manager === "data" ? node?.mzxid : node?.pzxid;
  const earliest = changedAt ?? (manager === "data" ? node?.mzxidMin : node?.pzxidMin) ?? -Infinity;
  const isNewer = earliest > (call.request["relativeZxid"] as Zxid);
  const hasChanged = isNewer || changedAt !== undefined ? isNewer : undefined;
  if (exists === true) return { reports: hasChanged, types: [manager], acl };
  return {
    reports: hasChanged || undefined,
    types: hasChanged === false ? ["deleted"] : [manager, "deleted"],
    acl,
  };
}

/** A closeSession does not say which znodes it has deleted, but the events with its zxid do. */
function deletionsByCloses(events: readonly WatchCall[], gaps: Gaps): Iterable<DatedChange> {
  const deletions = new Map<string, DatedChange>();
  for (const { type, path, zxid, index } of events)
    if (type === "NodeDeleted" && gaps.around(zxid)?.session !== undefined)
      deletions.set(`${zxid} ${path}`, { type: "deleted", path, zxid, shownAt: index });
  return deletions.values();
}

/** What the scan has found out about the znodes that watches cover. */
export class WatchedChanges {
  /** For each one-shot watch of each setWatches that the scan has met. */
  readonly catchUps: Map<ZnodeCall, readonly CatchUp[]> = new Map();
  readonly #paths = new Set<string>();
  /** By the path of a recursive watch: the paths at and below it. */
  readonly #subtrees = new Map<string, string[]>();
  readonly #byPath = new Map<string, ZnodeChange[]>();
  /** The cached lists of `within` and `certainAfter`: by path, and then by the types of their changes. */
  readonly #selections = new Map<string, Map<unknown, readonly ZnodeChange[]>>();
  readonly #subtreeSelections = new Map<string, Map<unknown, readonly ZnodeChange[]>>();

  constructor({ watching, watches }: ZookeeperHistory) {
    for (const { path } of watches) this.#paths.add(path);
    for (const { path, mode } of watching.flatMap(watchesOf)) {
      this.#paths.add(path);
      if (mode === "recursive") this.#subtrees.set(path, []);
    }
  }

  readonly isWatched = (path: string): boolean =>
    this.#paths.has(path) ||
    (this.#subtrees.size > 0 && pathsUpwards(path).some((each) => this.#subtrees.has(each)));

  readonly onSetWatches = (call: ZnodeCall, tree: KnownTree): void => {
    const oneShots = watchesOf(call).filter(({ mode }) => mode === "one-shot");
    this.catchUps.set(
      call,
      oneShots.map((watch) => catchUp(watch, call, tree)),
    );
  };

  /** Call it once, after the scan. */
  collect(tree: KnownTree, { datedChanges, gaps }: Timeline, events: readonly WatchCall[]): void {
    for (const path of this.#paths) tree.find(path);
    for (const { path, changes } of tree.watched()) {
      this.#byPath.set(path, changes!);
      for (const root of pathsUpwards(path)) this.#subtrees.get(root)?.push(path);
    }
    const unknown = { times: Infinity, acl: undefined, shownAt: undefined, after: -1, upTo: Infinity };
    this.#byPath.set(configPath, [{ ...unknown, type: "data", path: configPath, status: "possible" }]);

    const addShown = (type: KindOfChange, path: string, zxid: Zxid, shownAt: number): void => {
      const range = { after: zxid - 1, upTo: zxid };
      if (this.#byPath.has(path) && this.within(type, path, range).next().value?.status === "possible")
        this.#byPath.get(path)!.push({
          type,
          path,
          status: "shown",
          times: 0,
          shownAt,
          after: zxid - 1,
          upTo: zxid,
          acl: undefined,
        });
    };
    const dated = [...datedChanges.values()].flatMap((changes) => [...changes.values()]);
    for (const { type, path, zxid, shownAt } of [...dated, ...deletionsByCloses(events, gaps)]) {
      addShown(type, path, zxid, shownAt);
      if (type === "created" || type === "deleted") addShown("children", parentPath(path), zxid, shownAt);
    }
  }

  /** The made and the possible changes that overlap a range, in order. */
  *within(
    type: KindOfChange,
    path: string,
    range: Pick<ZnodeChange, "after" | "upTo">,
  ): Generator<ZnodeChange, undefined> {
    const changes = this.#select(path, false, type, (each) => each.type === type && each.status !== "shown");
    let at = searchIndex(changes, ({ upTo }) => upTo > range.after);
    for (; at < changes.length && changes[at]!.after < range.upTo; at++) yield changes[at]!;
  }

  /** The changes after a zxid that have surely happened, and that such a watch reports. In order. */
  *certainAfter(watch: RequestedWatch, zxid: Zxid): Generator<ZnodeChange, undefined> {
    const types = typesReportedBy(watch);
    const isWanted = ({ type, status }: ZnodeChange): boolean =>
      status !== "possible" && types.includes(type);
    const changes = this.#select(watch.path, watch.mode === "recursive", types, isWanted);
    for (let at = searchIndex(changes, ({ upTo }) => upTo > zxid); at < changes.length; at++)
      if (changes[at]!.after >= zxid) yield changes[at]!;
  }

  #select(
    root: string,
    isRecursive: boolean,
    types: unknown,
    isWanted: (change: ZnodeChange) => boolean,
  ): readonly ZnodeChange[] {
    const ofPath = (isRecursive ? this.#subtreeSelections : this.#selections).getOrInsertComputed(
      root,
      () => new Map(),
    );
    return ofPath.getOrInsertComputed(types, () => {
      const changesOf = (path: string): ZnodeChange[] => this.#byPath.get(path)?.filter(isWanted) ?? [];
      const changes = isRecursive ? this.#subtrees.get(root)!.flatMap(changesOf) : changesOf(root);
      return changes.sort((a, b) => a.upTo - b.upTo || b.after - a.after);
    });
  }
}
