import type { Stat } from "../../../../model/history/index.ts";
import { nodeName, parentPath } from "../../../../model/sequential/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import type { Change } from "../history/changes.ts";

/** What a client learned: a change of one znode, the children of one, or the end of a session. */
export type TreeSighting =
  | Change
  | {
      readonly kind: "listed";
      readonly zxid: Zxid;
      readonly path: string;
      readonly names: readonly string[];
      readonly stat: Stat;
    }
  | { readonly kind: "ended"; readonly zxid: Zxid; readonly session: string };

/**
 * The changes that observations imply, in the order of their zxids. A session takes its ephemerals with it, a znode that is
 * no longer listed is gone, and a parent counts its children.
 */
export function impliedChanges(observations: readonly TreeSighting[]): readonly Change[] {
  const changes: Change[] = [];
  const znodes = new Map<string, Change & { readonly stat: Stat }>();
  const children = new Map<string, Set<string>>();
  const add = (change: Change): void => {
    const { path, stat } = change;
    changes.push(change);
    if (stat === null) znodes.delete(path);
    else znodes.set(path, { ...change, stat });
    if (path === "/") return;
    const siblings = children.get(parentPath(path)) ?? new Set();
    children.set(parentPath(path), siblings);
    if (stat === null) siblings.delete(path);
    else siblings.add(path);
  };
  const setChildren = (path: string, zxid: Zxid, change: (stat: Stat) => Partial<Stat>): void => {
    const znode = znodes.get(path);
    if (znode === undefined) return;
    const stat = { ...znode.stat, ...change(znode.stat), pzxid: zxid };
    add({ kind: "children", zxid, path, data: znode.data, stat });
  };
  const apply = (change: Change): void => {
    const { kind, path, zxid } = change;
    // A multi can delete a znode and create it again. The watch event is then about the old znode.
    if (kind === "deleted" && change.session === undefined && znodes.get(path)?.stat.czxid === zxid) return;
    const more = kind === "created" ? 1 : kind === "deleted" && znodes.has(path) ? -1 : 0;
    add(change);
    if (more === 0) return;
    setChildren(parentPath(path), zxid, ({ cversion, numChildren }) => ({
      cversion: cversion + 1,
      numChildren: numChildren + more,
    }));
  };
  // A write and a read of it have the same zxid. The write comes first.
  const isRead = ({ kind }: TreeSighting): number => Number(kind === "seen" || kind === "listed");
  for (const each of observations.toSorted(
    (one, other) => one.zxid - other.zxid || isRead(one) - isRead(other),
  )) {
    const { zxid } = each;
    if (each.kind === "ended") {
      for (const [path, { stat }] of znodes)
        if (stat.ephemeralOwner === each.session) apply({ ...deletion(path, zxid), session: each.session });
    } else if (each.kind === "listed") {
      const names = new Set(each.names);
      for (const path of children.get(each.path) ?? [])
        if (!names.has(nodeName(path))) add(deletion(path, zxid));
      setChildren(each.path, zxid, () => ({ cversion: each.stat.cversion, numChildren: names.size }));
    } else apply(each);
  }
  return changes;
}

/** The deletion of a znode by an unknown session. */
export function deletion(path: string, zxid: Zxid): Change {
  return { kind: "deleted", zxid, path, data: null, stat: null };
}
