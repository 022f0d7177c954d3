import { countFrom } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { Step } from "../history/steps.ts";
import { type ReadDifference, unknownStat } from "./differences.ts";
import { type TransactionPosition, placeBefore } from "./inference.ts";
import { ReplayState, noWitness } from "./state.ts";

/**
 * Tries one *repair* for a read that differs from the replayed tree: it inserts an unseen transaction, or
 * learns of a node that is older than the history. Returns false if there is none; otherwise the caller
 * compares again. Nodes that were created before the zxid `floor` are older than the history.
 */
export function repairRead(
  state: ReplayState,
  step: Step,
  { path, kind }: ReadDifference,
  floor: Zxid,
): boolean {
  if (kind === "missing") return state.inference.delete(path, justBefore(step));
  if (kind === "extra") return addNode(state, step, path, floor);
  if (kind === "node") return repairStat(state, step);
  return false;
}

/** The response shows a node that the tree lacks: the one that was read, or a child in its list. */
function addNode(state: ReplayState, step: Step, path: string, floor: Zxid): boolean {
  const stat = path === step.path ? step.stat : undefined;
  if (stat === undefined)
    return state.inference.create(path, justBefore(step)) || state.observed.assumeUnseenChild(path);

  // An older node does not come back after an acknowledged write has deleted it.
  const isDeleted = !state.observed.mayPreexist(path) && state.witnessOf(path) === noWitness;
  if (stat.czxid >= floor || isDeleted) return state.inference.create(path, justBefore(step));

  state.observed.observe(path, stat, step.dataRead);
  state.noteWitness(path, step.completedAt);
  return true;
}

function repairStat(state: ReplayState, step: Step): boolean {
  const { tree, inference } = state;
  const { path, stat } = step;
  const node = tree.node(path);
  if (stat === undefined || node === undefined) return false;

  // Only the node's existence was known, so this is its first Stat.
  if (node.czxid === unknownStat.czxid) {
    tree.observe(path, stat, step.dataRead);
    state.noteWitness(path, step.completedAt);
    return true;
  }

  // A newer czxid means that the replayed node was deleted. The next repair then creates the new one.
  if (stat.czxid > node.czxid) return inference.delete(path, justBefore(step));
  return inference.fillVersions(path, countFrom(node.version, stat.version), justBefore(step));
}

/** The position right before a response that shows an unseen change. */
function justBefore(step: Step): TransactionPosition {
  return placeBefore(step.zxid, step.completedAt);
}
