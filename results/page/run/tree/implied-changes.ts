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
 * The changes that observations imply, in the order of their zxids. The end of a session deletes its
 * ephemerals, a znode that is no longer listed is gone, and a parent counts its children.
 */
export function impliedChanges(observations: readonly TreeSighting[]): readonly Change[] {
  const changes: Change[] = [];
  const znodes = new Map<string, Change & { readonly stat: Stat }>();
  const children = new Map<string, Set<string>>();

  const record = (change: Change): void => {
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
  const recordChildCounts = (path: string, zxid: Zxid, change: (stat: Stat) => Partial<Stat>): void => {
    const znode = znodes.get(path);
    if (znode === undefined) return;
    const stat = { ...znode.stat, ...change(znode.stat), pzxid: zxid };
    record({ kind: "children", zxid, path, data: znode.data, stat });
  };
  const recordWithParent = (change: Change): void => {
    const { kind, path, zxid } = change;
    // A multi can delete a znode and create it again. The watch event is then about the old znode.
    if (kind === "deleted" && change.session === undefined && znodes.get(path)?.stat.czxid === zxid) return;
    const changesParent = kind === "created" || (kind === "deleted" && znodes.has(path));
    record(change);
    if (!changesParent) return;
    recordChildCounts(parentPath(path), zxid, ({ cversion, numChildren }) => ({
      cversion: cversion + 1,
      numChildren: numChildren + (kind === "created" ? 1 : -1),
    }));
  };

  // A write and a read of it have the same zxid. The write comes first.
  const isRead = ({ kind }: TreeSighting): number => Number(kind === "seen" || kind === "listed");
  const ordered = observations.toSorted((a, b) => a.zxid - b.zxid || isRead(a) - isRead(b));
  for (const sighting of ordered) {
    const { zxid } = sighting;
    if (sighting.kind === "ended") {
      for (const [path, { stat }] of znodes)
        if (stat.ephemeralOwner === sighting.session)
          recordWithParent({ ...deletion(path, zxid), session: sighting.session });
    } else if (sighting.kind === "listed") {
      const names = new Set(sighting.names);
      for (const path of children.get(sighting.path) ?? [])
        if (!names.has(nodeName(path))) record(deletion(path, zxid));
      recordChildCounts(sighting.path, zxid, () => ({
        cversion: sighting.stat.cversion,
        numChildren: names.size,
      }));
    } else recordWithParent(sighting);
  }
  return changes;
}

/** The deletion of a znode by an unknown session. */
export function deletion(path: string, zxid: Zxid): Change {
  return { kind: "deleted", zxid, path, data: null, stat: null };
}
