import type { Acl, WatchEvent, WatchEventType, WatcherKind } from "./operations.ts";
import { parentPath } from "./paths.ts";
import { latestFeatures, type ServerFeatures } from "./server-version.ts";

export type WatchMode = "standard" | "persistent" | "recursive";

/** Which watches `has` and `remove` mean: those of one mode, or all. */
type ModeFilter = WatchMode | "any";

/** The watches that each kind of checkWatches and removeWatches means (DataTree.removeWatch). */
export const watchesOfKind: {
  readonly [kind in WatcherKind]: {
    readonly managers: readonly ("data" | "children")[];
    readonly mode: ModeFilter;
  };
} = {
  children: { managers: ["children"], mode: "standard" },
  data: { managers: ["data"], mode: "standard" },
  any: { managers: ["children", "data"], mode: "any" },
  persistent: { managers: ["children", "data"], mode: "persistent" },
  "persistent-recursive": { managers: ["data"], mode: "recursive" },
};

/** The watches that one watcher has on one path. */
type Modes = Readonly<Record<WatchMode, boolean>>;

const noModes: Modes = { standard: false, persistent: false, recursive: false };

/** Nearly all watchers have a single mode on a path, so they share these records. */
const onlyMode: Readonly<Record<WatchMode, Modes>> = {
  standard: { ...noModes, standard: true },
  persistent: { ...noModes, persistent: true },
  recursive: { ...noModes, recursive: true },
};

function withMode(modes: Modes, mode: WatchMode): Modes {
  if (modes[mode]) return modes;
  return modes === noModes ? onlyMode[mode] : { ...modes, [mode]: true };
}

function withoutMode(modes: Modes, mode: WatchMode): Modes {
  return modes === onlyMode[mode] ? noModes : { ...modes, [mode]: false };
}

function hasAnyMode({ standard, persistent, recursive }: Modes): boolean {
  return standard || persistent || recursive;
}

/** Takes an event; `acl` is the triggering node's (undefined if no ACL filters the event). */
export type Deliver<Watcher> = (watcher: Watcher, event: WatchEvent, acl: readonly Acl[] | undefined) => void;

/**
 * Who watches which path: ZooKeeper's WatchManager, of which a server has two, for data and for children.
 *
 * A watcher is a connection, and loses its watches when it closes. A one-shot watch is removed when it fires.
 * Watchers of one path are notified in the order in which they registered (ZooKeeper: in no particular
 * order).
 *
 * A standard watch fires once. A persistent one stays, and a recursive one also covers all descendants.
 * Suppose a watcher sets a persistent watch on /a, and then a standard one. With `watchModesCoexist` (since
 * 3.9), it has both. On an older server the second replaces the first, so it has only that.
 */
export class WatchManager<Watcher> {
  /** For each path, its watchers with their modes. A watcher without a mode has no entry. */
  readonly #watchersByPath = new Map<string, Map<Watcher, Modes>>();
  readonly #pathsByWatcher = new Map<Watcher, Set<string>>();
  readonly #deliver: Deliver<Watcher>;
  readonly #features: ServerFeatures;
  /** While this is 0, an event need not look at the ancestors of its path. */
  #recursiveCount = 0;

  constructor(deliver: Deliver<Watcher>, features: ServerFeatures = latestFeatures) {
    this.#deliver = deliver;
    this.#features = features;
  }

