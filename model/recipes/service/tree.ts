import { nodeName, parentPath, sequenceSuffix } from "../../sequential/index.ts";
import {
  done,
  type MultiRequest,
  type RecipeCheckRequest,
  type RecipeCreateRequest,
  type ReadRequest,
  type RecipeResponse,
  type RecipeError,
  type RecipeWriteRequest,
} from "./requests.ts";

/**
 * The smallest tree of znodes that the recipes need, as an immutable value.
 *
 * Differs from model/sequential/znodes: there are no ACLs, and a Stat has only version, owner and czxid. The
 * recipes read no other zxids, so only creations use up a zxid. That merges states that are otherwise equal.
 * A test drives both trees with the same operations.
 *
 * As in ZooKeeper, a write has two phases. `prepare` checks it against the committed tree, and decides its
 * changes. `apply` cannot fail, and makes these changes in that tree and later in each replica.
 */

export type RecipeZnode = {
  readonly path: string;
  readonly data: string;
  readonly version: number;
  /** The session of an ephemeral znode, or `noSession`. */
  readonly owner: string;
  readonly czxid: number;
  /** How many children it has ever had. This is the number of its next sequential child. */
  readonly created: number;
};

/** The owner of a persistent znode. */
export const noSession = "";

/**
 * There are two kinds of tree, and no write changes the kind:
 *
 * - In a *numbered* tree (`treeOf`), each new znode gets the next czxid, and is appended to `nodes`. That
 *   order does not depend on the clients' names.
 * - An *unnumbered* tree (`unnumberedTreeOf`) forgets the order of creation. Its `nodes` are sorted by path,
 *   and their `czxid` and `created` stay 0. It suits recipes that use neither czxids nor sequential znodes.
 */
export type Tree = {
  /** The czxid of the znode that was created last, or `unnumbered`. */
  readonly zxid: number | typeof unnumbered;
  readonly nodes: readonly RecipeZnode[];
};

const unnumbered: null = null;

/** One change of a transaction, with everything decided. */
export type TreeChange =
  | { readonly op: "create"; readonly node: RecipeZnode }
  | { readonly op: "delete"; readonly path: string }
  | { readonly op: "setData"; readonly path: string; readonly data: string; readonly version: number };

/** What happens in one step: a request's changes, or all that the end of a session removes. */
export type TreeChanges = readonly TreeChange[];

export function find(tree: Tree, path: string): RecipeZnode | undefined {
  return tree.nodes.find((node) => node.path === path);
}

export function childrenOf(tree: Tree, path: string): readonly string[] {
  return tree.nodes
    .filter((node) => node.path !== path && parentPath(node.path) === path)
    .map((node) => nodeName(node.path));
}

/** A tree of persistent znodes without data. */
export function treeOf(...paths: readonly string[]): Tree {
  const nodes = paths
    .toSorted()
    .map((path) => ({ path, data: "", version: 0, owner: noSession, czxid: 0, created: 0 }));
  return { zxid: 0, nodes };
}

/**
 * Like `treeOf`, but without czxids, which saves states. The clients must not be symmetric: the znodes are
 * sorted by path, so their order depends on the clients' names.
 */
export function unnumberedTreeOf(...paths: readonly string[]): Tree {
  return { ...treeOf(...paths), zxid: unnumbered };
}

/** The result of a write: a transaction and its response, or an error with an empty transaction. */
interface PreparedWrite {
  readonly transaction: TreeChanges;
  readonly response: RecipeResponse;
}

const anyVersion = -1;

/** Decides what a write does to this tree, without applying it. */
export function prepare(
  tree: Tree,
  request: RecipeWriteRequest | RecipeCheckRequest,
  session: string,
): PreparedWrite {
  if (request.op === "create") return prepareCreate(tree, request, session);
  const node = find(tree, request.path);
  if (node === undefined) return refused("NoNode");
  if (request.version !== anyVersion && request.version !== node.version) return refused("BadVersion");
  switch (request.op) {
    case "delete":
      if (childrenOf(tree, node.path).length > 0) return refused("NotEmpty");
      return { transaction: [{ op: "delete", path: node.path }], response: done };
    case "setData": {
      const version = node.version + 1;
      return {
        transaction: [{ op: "setData", path: node.path, data: request.data, version }],
        response: { ...done, version, czxid: node.czxid },
      };
    }
    case "check":
      return { transaction: [], response: done };
  }
}

