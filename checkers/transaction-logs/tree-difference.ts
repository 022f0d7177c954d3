import { statOf, type Stat, type Znode, type ZnodeTree, formatZxid } from "../../model/index.ts";

/** Where two trees differ. */
export interface TreeDifference {
  readonly path: string;
  /** "missing" if only one of the trees has the node. */
  readonly field: "missing" | "data" | keyof Stat;
  /** "/a has the data "x" (written by 1:3) on s1, and "y" on s2". */
  readonly text: string;
}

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
  const paths = new Set([...one.tree.entries(), ...other.tree.entries()].map(([path]) => path));
  for (const path of [...paths].sort()) {
    if (path.startsWith("/zookeeper/")) continue;
    const [a, b] = [one.tree.node(path), other.tree.node(path)];
    if (a === undefined || b === undefined) {
      const [having, without] = b === undefined ? [one, other] : [other, one];
      const node = (a ?? b) as Znode;
      const text = `${path} (created by ${formatZxid(node.czxid)}) is on ${having.name}, and not on ${without.name}`;
      yield { path, field: "missing", text };
    } else if (a.data !== b.data) {
      const text = `${path} has the data ${shown(a)} on ${one.name}, and ${shown(b)} on ${other.name}`;
      yield { path, field: "data", text };
    } else {
      const [left, right] = [statOf(a), statOf(b)];
      const field = (Object.keys(left) as (keyof Stat)[]).find((key) => left[key] !== right[key]);
      if (field === undefined) continue;
      const text = `${path} has ${field} ${left[field]} on ${one.name}, and ${right[field]} on ${other.name}`;
      yield { path, field, text };
    }
  }
}

const shownMax = 40;

function shown(node: Readonly<Znode>): string {
  const text = JSON.stringify(node.data);
  const cut = text.length > shownMax ? `${text.slice(0, shownMax)}…` : text;
  return `${cut} (written by ${formatZxid(node.mzxid)})`;
}
