import { countFrom } from "../../../model/sequential/znodes/index.ts";
import type { ImpliedChange, ImpliedTransaction } from "./implied-transactions.ts";
import { type TransactionPosition, placeBefore } from "./inference.ts";
import { ReplayState } from "./state.ts";

/**
 * An *implied* transaction is one that nobody acknowledged, but whose changes responses show. For example, a
 * Stat of /a has mzxid 1:5, and no write was answered with that zxid. This inserts an unanswered write or an
 * expiry there. If none fits, it returns the first change that remains unexplained.
 */
export function insertImplied(
  state: ReplayState,
  transaction: ImpliedTransaction,
): ImpliedChange | undefined {
  const { inserted } = state;
  const { zxid, changes } = transaction;

  // A change of children does not name the child, so its zxid is kept for a later create or delete. Missing
  // versions are filled in now, because their writes must precede this transaction.
  for (const change of changes)
    if (change.type === "children") inserted.pendingChildren.addChange(change.path, zxid);
  for (const change of changes) if (change.type === "data") fillVersionsBefore(state, change);

  // A zxid belongs to one transaction. So the first change that places a write there ends the search.
  let unexplainedChange: ImpliedChange | undefined;
  for (const change of changes) {
    if (inserted.isPlaced(zxid)) break;
    if (!explainChange(state, change, transaction)) unexplainedChange ??= change;
  }
  // A transaction is only placed if it causes all these changes, so an earlier failure no longer counts then.
  return inserted.isPlaced(zxid) ? undefined : unexplainedChange;
}

/** If the tree has version 3 and the change makes version 6, two other writes must come before it. */
function fillVersionsBefore(
  { tree, inference, inserted }: ReplayState,
  { path, version, zxid, seenAt }: ImpliedChange,
): void {
  if (inserted.isPlaced(zxid)) return;
  const node = tree.node(path);
  if (node === undefined || version === undefined) return;
  const gap = countFrom(node.version, version) - 1;
  inference.fillVersions(path, gap, placeBefore(zxid, seenAt));
}

/** Inserts what causes one change. Returns false if nothing can have caused it. */
function explainChange(state: ReplayState, change: ImpliedChange, transaction: ImpliedTransaction): boolean {
  const { tree, inference } = state;
  const { path, type, data, seenAt, zxid } = change;
  const atZxid: TransactionPosition = { zxid, precision: "observed", seenAt, transaction };
  const beforeZxid = placeBefore(zxid, seenAt);
  const exists = tree.node(path) !== undefined;

  switch (type) {
    case "created":
      // The path was created again, so the old znode must go first. If nothing can delete it, `create` fails.
      if (exists) inference.delete(path, beforeZxid);
      return inference.create(path, atZxid, data);
    case "data":
      if (exists) return inference.setData(path, atZxid, data);
      // A znode that is older than the history enters the tree when a response shows it.
      if (state.observed.mayPreexist(path)) return true;
      return inference.create(path, beforeZxid) && inference.setData(path, atZxid, data);
    case "deleted":
      // The znode may have been created unseen, or before the history. The tree then has nothing to delete.
      return !exists || inference.delete(path, atZxid);
    case "children":
      // A pzxid does not name the child, so nothing is inserted until a response shows which one it was.
      return !exists || state.observed.isPartial(path) || state.mayChangeChildren(path);
  }
}
