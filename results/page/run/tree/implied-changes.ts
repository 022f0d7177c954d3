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
 *
 * For example, a client creates /a/x at zxid 5, and a list of /a at zxid 9 lacks x. Nobody saw the deletion,
 * so it gets zxid 9, by which it must have happened.
 */
export function impliedChanges(observations: readonly TreeSighting[]): readonly Change[] {
  // A write and a read of it have the same zxid. The write comes first.
  const isRead = ({ kind }: TreeSighting): boolean => kind === "seen" || kind === "listed";
  const ordered = observations.toSorted((a, b) => a.zxid - b.zxid || Number(isRead(a)) - Number(isRead(b)));
  const tree = new KnownTree();
  for (const sighting of ordered) {
    if (sighting.kind === "ended") tree.endSession(sighting.session, sighting.zxid);
    else if (sighting.kind === "listed") tree.takeList(sighting);
    else tree.takeChange(sighting);
  }
  return tree.changes;
}

/** The znodes that clients know of so far, and all changes that led there. */
class KnownTree {
  readonly changes: Change[] = [];
  /** The last change of each existing znode. */
  readonly #znodes = new Map<string, Change & { readonly stat: Stat }>();
  /** The paths of the known children, by the path of their parent. */
  readonly #children = new Map<string, Set<string>>();

  takeChange(change: Change): void {
    const { kind, path, zxid } = change;
    const znode = this.#znodes.get(path);
    // A deletion without a session comes from a watch event. If the znode was created at the same zxid, a
    // multi has deleted it and created it again. The event is then about the old znode, and must not remove
    // the new.
    const isWatchEvent = kind === "deleted" && change.session === undefined;
    if (isWatchEvent && znode?.stat.czxid === zxid) return;
    this.#record(change);

    const parent = this.#znodes.get(parentPath(path));
    // A deletion may be seen several times: in its reply, and in watch events. Only the first finds the
    // znode, so the parent counts it once.
    const changesParent = kind === "created" || (kind === "deleted" && znode !== undefined);
    if (parent === undefined || !changesParent) return;
    this.#recordChildCounts(parent.path, zxid, {
      cversion: parent.stat.cversion + 1,
      numChildren: parent.stat.numChildren + (kind === "created" ? 1 : -1),
    });
  }

  takeList({ path, zxid, names, stat }: Extract<TreeSighting, { kind: "listed" }>): void {
    // A list has no data and no Stat of its children, so it can remove known znodes but cannot add any.
    const listed = new Set(names);
    for (const child of this.#children.get(path) ?? [])
      if (!listed.has(nodeName(child))) this.#record(deletion(child, zxid));
    this.#recordChildCounts(path, zxid, { cversion: stat.cversion, numChildren: listed.size });
  }

  endSession(session: string, zxid: Zxid): void {
    for (const [path, { stat }] of this.#znodes)
      if (stat.ephemeralOwner === session) this.takeChange({ ...deletion(path, zxid), session });
  }

  #recordChildCounts(path: string, zxid: Zxid, counts: Pick<Stat, "cversion" | "numChildren">): void {
    const znode = this.#znodes.get(path);
    if (znode === undefined) return;
    const stat = { ...znode.stat, ...counts, pzxid: zxid };
    this.#record({ kind: "children", zxid, path, data: znode.data, stat });
  }

  #record(change: Change): void {
    const { path, stat } = change;
    this.changes.push(change);
    if (stat === null) this.#znodes.delete(path);
    else this.#znodes.set(path, { ...change, stat });
    // `parentPath("/")` is "/", and the root must not become its own child.
    if (path === "/") return;

    const siblings = this.#children.get(parentPath(path)) ?? new Set();
    this.#children.set(parentPath(path), siblings);
    if (stat === null) siblings.delete(path);
    else siblings.add(path);
  }
}

/** The deletion of a znode by an unknown session. */
export function deletion(path: string, zxid: Zxid): Change {
  return { kind: "deleted", zxid, path, data: null, stat: null };
}
