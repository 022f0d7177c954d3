import { statOf, type Stat, type Znode, type ZnodeTree } from "../../model/index.ts";
import type { TreeDifference } from "../sentences/index.ts";

interface NamedTree {
  readonly name: string;
  readonly tree: ZnodeTree;
}

/** A difference that clients see immediately, if there is one; otherwise the first. */
export function plainestDifference(one: NamedTree, other: NamedTree): TreeDifference | undefined {
  const differences = [...treeDifferences(one, other)];
  return differences.find(({ field }) => field === "missing" || field === "data") ?? differences[0];
}

/** Yields each znode that differs between two trees, ordered by path, except those below /zookeeper. */
export function* treeDifferences(one: NamedTree, other: NamedTree): Generator<TreeDifference> {
  const on = [one.name, other.name] as const;
  const paths = new Set([...one.tree.entries(), ...other.tree.entries()].map(([path]) => path));
  for (const path of [...paths].sort()) {
    if (path.startsWith("/zookeeper/")) continue;
    const [a, b] = [one.tree.node(path), other.tree.node(path)];
    if (a === undefined || b === undefined) {
      const [having, without] = b === undefined ? [one, other] : [other, one];
      const node = (a ?? b) as Znode;
      yield { path, field: "missing", on: [having.name, without.name], created: node.czxid };
    } else if (a.data !== b.data) {
      yield { path, field: "data", on, values: [a.data, b.data], written: [a.mzxid, b.mzxid] };
    } else {
      const [left, right] = [statOf(a), statOf(b)];
      const field = (Object.keys(left) as (keyof Stat)[]).find((key) => left[key] !== right[key]);
      if (field === undefined) continue;
      yield { path, field, on, values: [left[field], right[field]] };
    }
  }
}
