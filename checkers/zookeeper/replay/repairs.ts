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
 * What a replay does if a response does not fit its tree. It inserts an unseen transaction that explains the
 * response. If there is none, it changes the tree to agree with the response.
 */

/** Inserts unseen transactions that remove the difference. Returns true if anything was inserted. */
export function repairWrite(state: ReplayState, step: Step, difference: WriteDifference): boolean {
  const { tree, inferred } = state;
  const { request, predicted, actual, version, path } = difference;
  const place = beforeStep(step);
  const target = request.op === "create" ? parentPath(path) : path;
  const currentVersion = tree.node(path)?.version ?? 0;
  if (learnVersion(state, difference) || learnSequence(state, difference)) return true;

  // The replay predicts an error that the server did not return, or they disagree on whether the node exists.
  if (predicted === "NoNode") return inferred.create(target, place) || state.assumePreexisting(target);
  if (actual === "NoNode" && inferred.delete(target, place)) return true;
  if (predicted === "NodeExists") return inferred.delete(createdPath(state, difference), place);
  if (predicted === "NoChildrenForEphemerals") return learnOwner(state, target);
  if (predicted === "NotEmpty") {
    // A multi may delete some children itself.
    const deletedByMulti =
      step.op === "multi" ? step.operations.filter(({ op }) => op === "delete").map((part) => part.path) : [];
    const children = [...(tree.node(path)?.children ?? [])].map((name) => childPath(path, name));
    const remaining = children.find((child) => !deletedByMulti.includes(child));
    return remaining !== undefined && inferred.delete(remaining, place);
  }
  if (predicted === "BadVersion" && "version" in request) {
    return inferred.fillVersions(path, countFrom(currentVersion, request.version), place);
  }
  if (predicted !== undefined) return false;

  // The replay predicts success, but the server returned an error or another version.
  if (actual === "BadVersion") return inferred.setData(path, place);
  if (actual === "NodeExists") {
    const existing = createdPath(state, difference);
    return inferred.create(existing, place) || assumeChild(state, existing);
  }
  if (actual === "NotEmpty") {
    if (state.unanswered.childrenOf(path).some((child) => inferred.create(child, place))) return true;
    // A made-up name stands for a child that is older than the history.
    return state.isPartial(path) && state.assumePreexisting(`${path}/unknown`);
  }
  if (version === undefined) return false;
  return (
    state.learnRelease(currentVersion, version) ||
    inferred.fillVersions(path, countFrom(currentVersion, version) - 1, place)
  );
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
  // A Stat does not show whether the count has advanced by half the range.
  const isCountKnown = !state.isPartial(parent) && unseenCreates !== -(2 ** 31);
  if (isCountKnown && (unseenCreates < 0 || !state.mayChangeChildren(parent))) return false;
  if (isCountKnown) state.inferred.addPrecountedCreates(parent, unseenCreates);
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
