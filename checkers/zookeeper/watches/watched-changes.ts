import { parentPath, type WatchEventType } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { searchIndex } from "../../ascending.ts";
import { appendTo, getOrCreate } from "../../collections.ts";
import { isInSystemTree } from "../history/server-managed.ts";
import type { Step } from "../history/steps.ts";
import { UnreadablePaths } from "../history/unreadable-paths.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { Contradiction } from "../replay/step-replayer.ts";
import type { ChangeType } from "../replay/implied-transactions.ts";
import type { InferredExpiry } from "../replay/inserted-transactions.ts";
import type { ZnodeChange, ChangeFilter } from "../replay/state.ts";
import type { WritesByZxid } from "../replay/writes-by-zxid.ts";
import type { MissedChange } from "./changes-while-disconnected.ts";
import { UnansweredChanges } from "./unanswered-changes.ts";
import { ByKind, changeByEvent, kinds, pathsUpwards, type WatchKind, watchesOf } from "./watch-kinds.ts";

/** What the check of watches needs from a replay. */
export interface WatchedReplay {
  /** The changes of each watched path (`watchedChanges`), in order. */
  readonly changes: ReadonlyMap<string, readonly ZnodeChange[]>;
  readonly acknowledged: WritesByZxid;
  readonly contradictions: readonly Contradiction[];
  /** True if the ensemble existed before the history began. */
  readonly isExcerpt: boolean;
  /** Sessions that ended by themselves, according to the replay. */
  readonly inferredExpiries: readonly InferredExpiry[];
  /** By setWatches. */
  readonly missed: ReadonlyMap<Step, readonly MissedChange[]>;
}

/**
 * All changes of the tree that watches can report. They come from the *replay*, which applies the history's
 * writes in the order of their zxids, and infers unanswered ones from their effects. It can miss a change, or
 * know only its order. So `reportable` and `visible` list only certain changes, for which an event can be
 * demanded, and `isUncertain` says where there may have been more.
 */
export class WatchedChanges {
  readonly #changes: ReadonlyMap<string, readonly ZnodeChange[]>;
  readonly #acknowledged: WritesByZxid;
  /** The cached results of the methods with these names. */
  readonly #reportable = new ByKind<readonly ZnodeChange[]>();
  readonly #visible = new ByKind<readonly ZnodeChange[]>();
  readonly #unreadable: UnreadablePaths;
  /** The cached results of `#changesByZxid`. */
  readonly #sorted = new Map<string, readonly ZnodeChange[]>();
  /** The cached results of `isUncertain`. */
  readonly #uncertain = new Map<string, boolean>();
  /** For each path, the changed paths below it. Filled if there are recursive watches. */
  readonly #byAncestor = new Map<string, string[]>();
  readonly unanswered: UnansweredChanges;
  /** The zxids at which sessions ended by themselves, according to the replay. */
  readonly #expiryZxids: ReadonlySet<Zxid>;

  /**
   * `changes` contains the changes of each watched path (`watchedChanges`), as the replay made them, in
   * order.
   */
  constructor(
    {
      changes,
      acknowledged,
      inferredExpiries,
    }: Pick<WatchedReplay, "changes" | "acknowledged" | "inferredExpiries">,
    history: Pick<ZookeeperHistory, "open" | "unreadable">,
  ) {
    this.#changes = changes;
    this.#unreadable = history.unreadable;
    this.#acknowledged = acknowledged;
    this.#expiryZxids = new Set(inferredExpiries.map(({ position }) => position.zxid));
    this.unanswered = new UnansweredChanges(history.open);
  }

  /**
   * Every change with a known zxid that such a watch reports, in order.
   *
   * Changes with an unknown zxid are left out. That is safe: such a change can only fire a watch sooner, and
   * a watch that is still there must report the next known change. Deletions at the end of a session are also
   * left out if unanswered writes may have deleted the nodes before.
   */
  reportable(kind: WatchKind, path: string): readonly ZnodeChange[] {
    const cached = this.#reportable.get(kind, path);
    if (cached !== undefined) return cached;
    const { reports, isRecursive } = kinds[kind];
    const allChanges = isRecursive ? this.#subtreeChanges(path) : (this.#changes.get(path) ?? []);
    const certainChanges = allChanges.filter(
      (change) => change.isZxidExact && !this.#mayBeGoneBefore(change),
    );
    const list = certainChanges.filter(({ type }) => reports.has(type));
    this.#reportable.set(kind, path, list);
    return list;
  }

  /** Like `reportable`, without the changes that an ACL may hide. */
  visible(kind: WatchKind, path: string): readonly ZnodeChange[] {
    const list =
      this.#visible.get(kind, path) ??
      this.reportable(kind, path).filter((change) => !this.#unreadable.has(change.path));
    this.#visible.set(kind, path, list);
    return list;
  }

  /** True for a change at the end of a session, if an unanswered write may have made it earlier. */
  #mayBeGoneBefore({ path, zxid }: ZnodeChange): boolean {
    if (!this.unanswered.mayChange(path)) return false;
    return this.#expiryZxids.has(zxid) || this.#acknowledged.at(zxid)?.op === "closeSession";
  }

  /** The number of changes of the path itself after one zxid, up to another. */
  countBetween(path: string, after: Zxid, upTo: Zxid): number {
    const changes = this.#changesByZxid(path);
    return firstAfter(changes, upTo) - firstAfter(changes, after);
  }

