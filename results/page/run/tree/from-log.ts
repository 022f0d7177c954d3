import {
  initialTree,
  parentPath,
  refusalIn,
  statOf,
  type InitialZnode,
  type ZnodeTree,
  type SubTransactionBody,
  type TransactionBody,
  type TransactionHeader,
} from "../../../../model/sequential/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import type { Change, TreeHistory } from "../history/changes.ts";

/** A line of `log.jsonl`. Before those, one may have the `initialZnodes`. */
type Line = Omit<TransactionHeader, "zxid"> & {
  readonly zxid: string;
  /** Only embedded servers know it. */
  readonly committed?: boolean;
  readonly body: TransactionBody;
};

/** What a server's log says. */
export interface ReplayedLog extends Pick<TreeHistory, "changes" | "zxids"> {
  /** When each session ended. */
  readonly ends: ReadonlyMap<string, Zxid>;
}

/**
 * Applies a server's committed transactions to the reference tree, and notes how each znode changed. Throws
 * an error if a line is not a transaction.
 */
export function replayLog(text: string): ReplayedLog {
  const lines = text.split("\n").filter((line) => line !== "");
  const { initialZnodes } = JSON.parse(lines[0] ?? "{}") as { initialZnodes?: readonly InitialZnode[] };
  const tree = initialTree(initialZnodes);
  const zxids: Zxid[] = [];
  const ends = new Map<string, Zxid>();
  const changes: Change[] = [];
  for (const line of initialZnodes === undefined ? lines : lines.slice(1)) {
    const { committed, body, ...rest } = JSON.parse(line) as Line;
    // The lines of a real server lack this field, and all count.
    if (committed === false) continue;
    const header = { ...rest, zxid: Number(rest.zxid) };
    zxids.push(header.zxid);
    if (body.type === "closeSession") ends.set(header.session, header.zxid);
    for (const change of apply(tree, header, body)) changes.push(change);
  }
  return { changes, zxids, ends };
}

/** Applies a transaction. Returns the changes of its own znodes, and then those of their parents. */
function apply(tree: ZnodeTree, header: TransactionHeader, body: TransactionBody): readonly Change[] {
  // A refused multi still lists the parts before the one that failed.
  if (refusalIn(body) !== undefined) return [];
  const parts = body.type === "multi" ? body.transactions : [body];
  // These two need the tree before the transaction: afterwards, a closed session has no ephemerals to list.
  const touched = [...new Set(parts.flatMap((part) => pathsOf(part, tree, header.session)))];
  const existed = new Set(touched.filter((path) => tree.node(path) !== undefined));
  tree.applyWithoutResponse(header, body);

  // A parent's `pzxid` moves only if a child was created or deleted, and not if one was written.
  const changedParents = [...new Set(touched.map(parentPath))].filter(
    (path) => !touched.includes(path) && tree.node(path)?.pzxid === header.zxid,
  );
  return [
    ...touched.map((path) => changeOf(tree, path, existed.has(path), header)),
    ...changedParents.map((path) => changeOfParent(tree, path, header.zxid)),
  ];
}

function pathsOf(
  body: TransactionBody | SubTransactionBody,
  tree: ZnodeTree,
  session: string,
): readonly string[] {
  // Older releases do not list the deleted ephemerals in the transaction.
  if (body.type === "closeSession") return body.paths ?? [...tree.ephemeralsOf(session)];
  return "path" in body && body.type !== "check" ? [body.path] : [];
}

function changeOf(tree: ZnodeTree, path: string, existed: boolean, header: TransactionHeader): Change {
  const { zxid, session } = header;
  const node = tree.node(path);
  if (node === undefined) return { zxid, path, kind: "deleted", data: null, stat: null, session };
  return { zxid, path, kind: existed ? "written" : "created", data: node.data, stat: statOf(node), session };
}

function changeOfParent(tree: ZnodeTree, path: string, zxid: Zxid): Change {
  const node = tree.node(path)!;
  return { zxid, path, kind: "children", data: node.data, stat: statOf(node) };
}