/** All or nothing. The response is that of the first operation that fails, or else that of the last one. */
export function prepareMulti(
  tree: Tree,
  operations: readonly (RecipeWriteRequest | RecipeCheckRequest)[],
  session: string,
): PreparedWrite {
  // Each operation sees the changes of those before it. Trees are immutable, so a failure needs no rollback.
  let after = tree;
  const changes: TreeChange[] = [];
  // Only a multi without operations returns this initial value.
  let last: RecipeResponse = { error: "NoNode" };
  for (const operation of operations) {
    const { transaction, response } = prepare(after, operation, session);
    if (response.error !== null) return refused(response.error);
    after = apply(after, transaction);
    changes.push(...transaction);
    last = response;
  }
  return { transaction: changes, response: last };
}

function prepareCreate(tree: Tree, request: RecipeCreateRequest, session: string): PreparedWrite {
  const parent = find(tree, parentPath(request.path));
  if (parent === undefined) return refused("NoNode");
  // A deletion does not lower `created`, so a parent never hands out the same number twice.
  const suffix = request.sequential ? sequenceSuffix(parent.created) : "";
  const path = request.path + suffix;
  if (find(tree, path) !== undefined) return refused("NodeExists");
  const owner = request.ephemeral ? session : noSession;
  const czxid = tree.zxid === unnumbered ? 0 : tree.zxid + 1;
  const node: RecipeZnode = { path, data: request.data, version: 0, owner, czxid, created: 0 };
  return { transaction: [{ op: "create", node }], response: { ...done, path } };
}

function refused(error: RecipeError): PreparedWrite {
  return { transaction: [], response: { error } };
}

/** What a read sees in this tree. */
export function read(tree: Tree, request: ReadRequest): RecipeResponse {
  const node = find(tree, request.path);
  if (node === undefined) return { error: "NoNode" };
  if (request.op === "getChildren") return { ...done, children: childrenOf(tree, node.path) };
  const { version, czxid } = node;
  return { ...done, version, czxid, data: request.op === "getData" ? node.data : "" };
}

export function apply(tree: Tree, transaction: TreeChanges): Tree {
  return transaction.reduce(applyChange, tree);
}

function applyChange(tree: Tree, change: TreeChange): Tree {
  switch (change.op) {
    case "create":
      return withNode(tree, change.node);
    case "delete":
      return { ...tree, nodes: tree.nodes.filter((node) => node.path !== change.path) };
    case "setData":
      return {
        ...tree,
        nodes: tree.nodes.map((node) =>
          node.path === change.path ? { ...node, data: change.data, version: change.version } : node,
        ),
      };
  }
}

function withNode(tree: Tree, newNode: RecipeZnode): Tree {
  if (tree.zxid === unnumbered) {
    // Sorting makes trees equal that differ only in the order of their creations.
    const nodes = [...tree.nodes, newNode].toSorted((a, b) => (a.path < b.path ? -1 : 1));
    return { zxid: unnumbered, nodes };
  }
  const parent = parentPath(newNode.path);
  const others = tree.nodes.map((node) =>
    node.path === parent ? { ...node, created: node.created + 1 } : node,
  );
  return { zxid: newNode.czxid, nodes: [...others, newNode] };
}

/** What the end of a session removes: all its ephemeral znodes, in one transaction. */
export function endOfSession(tree: Tree, session: string): TreeChanges {
  return tree.nodes
    .filter((node) => node.owner === session)
    .map((node) => ({ op: "delete", path: node.path }));
}

export type RecipeWrite = RecipeWriteRequest | MultiRequest;

/** Like `prepare`, also for a multi. */
export function prepareWrite(tree: Tree, request: RecipeWrite, session: string): ReturnType<typeof prepare> {
  return request.op === "multi"
    ? prepareMulti(tree, request.operations, session)
    : prepare(tree, request, session);
}
