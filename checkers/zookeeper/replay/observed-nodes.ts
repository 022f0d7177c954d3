import type { Stat } from "../../../model/history/index.ts";
import {
  childPath,
  noOwner,
  parentPath,
  statOf,
  type ZnodeTree,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { isInSystemTree } from "../history/server-managed.ts";
import { isUnknownSession, unknownOwner } from "../history/steps.ts";
import { unknownData, unknownStat } from "./differences.ts";
import type { UndoLog } from "./undo-log.ts";

/** The replay. It replaces its tree whenever it returns to a checkpoint. */
interface TreeOwner {
  readonly tree: ZnodeTree;
  readonly undoLog: UndoLog;
}

/**
 * Changes the replayed tree to what responses show, without a transaction. The replay needs that for nodes
 * that are older than the history, and to continue after a contradiction.
 *
 * A node is *partial* if it may have children that the tree lacks. For example, a history begins with a read
 * of /a/b. `observe` adds that node, and assumes that /a is older than the history. Both are partial until
 * `markComplete` says that all their children are known.
 */
export class ObservedNodes {
  /**
   * True once a node is taken from a response. Then the history does not begin with the ensemble. Unlike the
   * collections below, this flag stays when the replay returns to a checkpoint.
   */
  isExcerpt = false;
  readonly #replay: TreeOwner;
  readonly #floor: Zxid;
  /** The paths that a replayed transaction has changed. */
  readonly #touchedPaths = new Set<string>();
  readonly #isPartialByPath = new Map<string, boolean>([
    ["/", true],
    ["/zookeeper", true],
  ]);
  readonly #parentsOfOlder = new Set<string>();

  /** Nodes that were created before the zxid `floor` are older than the history. */
  constructor(replay: TreeOwner, floor: Zxid) {
    this.#replay = replay;
    this.#floor = floor;
  }

  /** Notes that a replayed transaction has changed the node or its children. */
  noteTouched(path: string): void {
    this.#replay.undoLog.add(this.#touchedPaths, path);
  }

  /** True if nothing in the history has touched the node, so that it may be older. */
  mayPreexist(path: string): boolean {
    return !this.#touchedPaths.has(path);
  }

  isPartial(path: string): boolean {
    return this.#isPartialByPath.get(path) === true;
  }

  /**
   * True if a child is older than the history. That child may be a container or a TTL node, or belong to a
   * session that the history does not have. So it can disappear without a request.
   */
  hasOlderChild(path: string): boolean {
    return this.#parentsOfOlder.has(path);
  }

  /** Takes a node from a response that shows it. Some of its children may be unknown. */
  observe(path: string, stat: Stat, data?: string | null): void {
    const { tree, undoLog } = this.#replay;
    const isNew = tree.node(path) === undefined;
    // `assumePreexisting` calls `observe` in turn. The recursion ends at the nearest ancestor in the tree.
    if (isNew) this.assumePreexisting(parentPath(path));
    tree.observe(path, stat, isNew && data === undefined ? unknownData : data);
    undoLog.set(this.#isPartialByPath, path, true);

    if (stat.czxid < this.#floor && !isInSystemTree(path))
      undoLog.add(this.#parentsOfOlder, parentPath(path));
    // Even a new ensemble has nodes below /zookeeper, so only other nodes show an earlier history.
    this.isExcerpt ||= !path.startsWith("/zookeeper/");
  }

  /** Changes some fields of a node's Stat. */
  amendStat(path: string, fields: Partial<Stat>): void {
    const { tree } = this.#replay;
    const node = tree.node(path);
    if (node !== undefined) tree.observe(path, { ...statOf(node), ...fields }, node.data);
  }

  removeNode(path: string): void {
    this.#replay.tree.observe(path, undefined, undefined);
  }

  /**
   * Takes a complete list of children of a node that is older than the history. Children that nobody has
   * touched are as old, and may disappear with unknown sessions.
   */
  learnChildren(path: string, names: readonly string[]): void {
    const known = this.#replay.tree.node(path)?.children;
    for (const name of names) {
      const child = childPath(path, name);
      if (known?.has(name) === true || !this.mayPreexist(child)) continue;
      this.#observeOlder(child);
    }
  }

  /** From now on, all children of the node are known, and so is the number of creates below it. */
  markComplete(path: string, { pzxid, cversion, numChildren }: Stat): void {
    if (!this.#exists(path)) return;
    this.amendStat(path, { pzxid, cversion, numChildren });
    this.#replay.undoLog.set(this.#isPartialByPath, path, false);
  }

  /**
   * Assumes that a node is older than the history. Returns false if the history contains its creation or
   * deletion.
   */
  assumePreexisting(path: string): boolean {
    if (this.#exists(path) || !this.mayPreexist(path)) return false;
    const parent = parentPath(path);
    const lacksParent = parent !== path && !this.#exists(parent);
    if (lacksParent && !this.assumePreexisting(parent)) return false;
    this.#observeOlder(path);
    return true;
  }

  /** Like `assumePreexisting`, but only if the nearest ancestor in the tree is partial. */
  assumeUnseenChild(path: string): boolean {
    return this.#isBelowPartial(path) && this.assumePreexisting(path);
  }

  /** For a node that gets a child. Returns false if the tree lacks the node, or already knows its owner. */
  assumeNotEphemeral(path: string): boolean {
    const node = this.#replay.tree.node(path);
    if (node === undefined || !isUnknownSession(node.ephemeralOwner)) return false;
    this.amendStat(path, { ephemeralOwner: noOwner });
    return true;
  }

  #isBelowPartial(path: string): boolean {
    const parent = parentPath(path);
    return this.#exists(parent) ? this.isPartial(parent) : this.#isBelowPartial(parent);
  }

  /** Adds a node that is older than the history. It may be an ephemeral node of an unknown session. */
  #observeOlder(path: string): void {
    this.observe(path, { ...unknownStat, ephemeralOwner: unknownOwner(path) });
  }

  #exists(path: string): boolean {
    return this.#replay.tree.node(path) !== undefined;
  }
}