  /**
   * For binary searches. The replay's own order will not do: if a read at zxid 8 shows an unanswered write,
   * the replay makes that change at 7.5, but after those of transaction 8.
   */
  #changesByZxid(path: string): readonly ZnodeChange[] {
    return getOrCreate(this.#sorted, path, () =>
      (this.#changes.get(path) ?? []).toSorted((a, b) => a.zxid - b.zxid),
    );
  }

  /**
   * True if the path may have changed without the replay knowing it, or knowing the zxid. An unanswered
   * write, the end of a session or of a node's time may have changed it, or the path or a child may be older
   * than the history.
   */
  isUncertain(path: string): boolean {
    return getOrCreate(this.#uncertain, path, () => {
      if (this.#mayBeOlder(path) || this.unanswered.mayChange(path)) return true;
      const changes = this.#changes.get(path) ?? [];
      return changes.some(({ isZxidExact, canExpire }) => !isZxidExact || canExpire);
    });
  }

  /**
   * How often a transaction made the change. A multi may do so more than once. It is "unknown" if the
   * transaction or its changes are not certain.
   */
  timesMade(type: WatchEventType, path: string, zxid: Zxid): number | "unknown" {
    const step = this.#acknowledged.at(zxid);
    const change = changeByEvent[type];
    if (change === undefined) return "unknown";

    // Without a request that lists the changes, as at the end of a session, only the replay can count them.
    if (step === undefined || step.op === "closeSession" || step.op === "reconfig")
      return this.isUncertain(path) ? "unknown" : this.#timesReplayed(change, path, zxid);
    if (step.outcome !== "ok") return 0;

    let times = 0;
    forEachChange(step, (changedPath, changeType) => {
      if (changedPath === path && changeType === change) times++;
    });
    // After a contradiction, the replay may lack an acknowledged change. No watch then expects its event, so
    // the count is given as unknown.
    return times > 0 && this.#timesReplayed(change, path, zxid) === 0 ? "unknown" : times;
  }

  #timesReplayed(type: ChangeType, path: string, zxid: Zxid): number {
    const changes = this.#changesByZxid(path);
    const start = searchIndex(changes, (change) => change.zxid >= zxid);
    const ofTransaction = changes.slice(start, firstAfter(changes, zxid));
    return ofTransaction.filter((change) => change.type === type).length;
  }

  /**
   * True if the znode may be older than the history. It is not if its first change is its creation. A znode
   * without changes is not if the history has created one of its ancestors.
   */
  #mayBeOlder(path: string): boolean {
    if (isInSystemTree(path)) return true;
    const firstChange = (znode: string): ChangeType | undefined => this.#changes.get(znode)?.[0]?.type;
    if (firstChange(path) !== undefined) return firstChange(path) !== "created";
    return !pathsUpwards(path).some((ancestor) => firstChange(ancestor) === "created");
  }

  /** The changes of the path and of all nodes below it. */
  #subtreeChanges(path: string): readonly ZnodeChange[] {
    if (this.#byAncestor.size === 0) this.#indexByAncestor();
    const znodes = this.#byAncestor.get(path) ?? [];
    return znodes.flatMap((znode) => this.#changes.get(znode) ?? []).sort((a, b) => a.order - b.order);
  }

  #indexByAncestor(): void {
    for (const znode of this.#changes.keys()) {
      for (const ancestor of pathsUpwards(znode)) appendTo(this.#byAncestor, ancestor, znode);
    }
  }
}

/** The index of the first change after `zxid`. */
export function firstAfter(changes: readonly ZnodeChange[], zxid: Zxid): number {
  return searchIndex(changes, (change) => change.zxid > zxid);
}

/**
 * Selects the changes that the check of watches needs: those of every watched path, and of all nodes below a
 * recursive watch. It also needs the creations of their ancestors, because the nodes below them cannot be
 * older than the history.
 */
export function watchedChanges(history: Pick<ZookeeperHistory, "watching">): ChangeFilter {
  const paths = new Set<string>();
  const recursiveRoots = new Set<string>();
  for (const step of history.watching)
    for (const watch of watchesOf(step)) {
      if (watch.kinds.includes("recursive")) recursiveRoots.add(watch.path);
      else paths.add(watch.path);
    }

  const ancestors = new Set([...paths, ...recursiveRoots].flatMap(pathsUpwards));
  const isWanted: ChangeFilter = (path, type) =>
    paths.has(path) || (type === "created" && ancestors.has(path));
  if (recursiveRoots.size === 0) return isWanted;
  return (path, type) =>
    isWanted(path, type) || pathsUpwards(path).some((znode) => recursiveRoots.has(znode));
}

/** Calls `visit` for each change of an acknowledged write, in order. */
function forEachChange(step: Step, visit: (path: string, type: ChangeType) => void): void {
  const change = (op: string, path: string): void => {
    if (op === "create") visit(path, "created");
    else if (op === "delete") visit(path, "deleted");
    else if (op === "setData") visit(path, "data");
    if (op === "create" || op === "delete") visit(parentPath(path), "children");
  };
  if (step.op !== "multi") return change(step.op, step.resultPath);
  const results = step.results ?? [];
  step.operations.forEach((operation, i) => {
    const result = results[i];
    change(operation.op, result?.op === "create" ? result.path : operation.path);
  });
}
