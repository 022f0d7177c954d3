import type { Zxid } from "../../zxid.ts";
import type { Acl, WatchEvent, WatchEventType } from "./operations.ts";
import { latestFeatures, type ServerFeatures } from "./server-version.ts";

/** Bit flags. Newer servers let a watcher have several modes on one path. Older ones keep the last. */
export const watchMode = { standard: 1, persistent: 2, recursive: 4 } as const;
export type WatchMode = (typeof watchMode)[keyof typeof watchMode];
const allModes = watchMode.standard | watchMode.persistent | watchMode.recursive;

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
  /** For each path, its watchers with the flags of their modes. A watcher without a mode has no entry. */
  readonly #modes = new Map<string, Map<Watcher, number>>();
  /** The reverse index of `#modes`. */
  readonly #paths = new Map<Watcher, Set<string>>();
  readonly #features: ServerFeatures;
  /** While this is 0, an event need not look at the ancestors of its path. */
  #recursiveCount = 0;

  constructor(features: ServerFeatures = latestFeatures) {
    this.#features = features;
  }

  get size(): number {
    let size = 0;
    for (const watchers of this.#modes.values()) size += watchers.size;
    return size;
  }

  add(path: string, watcher: Watcher, mode: WatchMode = watchMode.standard): void {
    let watchers = this.#modes.get(path);
    if (watchers === undefined) this.#modes.set(path, (watchers = new Map()));
    const oldModes = watchers.get(watcher) ?? 0;
    const newModes = this.#features.watchModesCoexist ? oldModes | mode : mode;
    watchers.set(watcher, newModes);
    this.#countRecursive(oldModes, newModes);
    let paths = this.#paths.get(watcher);
    if (paths === undefined) this.#paths.set(watcher, (paths = new Set()));
    paths.add(path);
  }

  /** Looks for any mode if `mode` is absent or the server's modes replace each other. */
  has(path: string, watcher: Watcher, mode?: WatchMode): boolean {
    const modes = this.#modes.get(path)?.get(watcher) ?? 0;
    return (modes & this.#selectedModes(mode)) !== 0;
  }

  #selectedModes(mode: WatchMode | undefined): number {
    return mode !== undefined && this.#features.watchModesCoexist ? mode : allModes;
  }

  /** True if the watcher has a persistent watch on the path that is not recursive. */
  isPersistent(path: string, watcher: Watcher): boolean {
    return ((this.#modes.get(path)?.get(watcher) ?? 0) & watchMode.persistent) !== 0;
  }

  /**
   * Removes all modes if `mode` is absent or the server's modes replace each other. False if there was no
   * watch.
   */
  remove(path: string, watcher: Watcher, mode?: WatchMode): boolean {
    const watchers = this.#modes.get(path);
    const oldModes = watchers?.get(watcher);
    if (watchers === undefined || oldModes === undefined) return false;
    const newModes = oldModes & ~this.#selectedModes(mode);
    this.#setModes(path, watchers, watcher, oldModes, newModes);
    return newModes !== oldModes;
  }

  /** The connection is gone, and its watches with it. */
  removeWatcher(watcher: Watcher): void {
    for (const path of this.#paths.get(watcher) ?? []) {
      const watchers = this.#modes.get(path);
      if (watchers !== undefined) this.#setModes(path, watchers, watcher, watchers.get(watcher) ?? 0, 0);
    }
    this.#paths.delete(watcher);
  }

  /**
   * Notifies the watchers of the path and the recursive watchers above it, except those in `suppress`.
   * Returns all matching watchers, notified or suppressed.
   */
  trigger(
    path: string,
    type: WatchEventType,
    zxid: Zxid,
    acl: readonly Acl[],
    deliver: Deliver<Watcher>,
    suppress?: ReadonlySet<Watcher>,
  ): ReadonlySet<Watcher> | undefined {
    const concerned =
      this.#recursiveCount === 0 ? this.#fireAtPath(path, type) : this.#fireWithAncestors(path, type);
    if (concerned === undefined || concerned.size === 0) return undefined;
    const event: WatchEvent = { type, path, zxid: this.#features.eventZxids ? zxid : -1 };
    for (const watcher of concerned) {
      if (suppress?.has(watcher) !== true) deliver(watcher, event, acl);
    }
    return concerned;
  }

  /** The watchers of the path itself. Removes their one-shot watches. */
  #fireAtPath(path: string, type: WatchEventType): Set<Watcher> | undefined {
    const watchers = this.#modes.get(path);
    if (watchers === undefined) return undefined;
    const concerned = new Set<Watcher>();
    for (const [watcher, mode] of watchers) {
      if (mode === watchMode.recursive && this.#hidesFromRecursive(type)) continue;
      concerned.add(watcher);
      if ((mode & watchMode.standard) !== 0) {
        this.#setModes(path, watchers, watcher, mode, mode & ~watchMode.standard);
      }
    }
    return concerned;
  }

  /** A recursive watch never reports NodeChildrenChanged. Older servers filter it out in this class. */
  #hidesFromRecursive(type: WatchEventType): boolean {
    return type === "NodeChildrenChanged" && !this.#features.watchModesCoexist;
  }

  /** Like `#fireAtPath`, and adds the recursive watchers of the path's ancestors. */
  #fireWithAncestors(path: string, type: WatchEventType): Set<Watcher> {
    const concerned = this.#fireAtPath(path, type) ?? new Set<Watcher>();
    if (this.#hidesFromRecursive(type)) return concerned;
    let ancestor = path;
    while (ancestor !== "/" && ancestor !== "") {
      ancestor = ancestor.slice(0, ancestor.lastIndexOf("/")) || "/";
      for (const [watcher, mode] of this.#modes.get(ancestor) ?? []) {
        if ((mode & watchMode.recursive) !== 0) concerned.add(watcher);
      }
    }
    return concerned;
  }

  #setModes(
    path: string,
    watchers: Map<Watcher, number>,
    watcher: Watcher,
    oldModes: number,
    newModes: number,
  ): void {
    this.#countRecursive(oldModes, newModes);
    if (newModes !== 0) {
      watchers.set(watcher, newModes);
      return;
    }
    watchers.delete(watcher);
    if (watchers.size === 0) this.#modes.delete(path);
    this.#paths.get(watcher)?.delete(path);
  }

  #countRecursive(oldModes: number, newModes: number): void {
    if ((oldModes & watchMode.recursive) !== 0) this.#recursiveCount--;
    if ((newModes & watchMode.recursive) !== 0) this.#recursiveCount++;
  }
}
