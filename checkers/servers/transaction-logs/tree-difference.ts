import { type Stat, type Znode, type ZnodeTree, sameAcl, statOf } from "../../../model/index.ts";
import type { TreeDifference } from "../../verdicts/sentences/index.ts";

interface NamedTree {
  readonly name: string;
  readonly tree: ZnodeTree;
}

export function mostVisibleDifference(one: NamedTree, other: NamedTree): TreeDifference | undefined {
  const differences = [...treeDifferences(one, other)];
  return differences.find(isClientVisible) ?? differences[0];
}

function isClientVisible({ field }: TreeDifference): boolean {
  return field === "missing" || field === "data";
}

const differencesMax = 100;

/**
 * The znodes, the ACLs and the sessions that differ, the most visible first. Each difference
 * becomes a finding of its own, so that a known defect in one znode does not hide a new one in another.
 */
export function stateDifferences(actual: NamedTree, expected: NamedTree): readonly TreeDifference[] {
  const differences = [
    ...treeDifferences(actual, expected),
    ...aclDifferences(actual, expected),
    ...sessionDifferences(actual, expected),
  ];
  const visible = differences.filter(isClientVisible);
  const otherDifferences = differences.filter((difference) => !isClientVisible(difference));
  return [...visible, ...otherDifferences].slice(0, differencesMax);
}

function* aclDifferences(actual: NamedTree, expected: NamedTree): Generator<TreeDifference> {
  for (const [path, node] of actual.tree.entries()) {
    const expectedNode = expected.tree.node(path);
    if (expectedNode === undefined || expectedNode.acl.length === 0 || isWrittenByServer(path)) continue;
    // Most znodes of a large tree have the open ACL, whose text need not be made each time.
    if (sameAcl(node.acl, expectedNode.acl)) continue;
    const values = [aclText(node), aclText(expectedNode)] as const;
    if (values[0] !== values[1]) yield { path, field: "ACL", on: [actual.name, expected.name], values };
  }
}

function* sessionDifferences(actual: NamedTree, expected: NamedTree): Generator<TreeDifference> {
  const actualSessions = actual.tree.sessions;
  const expectedSessions = expected.tree.sessions;
  for (const session of new Set([...actualSessions.keys(), ...expectedSessions.keys()])) {
    const values = [actualSessions.get(session) ?? null, expectedSessions.get(session) ?? null] as const;
    if (values[0] !== values[1])
      yield { field: "session", session, on: [actual.name, expected.name], values };
  }
}

/** A server changes its configuration and the counters of quotas without a transaction. */
export function isWrittenByServer(path: string): boolean {
  return (
    path === "/zookeeper/config" || (path.startsWith("/zookeeper/") && path.endsWith("/zookeeper_stats"))
  );
}

function aclText({ acl }: Pick<Znode, "acl">): string {
  return acl.map(({ scheme, id, permissions }) => `${scheme}:${id}:${permissions}`).join(",") || "(missing)";
}

/** Yields each znode that differs between two trees, ordered by path, except those that servers write. */
export function* treeDifferences(one: NamedTree, other: NamedTree): Generator<TreeDifference> {
  const differences = new Map<string, TreeDifference>();
  const compare = (path: string): void => {
    const difference = isWrittenByServer(path) ? undefined : znodeDifference(one, other, path);
    if (difference !== undefined) differences.set(path, difference);
  };
  for (const [path] of one.tree.entries()) compare(path);
  for (const [path] of other.tree.entries()) if (one.tree.node(path) === undefined) compare(path);
  // Only the few paths that differ are sorted, because a tree can be large.
  for (const path of [...differences.keys()].sort()) yield differences.get(path)!;
}

function znodeDifference(one: NamedTree, other: NamedTree, path: string): TreeDifference | undefined {
  const a = one.tree.node(path);
  const b = other.tree.node(path);
  // For a missing znode, `on` begins with the tree that has it.
  if (a === undefined) return b && { path, field: "missing", on: [other.name, one.name], created: b.czxid };
  const on = [one.name, other.name] as const;
  if (b === undefined) return { path, field: "missing", on, created: a.czxid };
  if (a.data !== b.data)
    return { path, field: "data", on, values: [a.data, b.data], written: [a.mzxid, b.mzxid] };

  const left = comparableStat(path, a);
  const right = comparableStat(path, b);
  const field = (Object.keys(left) as (keyof Stat)[]).find((key) => left[key] !== right[key]);
  return field && { path, field, on, values: [left[field], right[field]] };
}

/** /zookeeper/config exists from 3.5 on, and no transaction creates it. So it does not count as a child. */
function comparableStat(path: string, node: Readonly<Znode>): Stat {
  if (path !== "/zookeeper") return statOf(node);
  const children = new Set(node.children);
  children.delete("config");
  return statOf({ ...node, children });
}
