import { statOf, type Stat, type Znode, type ZnodeTree } from "../../model/index.ts";
import { nodeName, parentPath } from "../../model/sequential/znodes/index.ts";
import type { TreeDifference } from "../sentences/index.ts";

interface NamedTree {
  readonly name: string;
  readonly tree: ZnodeTree;
}

/** A difference that clients see immediately, if there is one; otherwise the first. */
export function mostVisibleDifference(one: NamedTree, other: NamedTree): TreeDifference | undefined {
  const differences = [...treeDifferences(one, other)];
  return differences.find(isClientVisible) ?? differences[0];
}

function isClientVisible({ field }: TreeDifference): boolean {
  return field === "missing" || field === "data";
}

const differencesMax = 100;

/**
 * The reachable znodes, the ACLs and the sessions that differ, the most visible first. Each needs its own
 * cause, so that a known defect in one znode does not hide a new one in another.
 */
export function stateDifferences(found: NamedTree, expected: NamedTree): readonly TreeDifference[] {
  const ofZnodes = [...treeDifferences(found, expected)].filter(
    ({ path = "/" }) => isReachable(found.tree, path) || isReachable(expected.tree, path),
  );
  return [...ofZnodes, ...aclDifferences(found, expected), ...sessionDifferences(found, expected)]
    .toSorted((a, b) => Number(isClientVisible(b)) - Number(isClientVisible(a)))
    .slice(0, differencesMax);
}

/** Compares only the znodes for which the expected tree has an ACL. */
function* aclDifferences(found: NamedTree, expected: NamedTree): Generator<TreeDifference> {
  for (const [path, node] of found.tree.entries()) {
    const expectedNode = expected.tree.node(path);
    if (expectedNode === undefined || expectedNode.acl.length === 0 || isInternal(path)) continue;
    const values = [aclText(node), aclText(expectedNode)] as const;
    if (values[0] !== values[1]) yield { path, field: "ACL", on: [found.name, expected.name], values };
  }
}

/** A value is null if that tree lacks the session. */
function* sessionDifferences(found: NamedTree, expected: NamedTree): Generator<TreeDifference> {
  const foundSessions = found.tree.sessions;
  const expectedSessions = expected.tree.sessions;
  for (const session of new Set([...foundSessions.keys(), ...expectedSessions.keys()])) {
    const values = [foundSessions.get(session) ?? null, expectedSessions.get(session) ?? null] as const;
    if (values[0] !== values[1]) yield { field: "session", session, on: [found.name, expected.name], values };
  }
}

/** A server writes there without a transaction, for example its configuration. */
function isInternal(path: string): boolean {
  return path.startsWith("/zookeeper/");
}

/**
 * True if the lists of children lead from the root to this path. A damaged tree can hold other znodes, too.
 */
function isReachable(tree: ZnodeTree, path: string): boolean {
  if (path === "/") return true;
  const parent = parentPath(path);
  return tree.node(parent)?.children?.has(nodeName(path)) === true && isReachable(tree, parent);
}

function aclText({ acl }: Pick<Znode, "acl">): string {
  return acl.map(({ scheme, id, permissions }) => `${scheme}:${id}:${permissions}`).join(",") || "(missing)";
}

/** Yields each znode that differs between two trees, ordered by path, except those below /zookeeper. */
export function* treeDifferences(one: NamedTree, other: NamedTree): Generator<TreeDifference> {
  const on = [one.name, other.name] as const;
  const paths = new Set([...one.tree.entries(), ...other.tree.entries()].map(([path]) => path));
  for (const path of [...paths].sort()) {
    if (isInternal(path)) continue;
    const a = one.tree.node(path);
    const b = other.tree.node(path);
    if (a === undefined || b === undefined) {
      const [having, without] = b === undefined ? [one, other] : [other, one];
      const node = (a ?? b) as Znode;
      yield { path, field: "missing", on: [having.name, without.name], created: node.czxid };
    } else if (a.data !== b.data) {
      yield { path, field: "data", on, values: [a.data, b.data], written: [a.mzxid, b.mzxid] };
    } else {
      const left = statOf(a);
      const right = statOf(b);
      const field = (Object.keys(left) as (keyof Stat)[]).find((key) => left[key] !== right[key]);
      if (field === undefined) continue;
      yield { path, field, on, values: [left[field], right[field]] };
    }
  }
}