  get size(): number {
    let size = 0;
    for (const watchers of this.#watchersByPath.values()) size += watchers.size;
    return size;
  }

  add(path: string, watcher: Watcher, mode: WatchMode = "standard"): void {
    if (!this.#watchersByPath.has(path)) this.#watchersByPath.set(path, new Map());
    if (!this.#pathsByWatcher.has(watcher)) this.#pathsByWatcher.set(watcher, new Set());
    this.#pathsByWatcher.get(watcher)!.add(path);

    const keptModes = this.#features.watchModesCoexist ? this.#modesOf(path, watcher) : noModes;
    this.#setModes(path, watcher, withMode(keptModes, mode));
  }

  /** True if the watcher has such a watch on the path. */
  has(path: string, watcher: Watcher, mode: ModeFilter): boolean {
    const modes = this.#modesOf(path, watcher);
    return this.#selectsOneMode(mode) ? modes[mode] : hasAnyMode(modes);
  }

  /** Removes such watches of the watcher from the path. Returns false if there was none. */
  remove(path: string, watcher: Watcher, mode: ModeFilter): boolean {
    if (!this.has(path, watcher, mode)) return false;
    const keptModes = this.#selectsOneMode(mode) ? withoutMode(this.#modesOf(path, watcher), mode) : noModes;
    this.#setModes(path, watcher, keptModes);
    return true;
  }

  /** Removes all watches of a connection that has closed. */
  removeWatcher(watcher: Watcher): void {
    // `#setModes` removes the current path from this set, which is safe during a loop over a Set.
    for (const path of this.#pathsByWatcher.get(watcher) ?? []) this.#setModes(path, watcher, noModes);
    this.#pathsByWatcher.delete(watcher);
  }

  /**
   * Notifies the watchers of the path and the recursive watchers above it, except those in `suppress`.
   * Returns all matching watchers, notified or suppressed, or undefined if there are none.
   */
  trigger(
    { type, path, zxid }: WatchEvent,
    acl: readonly Acl[],
    suppress?: ReadonlySet<Watcher>,
  ): ReadonlySet<Watcher> | undefined {
    const concerned =
      this.#recursiveCount === 0 ? this.#fireAtPath(path, type) : this.#fireWithAncestors(path, type);
    if (concerned === undefined || concerned.size === 0) return undefined;

    const event: WatchEvent = { type, path, zxid: this.#features.eventZxids ? zxid : -1 };
    for (const watcher of concerned) {
      if (suppress?.has(watcher) !== true) this.#deliver(watcher, event, acl);
    }
    return concerned;
  }

  /** Returns the watchers of the path itself, and removes their one-shot watches. */
  #fireAtPath(path: string, type: WatchEventType): Set<Watcher> | undefined {
    const watchers = this.#watchersByPath.get(path);
    if (watchers === undefined) return undefined;

    const concerned = new Set<Watcher>();
    for (const [watcher, modes] of watchers) {
      // This applies only where modes replace each other, so the watcher has no other mode that could fire.
      if (modes.recursive && this.#hidesFromRecursive(type)) continue;
      concerned.add(watcher);
      if (modes.standard) this.#setModes(path, watcher, withoutMode(modes, "standard"));
    }
    return concerned;
  }

  /**
   * A recursive watch never reports NodeChildrenChanged. Older servers register it among the child watches,
   * and so must filter that event out. Newer ones do not register it there.
   */
  #hidesFromRecursive(type: WatchEventType): boolean {
    return type === "NodeChildrenChanged" && !this.#features.watchModesCoexist;
  }

  /** Like `#fireAtPath`, and adds the recursive watchers of the path's ancestors. */
  #fireWithAncestors(path: string, type: WatchEventType): Set<Watcher> {
    const concerned = this.#fireAtPath(path, type) ?? new Set<Watcher>();
    if (this.#hidesFromRecursive(type)) return concerned;

    let ancestor = path;
    while (ancestor !== "/" && ancestor !== "") {
      ancestor = parentPath(ancestor);
      for (const [watcher, modes] of this.#watchersByPath.get(ancestor) ?? []) {
        if (modes.recursive) concerned.add(watcher);
      }
    }
    return concerned;
  }

  /** A server whose modes replace each other ignores the filter: it treats every filter as "any". */
  #selectsOneMode(mode: ModeFilter): mode is WatchMode {
    return mode !== "any" && this.#features.watchModesCoexist;
  }

  #modesOf(path: string, watcher: Watcher): Modes {
    return this.#watchersByPath.get(path)?.get(watcher) ?? noModes;
  }

  /** Replaces a watcher's modes on a watched path, and removes the entries that become empty. */
  #setModes(path: string, watcher: Watcher, modes: Modes): void {
    // The entry exists: `add` has just created it, and the other callers have found a watch on the path.
    const watchers = this.#watchersByPath.get(path)!;
    if (watchers.get(watcher)?.recursive === true) this.#recursiveCount--;
    if (modes.recursive) this.#recursiveCount++;

    if (hasAnyMode(modes)) {
      watchers.set(watcher, modes);
      return;
    }
    watchers.delete(watcher);
    if (watchers.size === 0) this.#watchersByPath.delete(path);
    this.#pathsByWatcher.get(watcher)?.delete(path);
  }
}
