/* Which parts make a tree large? One pass over its znodes, which keeps only the largest subtrees in memory. */
import { type ZnodeSize, type ZnodeTree, clientOwner, hexZxid, noOwner } from "../../../model/index.ts";
import { maxBy } from "../../support/collections.ts";
import { treeAtStart } from "./overview.ts";
import type { ExaminedServer } from "./server.ts";

/** A znode with all that is below it. Its bytes are those of the paths and the data. */
export interface Subtree {
  readonly path: string;
  readonly znodes: number;
  readonly bytes: number;
  /** The znodes directly below it. */
  readonly children: number;
}

export interface SessionSize {
  readonly session: string;
  readonly ephemerals: number;
  /** One of them. */
  readonly example: string;
}

/** Each list has the largest first. */
export interface TreeRanking {
  readonly znodes: number;
  readonly bytes: number;
  readonly byZnodes: readonly Subtree[];
  readonly byBytes: readonly Subtree[];
  readonly sessions: readonly SessionSize[];
}

export interface TreeSizes extends TreeRanking {
  readonly server: string;
  /** The state that was measured, in hex. For a very large tree, it is that of the newest snapshot. */
  readonly zxid: string;
}

const rankedMax = 10;

/** A subtree is left out if one child has this share of it, because that child says more. */
const dominantShare = 0.9;

/** True if a log or a disk shows trouble that a large tree can cause. */
export function blamesLargeTree({ log, start }: ExaminedServer): boolean {
  return log?.suggestsLargeTree === true || (start?.starts === "no" && start.kind === "long-record");
}

/** Measures the newest tree that a disk has; undefined if there is none. */
export function measureTree(servers: readonly ExaminedServer[]): TreeSizes | undefined {
  const sources = servers.flatMap((server) => {
    const { disk, start } = server;
    const snapshot = disk?.snapshots.findLast(({ readSizes }) => readSizes !== undefined);
    const zxid = start?.starts === "yes" ? start.zxid : snapshot?.zxid;
    return zxid === undefined ? [] : { server, snapshot, zxid };
  });
  const newest = maxBy(sources, ({ zxid }) => zxid);
  if (newest === undefined) return undefined;

  const { server, snapshot, zxid } = newest;
  const tree = treeAtStart(server);
  if (tree !== undefined) return { server: server.name, zxid: hexZxid(zxid), ...rankTree(sizesIn(tree)) };
  return (
    snapshot && { server: server.name, zxid: hexZxid(snapshot.zxid), ...rankTree(snapshot.readSizes!()) }
  );
}

function* sizesIn(tree: ZnodeTree): Generator<ZnodeSize> {
  const paths = ["/"];
  for (let path = paths.pop(); path !== undefined; path = paths.pop()) {
    const node = tree.node(path);
    if (node === undefined) continue;
    yield { path, dataBytes: node.dataLength, ephemeralOwner: node.ephemeralOwner };
    for (const child of node.children ?? []) paths.push(path === "/" ? `/${child}` : `${path}/${child}`);
  }
}

type Measure = "znodes" | "bytes";

/** A subtree whose znodes are still being read. */
interface OpenSubtree {
  readonly path: string;
  znodes: number;
  bytes: number;
  children: number;
  readonly largestChild: Record<Measure, number>;
}

/** The znodes must come depth first, beginning with the root, as in a snapshot. O(znodes). */
export function rankTree(znodes: Iterable<ZnodeSize>): TreeRanking {
  const ranked: Record<Measure, Subtree[]> = { znodes: [], bytes: [] };
  const sessions = new Map<string, { ephemerals: number; readonly example: string }>();
  const open: OpenSubtree[] = [];
  const close = (): OpenSubtree => {
    const subtree = open.pop()!;
    const parent = open.at(-1);
    for (const measure of ["znodes", "bytes"] as const) {
      if (subtree.largestChild[measure] < dominantShare * subtree[measure])
        rank(subtree, ranked[measure], measure);
      if (parent === undefined) continue;
      parent[measure] += subtree[measure];
      parent.largestChild[measure] = Math.max(parent.largestChild[measure], subtree[measure]);
    }
    if (parent !== undefined) parent.children++;
    return subtree;
  };

  for (const { path, dataBytes, ephemeralOwner } of znodes) {
    const parentPath = path.slice(0, path.lastIndexOf("/"));
    while (open.length > 1 && open.at(-1)!.path !== parentPath) close();
    open.push({
      path,
      znodes: 1,
      bytes: path.length + dataBytes,
      children: 0,
      largestChild: { znodes: 0, bytes: 0 },
    });
    if (ephemeralOwner !== noOwner && clientOwner(ephemeralOwner) !== noOwner)
      sessions.getOrInsert(ephemeralOwner, { ephemerals: 0, example: path }).ephemerals++;
  }
  while (open.length > 1) close();
  const root = open.length === 0 ? undefined : close();
  return {
    znodes: root?.znodes ?? 0,
    bytes: root?.bytes ?? 0,
    byZnodes: ranked.znodes.filter(({ children }) => children > 0),
    byBytes: ranked.bytes,
    sessions: Array.from(sessions, ([session, size]) => ({ session, ...size }))
      .toSorted((a, b) => b.ephemerals - a.ephemerals)
      .slice(0, rankedMax),
  };
}

/** Keeps the subtree if it is among the largest so far. */
function rank({ path, znodes, bytes, children }: OpenSubtree, largest: Subtree[], measure: Measure): void {
  const size = measure === "znodes" ? znodes : bytes;
  const at = largest.findLastIndex((other) => other[measure] >= size) + 1;
  if (at === rankedMax) return;
  largest.splice(at, 0, { path, znodes, bytes, children });
  largest.length = Math.min(largest.length, rankedMax);
}
