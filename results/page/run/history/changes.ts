import type { Stat } from "../../../../model/history/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";

/** How one transaction changed a znode. */
export interface Change {
  readonly zxid: Zxid;
  readonly path: string;
  /** `seen`: a read showed it, and its last write is not known. `children`: only its children changed. */
  readonly kind: "created" | "written" | "deleted" | "children" | "seen";
  readonly data: string | null;
  /** Null for a deleted znode. */
  readonly stat: Stat | null;
  /** The session that wrote it, in hex; absent if it is not known. */
  readonly session?: string;
}

/** A watch that a client set with a read. */
export interface TimedWatch {
  readonly path: string;
  readonly session: string;
  readonly setAt: Zxid;
  /** Infinity if it never fired. */
  readonly firedAt: Zxid;
  /** When its session ended; Infinity if it did not. */
  readonly endedAt: Zxid;
}

/** Everything that is known of the znodes of a run. */
export interface TreeHistory {
  /** The server whose log it comes from, or "responses". */
  readonly source: string;
  /** In the order of their zxids. */
  readonly changes: readonly Change[];
  readonly watches: readonly TimedWatch[];
  /** The transactions that the source knows, in ascending order. Some change no znode. */
  readonly zxids: readonly Zxid[];
}

/** A znode at one zxid. */
export interface ZnodeState {
  readonly path: string;
  readonly data: string | null;
  readonly stat: Stat;
  /** The last change of its data; undefined if it is not known. */
  readonly lastDataChange: Change | undefined;
}

/** The znodes as they were right after this zxid, by their paths. */
export function treeAt(changes: readonly Change[], zxid: Zxid): ReadonlyMap<string, ZnodeState> {
  const tree = new Map<string, ZnodeState>();
  for (const change of changes) {
    if (change.zxid > zxid) break;
    const { path, data, stat, kind } = change;
    if (stat === null) tree.delete(path);
    else {
      const isWrite = kind === "created" || kind === "written";
      tree.set(path, { path, data, stat, lastDataChange: isWrite ? change : tree.get(path)?.lastDataChange });
    }
  }
  return new Map([...tree].sort(([one], [other]) => (one < other ? -1 : 1)));
}

export interface ZnodeDifference {
  readonly path: string;
  readonly before: ZnodeState | undefined;
  readonly after: ZnodeState | undefined;
}

/** The znodes that differ between two zxids, in data or Stat. */
export function differenceOf(changes: readonly Change[], from: Zxid, to: Zxid): readonly ZnodeDifference[] {
  const before = treeAt(changes, from);
  const after = treeAt(changes, to);
  const paths = [...new Set([...before.keys(), ...after.keys()])].sort();
  return paths
    .map((path) => ({ path, before: before.get(path), after: after.get(path) }))
    .filter(({ before, after }) => textOf(before) !== textOf(after));
}

function textOf(znode: ZnodeState | undefined): string {
  return znode === undefined ? "" : JSON.stringify([znode.data, znode.stat]);
}

/** The watches that were waiting right after this zxid. */
export function watchesAt(watches: readonly TimedWatch[], zxid: Zxid): readonly TimedWatch[] {
  return watches.filter(({ setAt, firedAt, endedAt }) => setAt <= zxid && Math.min(firedAt, endedAt) > zxid);
}
