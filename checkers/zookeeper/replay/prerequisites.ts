import {
  childPath,
  countFrom,
  parentPath,
  type SubRequest,
  type ZnodeTree,
} from "../../../model/sequential/znodes/index.ts";
import { anyVersion, isUnknownSession } from "../history/steps.ts";

/** A condition on one node that must become true before the leader accepts a write. */
export type Prerequisite =
  | { readonly kind: "exists" | "can-have-children" | "absent"; readonly path: string }
  /** `gap` is the number of setDatas that the node lacks. */
  | { readonly kind: "version"; readonly path: string; readonly gap: number };

/** The conditions of a write, or of the parts of a multi, that the tree does not meet yet. */
export function prerequisitesOf(requests: readonly SubRequest[], tree: ZnodeTree): Prerequisite[] {
  const prerequisites: Prerequisite[] = [];
  // Once a multi has created or deleted a node, its later parts do not depend on the tree's node.
  const replacedPaths = new Set<string>();
  for (const request of requests) {
    const unmet = request.op === "create" ? unmetForCreate(request.path, tree) : unmetForNode(request, tree);
    prerequisites.push(...unmet.filter(({ path }) => !replacedPaths.has(path)));
    if (request.op === "create" || request.op === "delete") replacedPaths.add(request.path);
  }
  return prerequisites;
}

/** The conditions for a node to be empty: each of its children is absent. */
export function absentChildren(path: string, tree: ZnodeTree): Prerequisite[] {
  const names = tree.node(path)?.children ?? [];
  return Array.from(names, (name) => ({ kind: "absent", path: childPath(path, name) }));
}

function unmetForCreate(path: string, tree: ZnodeTree): Prerequisite[] {
  const unmet: Prerequisite[] = [];
  const parent = tree.node(parentPath(path));
  // The tree treats a node with an unknown owner as an ephemeral one.
  if (parent === undefined || isUnknownSession(parent.ephemeralOwner))
    unmet.push({ kind: "can-have-children", path: parentPath(path) });
  if (tree.node(path) !== undefined) unmet.push({ kind: "absent", path });
  return unmet;
}

/** For a setData, a delete or a check. */
function unmetForNode(
  { op, path, version }: Exclude<SubRequest, { op: "create" }>,
  tree: ZnodeTree,
): Prerequisite[] {
  const node = tree.node(path);
  if (node === undefined) return [{ kind: "exists", path }];

  const unmet = op === "delete" ? absentChildren(path, tree) : [];
  const gap = version === anyVersion ? 0 : countFrom(node.version, version);
  if (gap > 0) unmet.push({ kind: "version", path, gap });
  return unmet;
}
