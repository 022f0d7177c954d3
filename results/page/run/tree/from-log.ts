import {
  parentPath,
  statOf,
  ZnodeTree,
  type SubTransactionBody,
  type TransactionBody,
  type TransactionHeader,
} from "../../../../model/sequential/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import type { Change, TreeHistory } from "../history/changes.ts";

/** A line of `log.jsonl`. */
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
  const tree = new ZnodeTree();
  const zxids: Zxid[] = [];
  const ends = new Map<string, Zxid>();
  const changes = text
    .split("\n")
    .filter((line) => line !== "")
    .flatMap((line) => {
      const { committed, body, ...rest } = JSON.parse(line) as Line;
      if (committed === false) return [];
      const header = { ...rest, zxid: Number(rest.zxid) };
      zxids.push(header.zxid);
      if (body.type === "closeSession") ends.set(header.session, header.zxid);
      const bodies = body.type === "multi" ? body.transactions : [body];
      const touched = bodies.flatMap((part) => pathsOf(part, tree, header.session));
      const before = new Set(touched.filter((path) => tree.node(path) !== undefined));
      tree.applyUnasked(header, body);
      const changed = [...new Set(touched)].map((path) => changeOf(tree, path, before.has(path), header));
      const parents = new Set(touched.map(parentPath).filter((path) => !touched.includes(path)));
      const grown = [...parents].filter((path) => tree.node(path)?.pzxid === header.zxid);
      return [...changed, ...grown.map((path) => childrenOf(tree, path, header.zxid))];
    });
  return { changes, zxids, ends };
}

function pathsOf(
  body: TransactionBody | SubTransactionBody,
  tree: ZnodeTree,
  session: string,
): readonly string[] {
  if (body.type === "closeSession") return body.paths ?? [...tree.ephemeralsOf(session)];
  return "path" in body && body.type !== "check" ? [body.path] : [];
}

function changeOf(tree: ZnodeTree, path: string, existed: boolean, header: TransactionHeader): Change {
  const { zxid, session } = header;
  const node = tree.node(path);
  if (node === undefined) return { zxid, path, kind: "deleted", data: null, stat: null, session };
  return { zxid, path, kind: existed ? "written" : "created", data: node.data, stat: statOf(node), session };
}

function childrenOf(tree: ZnodeTree, path: string, zxid: Zxid): Change {
  const node = tree.node(path)!;
  return { zxid, path, kind: "children", data: node.data, stat: statOf(node) };
}
