import {
  countFrom,
  isSequential,
  noOwner,
  parentPath,
  sequenceNumber,
  sequenceSuffix,
  statOf,
  childPath,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { isUnknownSession, type Step } from "../history/steps.ts";
import { type WriteDifference, type ReadDifference, unknownStat } from "./differences.ts";
import { forEachStat } from "./implied-transactions.ts";
import { placeBefore, type TransactionPlace } from "./inference.ts";
import { type ReplayState, noWitness } from "./state.ts";

/*
 * What a replay does if a response does not fit its tree. The replay knows only the acknowledged writes, so a
 * difference need not be a violation. There are three remedies:
 *
 * - *Learn* or *assume*: a node is older than the history, so the response is the first news of it. A node of
 *   which only the existence is known has `unknownStat`. One that may have unknown children is *partial*.
 * - *Infer*: insert an unseen transaction. If the tree has /a in version 3 and a read shows version 4, a
 *   setData that timed out may have taken effect.
 * - *Adopt*: nothing explains the response. The caller reports it, and the tree is changed to agree with it.
 *
 * The first two are *repairs*. A repair removes one obstacle and returns true; the caller then compares
 * again.
 */

/** Tries one repair for the response to a write. Returns false if there is none. */
export function repairWrite(state: ReplayState, step: Step, difference: WriteDifference): boolean {
  if (learnVersion(state, difference) || learnSequence(state, difference)) return true;

  // Existence comes first, because the other errors presume the node. A create needs its parent.
  const { request, predicted, actual, path } = difference;
  const place = beforeStep(step);
  const neededNode = request.op === "create" ? parentPath(path) : path;
  const currentVersion = state.tree.node(path)?.version ?? 0;
  if (predicted === "NoNode")
    return state.inferred.create(neededNode, place) || state.assumePreexisting(neededNode);
  if (actual === "NoNode" && state.inferred.delete(neededNode, place)) return true;

  const write = { ...difference, step, place, neededNode, currentVersion };
  return predicted === undefined ? causeActualResult(state, write) : avoidPredictedError(state, write);
}

interface WriteToRepair extends WriteDifference {
  readonly step: Step;
  /** Where unseen transactions are inserted. */
  readonly place: TransactionPlace;
  /** The path that must exist for the write to succeed. */
  readonly neededNode: string;
  /** The version of `path` in the replayed tree. */
  readonly currentVersion: number;
}

/** The replay predicts an error that the server did not return. Removes the cause of that error. */
function avoidPredictedError(state: ReplayState, write: WriteToRepair): boolean {
  const { inferred } = state;
  const { request, path, place, currentVersion } = write;
  switch (write.predicted) {
    case "NodeExists":
      return inferred.delete(createdPath(state, write), place);
    case "NoChildrenForEphemerals":
      return learnOwner(state, write.neededNode);
    case "NotEmpty":
      return deleteOneChild(state, write);
    case "BadVersion":
      return (
        "version" in request && inferred.fillVersions(path, countFrom(currentVersion, request.version), place)
      );
    default:
      return false;
  }
}

function deleteOneChild({ tree, inferred }: ReplayState, { step, path, place }: WriteToRepair): boolean {
  // A multi may delete some children itself.
  const deletedByMulti =
    step.op === "multi" ? step.operations.filter(({ op }) => op === "delete").map((part) => part.path) : [];
  const children = [...(tree.node(path)?.children ?? [])].map((name) => childPath(path, name));
  const remaining = children.find((child) => !deletedByMulti.includes(child));
  return remaining !== undefined && inferred.delete(remaining, place);
}

/** The replay predicts success, but the server returned an error or another version. Supplies a cause. */
function causeActualResult(state: ReplayState, write: WriteToRepair): boolean {
  const { inferred } = state;
  const { actual, path, place, version, currentVersion } = write;
  if (actual === "BadVersion") return inferred.setData(path, place);
  if (actual === "NodeExists") {
    const existing = createdPath(state, write);
    return inferred.create(existing, place) || assumeChild(state, existing);
  }
  if (actual === "NotEmpty") {
    if (state.unanswered.childrenOf(path).some((child) => inferred.create(child, place))) return true;
    // A made-up name stands for a child that is older than the history.
    return state.isPartial(path) && state.assumePreexisting(`${path}/unknown`);
  }

  if (version === undefined) return false;
  // The write itself accounts for one version.
  const unseenVersions = countFrom(currentVersion, version) - 1;
  return state.learnRelease(currentVersion, version) || inferred.fillVersions(path, unseenVersions, place);
}

/**
 * Like `repairWrite`, for the response to a read. Nodes created before `floor` are older than the history.
 */
export function repairRead(
  state: ReplayState,
  step: Step,
  { path, kind }: ReadDifference,
  floor: Zxid,
): boolean {
  const { tree, inferred } = state;
  const place = beforeStep(step);
  const stat = path === step.path ? step.stat : undefined;
  const data = step.dataRead;
  // A "missing" node is only in the tree, and an "extra" one only in the response.
  if (kind === "missing") return inferred.delete(path, place);
  if (kind === "extra") {
    // An older node does not come back after an acknowledged write has deleted it.
    const isDeleted = !state.mayPreexist(path) && state.witnessOf(path) === noWitness;
    if (stat !== undefined && stat.czxid < floor && !isDeleted) {
      state.observe(path, stat, data);
      state.noteWitness(path, step.completedAt);
      return true;
    }
    return inferred.create(path, place) || (stat === undefined && assumeChild(state, path));
  }

  const node = tree.node(path);
  if (kind !== "node" || stat === undefined || node === undefined) return false;
  // Only the node's existence was known, so this is its first Stat.
  if (node.czxid === unknownStat.czxid) {
    tree.observe(path, stat, data);
    state.noteWitness(path, step.completedAt);
    return true;
  }
  // A newer czxid means that the replayed node was deleted. The next repair then creates the new one.
  if (stat.czxid > node.czxid) return inferred.delete(path, place);
  return inferred.fillVersions(path, countFrom(node.version, stat.version), place);
}

/** Makes the tree agree with the response, so that one contradiction does not cause others. */
export function adoptWrite(state: ReplayState, step: Step): void {
  if (step.outcome !== "ok") return;
  forEachStat(step, (path, stat) => {
    const writes = step.op === "create" || step.op === "setData";
    state.observe(path, stat, writes ? step.data : undefined);
  });
  if (step.op === "delete") state.tree.observe(step.path, undefined, undefined);
}

export function adoptRead(state: ReplayState, step: Step, { kind, path }: ReadDifference): void {
  if (kind === "missing") state.tree.observe(path, undefined, undefined);
  else if (path !== step.path) state.observe(path, unknownStat, undefined);
  else if (step.stat !== undefined) state.observe(path, step.stat, step.dataRead);
}

/** Learns from a response about a node of which only its existence was known. */
function learnVersion(state: ReplayState, difference: WriteDifference): boolean {
  const { path, version } = difference;
  const node = state.tree.node(path);
  if (node === undefined || node.czxid !== unknownStat.czxid) return false;
  // Unanswered writes may have continued from the unknown version. Then only a Stat shows the current one.
  if (node.mzxid !== unknownStat.mzxid && version === undefined) return false;
  const learned = versionBeforeWrite(difference, node.version);
  if (learned === undefined || learned === node.version) return false;
  state.tree.observe(path, { ...statOf(node), version: learned }, undefined);
  return true;
}

/** A version of the node that explains the response. Versions are Java ints, so `| 0` wraps them. */
function versionBeforeWrite(
  { request, predicted, actual, version }: WriteDifference,
  assumed: number,
): number | undefined {
  if (version !== undefined) return (version - 1) | 0;
  if (!("version" in request)) return undefined;
  if (predicted === "BadVersion" && actual === undefined) return request.version;
  // The server has refused the assumed version, so any other one will do.
  if (actual === "BadVersion" && request.version === assumed) return (assumed + 1) | 0;
  return undefined;
}

/** A node with children is not ephemeral. */
function learnOwner({ tree }: ReplayState, path: string): boolean {
  const node = tree.node(path);
  if (node === undefined || !isUnknownSession(node.ephemeralOwner)) return false;
  tree.observe(path, { ...statOf(node), ephemeralOwner: noOwner }, undefined);
  return true;
}

function assumeChild(state: ReplayState, path: string): boolean {
  return state.mayExistUnseen(path) && state.assumePreexisting(path);
}

/** The number of a sequential node reveals how many were created before it, including unanswered creates. */
function learnSequence(state: ReplayState, { request, created }: WriteDifference): boolean {
  if (created === undefined) return false;
  const parent = parentPath(created);
  const node = state.tree.node(parent);
  const number = sequenceNumber(created, request.path);
  if (node === undefined || number === undefined || number === node.creates) return false;
  const unseenCreates = countFrom(node.creates, number);
  // The count is recovered from a Stat's cversion, which is 2 * creates - children in 32 bits. The doubling
  // drops the highest bit, so the count may be off by exactly 2^31.
  const isCountKnown = !state.isPartial(parent) && unseenCreates !== -(2 ** 31);
  if (isCountKnown) {
    if (unseenCreates < 0 || !state.mayChangeChildren(parent)) return false;
    state.inferred.addPrecountedCreates(parent, unseenCreates);
  }
  state.tree.countCreates(parent, number);
  return true;
}

/** The path of the node that a create makes. */
function createdPath({ tree }: ReplayState, { request }: WriteDifference): string {
  if (request.op !== "create" || !isSequential(request.mode)) return request.path;
  return request.path + sequenceSuffix(tree.node(parentPath(request.path))?.creates ?? 0);
}

/** The position right before a response that shows an unseen change. */
function beforeStep(step: Step): TransactionPlace {
  return placeBefore(step.zxid, step.completedAt);
}
