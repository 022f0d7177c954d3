import { parentPath } from "../../sequential/index.ts";
import { FiniteSet } from "../../specification/index.ts";
import type { ReadRequest, RecipeWatchEvent } from "./requests.ts";
import { find, type TreeChange, type TreeChanges, type Tree } from "./tree.ts";

/**
 * A one-shot watch. `data` watches (by exists and getData on a znode) see its data and its deletion, `exists`
 * watches (by exists where there is none) its creation, `children` watches the list of its children and its
 * deletion.
 */
export type Watch = {
  readonly kind: "data" | "exists" | "children";
  readonly path: string;
  /** Its znode changed while the client was disconnected. */
  readonly missed: boolean;
};

/** The watch that a read leaves; getData and getChildren leave none on a znode that is not there. */
export function watchOf({ op, path, watch }: ReadRequest, tree: Tree): Watch | undefined {
  if (!watch) return undefined;
  const isThere = find(tree, path) !== undefined;
  if (op !== "exists" && !isThere) return undefined;
  if (op === "getChildren") return { kind: "children", path, missed: false };
  return { kind: isThere ? "data" : "exists", path, missed: false };
}

/** The events that a transaction raises for one connected client's watches, and the watches that are left. */
export function trigger(
  watches: FiniteSet<Watch>,
  transaction: TreeChanges,
): { readonly events: readonly RecipeWatchEvent[]; readonly left: FiniteSet<Watch> } {
  const events: RecipeWatchEvent[] = [];
  let left = watches;
  for (const change of transaction) {
    for (const { watch, event } of watchesFiredBy(change)) {
      // A FiniteSet compares by value. A watch fires once, so later changes no longer find it in `left`.
      if (!left.has(watch)) continue;
      left = left.without(watch);
      // A deletion fires both kinds of watch on the znode, and its client hears of it once.
      if (!events.some((other) => other.type === event.type && other.path === event.path)) events.push(event);
    }
  }
  return { events, left };
}

/**
 * Like `trigger`, for a disconnected client. The watches that the transaction would fire are only marked as
 * missed. `setWatches` raises their events when the client reconnects.
 */
export function markMissed(watches: FiniteSet<Watch>, transaction: TreeChanges): FiniteSet<Watch> {
  let after = watches;
  for (const change of transaction) {
    for (const { watch } of watchesFiredBy(change)) {
      if (after.has(watch)) after = after.without(watch).with({ ...watch, missed: true });
    }
  }
  return after;
}

/**
 * A client's watches after it has lost its connection. Each event that was in flight becomes a missed watch
 * again.
 */
export function restoreUndelivered(
  watches: FiniteSet<Watch>,
  undelivered: readonly RecipeWatchEvent[],
): FiniteSet<Watch> {
  return watches.with(
    ...undelivered.map(({ type, path }): Watch => ({ kind: watchKinds[type], path, missed: true })),
  );
}

/** The kind of watch behind an event. A deletion fires two kinds, and either raises NodeDeleted again. */
const watchKinds: { readonly [type in RecipeWatchEvent["type"]]: Watch["kind"] } = {
  NodeCreated: "exists",
  NodeDeleted: "data",
  NodeDataChanged: "data",
  NodeChildrenChanged: "children",
};

/** Every watch that a change would fire, with the event that it would raise. */
function watchesFiredBy(
  change: TreeChange,
): readonly { readonly watch: Watch; readonly event: RecipeWatchEvent }[] {
  const path = change.op === "create" ? change.node.path : change.path;
  const on = (kind: Watch["kind"], at: string): Watch => ({ kind, path: at, missed: false });
  const parent = parentPath(path);
  const ofParent = {
    watch: on("children", parent),
    event: { type: "NodeChildrenChanged", path: parent },
  } as const;
  switch (change.op) {
    case "create":
      return [{ watch: on("exists", path), event: { type: "NodeCreated", path } }, ofParent];
    case "delete":
      return [
        { watch: on("data", path), event: { type: "NodeDeleted", path } },
        { watch: on("children", path), event: { type: "NodeDeleted", path } },
        ofParent,
      ];
    case "setData":
      return [{ watch: on("data", path), event: { type: "NodeDataChanged", path } }];
  }
}

/**
 * A client's watches after it reconnects (setWatches, DataTree). A watch whose znode changed in the meantime
 * raises an event at once, based on the znode's current state. The others are set again. An exists-watch on a
 * znode that was created and deleted in the meantime raises nothing: ZooKeeper compares states, not
 * histories.
 */
export function setWatches(
  watches: FiniteSet<Watch>,
  now: Tree,
): { readonly events: readonly RecipeWatchEvent[]; readonly left: FiniteSet<Watch> } {
  const events: RecipeWatchEvent[] = [];
  const left: Watch[] = [];
  for (const watch of inOrderOf(now, watches)) {
    const type = missedEvent(watch, now);
    if (type === undefined) left.push({ ...watch, missed: false });
    else events.push({ type, path: watch.path });
  }
  return { events, left: new FiniteSet(left) };
}

function missedEvent({ kind, path, missed }: Watch, now: Tree): RecipeWatchEvent["type"] | undefined {
  const isThere = find(now, path) !== undefined;
  if (kind === "exists") return isThere ? "NodeCreated" : undefined;
  // The other kinds are set only on a znode that exists, so a missing znode has been deleted.
  if (!isThere) return "NodeDeleted";
  if (!missed) return undefined;
  return kind === "children" ? "NodeChildrenChanged" : "NodeDataChanged";
}

/**
 * Sorts watches in the order of their znodes, with missing znodes last. For symmetric clients, the order must
 * not depend on their names. So missing znodes are sorted by path with the clients' names removed, which
 * leaves the numbers.
 */
function inOrderOf(tree: Tree, watches: FiniteSet<Watch>): readonly Watch[] {
  const place = ({ path }: Watch): number => {
    const at = tree.nodes.findIndex((node) => node.path === path);
    return at < 0 ? tree.nodes.length : at;
  };
  // A path mentions a client as "<c1>".
  const anonymous = ({ kind, path }: Watch): string => `${path.replaceAll(/<[^<>]*>/g, "")} ${kind}`;
  return [...watches].toSorted((a, b) => place(a) - place(b) || (anonymous(a) < anonymous(b) ? -1 : 1));
}
