import { childPath, noOwner, parentPath } from "../../../model/sequential/znodes/index.ts";
import { isUnknownSession } from "../history/steps.ts";
import type { ImpliedTransaction } from "./implied-transactions.ts";
import type { InferenceHost } from "./inference.ts";
import { createsPath, type UnansweredWrite } from "./unanswered-writes.ts";

/**
 * True if the expiry of the session can have caused all observed changes of the transaction.
 * `possibleWrites` may have created ephemeral nodes of the session that the replayed tree lacks.
 *
 * An expiry deletes the session's ephemeral nodes, and does nothing else. So each change must be the deletion
 * of a node that the session may own, or a change of the children of such a node's parent. Where the history
 * leaves the owner open, the answer is yes. Zxids below `floor` are older than the history, and the tree may
 * lack children of a *partial* node.
 */
export function canExpiryExplain(
  host: InferenceHost,
  session: string,
  possibleWrites: readonly UnansweredWrite[],
  transaction: ImpliedTransaction,
): boolean {
  const { tree, unanswered } = host;
  const ephemerals = tree.ephemeralsOf(session);
  const possibleCreates = possibleWrites
    .flatMap(({ requests }) => requests)
    .filter(({ op }) => op === "create");
  // A session is older than the history if one of its nodes is. It may then own further nodes that no
  // response has shown, and that the tree therefore lacks.
  const isOldSession = [...ephemerals].some(
    (path) => (tree.node(path)?.czxid ?? Infinity) < unanswered.floor,
  );
  // The owner of a node that is older than the history may be any session.
  const hasUnknownOwner = (path: string): boolean =>
    isUnknownSession(tree.node(path)?.ephemeralOwner ?? noOwner);

  const mayOwn = (path: string): boolean => {
    if (ephemerals.has(path) || hasUnknownOwner(path)) return true;
    if (isOldSession && tree.node(path) === undefined) return true;
    return possibleCreates.some((request) => createsPath(request, path));
  };

  // A pzxid shows that some child has changed, but not which. So any child that the session may own will do.
  const mayOwnChild = (parent: string): boolean => {
    const node = tree.node(parent);
    if (isOldSession && (node === undefined || host.observed.isPartial(parent))) return true;
    for (const name of node?.children ?? []) if (hasUnknownOwner(childPath(parent, name))) return true;
    const isChild = (path: string): boolean => parentPath(path) === parent;
    return [...ephemerals].some(isChild) || possibleCreates.some(({ path }) => isChild(path));
  };

  return transaction.changes.every(
    ({ type, path }) => (type === "deleted" && mayOwn(path)) || (type === "children" && mayOwnChild(path)),
  );
}
