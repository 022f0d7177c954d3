import {
  countFrom,
  isSequential,
  parentPath,
  sequenceNumber,
  sequenceSuffix,
  childPath,
} from "../../../model/sequential/znodes/index.ts";
import type { Step } from "../history/steps.ts";
import { unknownStat } from "./differences.ts";
import { placeBefore, type TransactionPosition } from "./inference.ts";
import type { ReplayState } from "./state.ts";
import type { WriteDifference } from "./write-difference.ts";

/*
 * A response may differ from the replayed tree only because the history does not show everything. So a
 * difference need not be a violation. There are two kinds of *repair*:
 *
 * - *Learn* or *assume*: a node is older than the history, so the response is the first news of it. A node of
 *   which only the existence is known has `unknownStat`. One that may have unknown children is *partial*.
 * - *Infer*: insert an unseen transaction. If the tree has /a in version 3 and a read shows version 4, a
 *   setData that timed out may have taken effect.
 *
 * A repair removes one obstacle and returns true; the caller then compares again. This file has the repairs
 * for writes, where `predicted` is the error that the tree gives, and `actual` the one in the response.
 */

/**
 * Tries one repair for the response to a write. Returns false if there is none.
 *
 *     the tree predicts   the response has            repair
 *     anything            a new version or number     learn it (`learnVersion`, `learnSequence`)
 *     NoNode              anything else               create the node, or assume that it is older
 *     anything else       NoNode                      delete the node, if something can have
 *     another error       anything else               `avoidPredictedError`
 *     success             an error, another version   `causeActualResult`
 *
 * The rows are tried from the top. Learning inserts no transaction. Existence comes next, because the other
 * errors presume the node.
 */
export function repairWrite(state: ReplayState, step: Step, difference: WriteDifference): boolean {
  if (learnVersion(state, difference) || learnSequence(state, difference)) return true;

  const { request, predicted, actual, path } = difference;
  const position = placeBefore(step.zxid, step.completedAt);
  const neededNode = request.op === "create" ? parentPath(path) : path;
  const currentVersion = state.tree.node(path)?.version ?? 0;
  if (predicted === "NoNode")
    return state.inference.create(neededNode, position) || state.observed.assumePreexisting(neededNode);
  if (actual === "NoNode" && state.inference.delete(neededNode, position)) return true;

  const write = { ...difference, step, position, neededNode, currentVersion };
  const predictsSuccess = predicted === undefined;
  return predictsSuccess ? causeActualResult(state, write) : avoidPredictedError(state, write);
}

interface WriteToRepair extends WriteDifference {
  readonly step: Step;
  /** Where unseen transactions are inserted. */
  readonly position: TransactionPosition;
  /** The path that must exist for the write to succeed: the parent for a create, and otherwise `path`. */
  readonly neededNode: string;
  /** The version of `path` in the replayed tree; 0 if the tree lacks that node. */
  readonly currentVersion: number;
}

/** The replay predicts an error that the server did not return. Removes the cause of that error. */
function avoidPredictedError(state: ReplayState, write: WriteToRepair): boolean {
  const { inference } = state;
  const { request, path, position, currentVersion } = write;
  switch (write.predicted) {
    case "NodeExists":
      return inference.delete(predictedPath(state, write), position);
    case "NoChildrenForEphemerals":
      return state.observed.assumeNotEphemeral(write.neededNode);
    case "NotEmpty":
      // The leader checks the version first, so BadVersion says nothing about the children.
      if (write.actual === "BadVersion") return inference.setData(path, position);
      return deleteOneChild(state, write);
    case "BadVersion":
      if (!("version" in request)) return false;
      return inference.fillVersions(path, countFrom(currentVersion, request.version), position);
    default:
      return false;
  }
}

function deleteOneChild({ tree, inference }: ReplayState, { step, path, position }: WriteToRepair): boolean {
  // A multi may delete some children itself.
  const deletedByMulti =
    step.op === "multi" ? step.operations.filter(({ op }) => op === "delete").map((part) => part.path) : [];
  const children = [...(tree.node(path)?.children ?? [])].map((name) => childPath(path, name));
  const remaining = children.find((child) => !deletedByMulti.includes(child));
  return remaining !== undefined && inference.delete(remaining, position);
}

/** The replay predicts success, but the server returned an error or another version. Supplies a cause. */
function causeActualResult(state: ReplayState, write: WriteToRepair): boolean {
  const { inference } = state;
  const { actual, path, position, version, currentVersion } = write;
  // The request expects the tree's version. One unseen setData is enough to make that version wrong.
  if (actual === "BadVersion") return inference.setData(path, position);
  if (actual === "NodeExists") {
    const existing = predictedPath(state, write);
    return inference.create(existing, position) || state.observed.assumeUnseenChild(existing);
  }
  if (actual === "NotEmpty") {
    if (state.unanswered.childrenOf(path).some((child) => inference.create(child, position))) return true;
    // A made-up name stands for a child that is older than the history.
    return state.observed.isPartial(path) && state.observed.assumePreexisting(`${path}/unknown`);
  }

  if (version === undefined) return false;
  // The write itself accounts for one version.
  const unseenVersions = countFrom(currentVersion, version) - 1;
  // From 3.10 on, versions skip -1. `learnRelease` recognizes that gap, which needs no unseen write.
  return (
    state.learnRelease(currentVersion, version) || inference.fillVersions(path, unseenVersions, position)
  );
}

/**
 * Learns the version of a node of which only the existence was known. The tree gives such a node version 0
 * at first. If a setData that expects version 7 succeeds, the node must have had version 7.
 */
function learnVersion(state: ReplayState, difference: WriteDifference): boolean {
  const { path, version } = difference;
  const node = state.tree.node(path);
  if (node === undefined || node.czxid !== unknownStat.czxid) return false;
  // Unanswered writes may have continued from the unknown version. Then only a Stat shows the current one.
  const wasWrittenInReplay = node.mzxid !== unknownStat.mzxid;
  if (wasWrittenInReplay && version === undefined) return false;

  const learned = versionBeforeWrite(difference, node.version);
  if (learned === undefined || learned === node.version) return false;
  state.observed.amendStat(path, { version: learned });
  return true;
}

/** A version of the node that explains the response. Versions are Java ints, so `| 0` wraps them. */
function versionBeforeWrite(
  { request, predicted, actual, version }: WriteDifference,
  assumed: number,
): number | undefined {
  // The response shows the version after the write, which has raised it by one.
  if (version !== undefined) return (version - 1) | 0;
  if (!("version" in request)) return undefined;
  if (predicted === "BadVersion" && actual === undefined) return request.version;
  // The server has refused the assumed version, so any other one will do.
  if (actual === "BadVersion" && request.version === assumed) return (assumed + 1) | 0;
  return undefined;
}

/** The number of a sequential node reveals how many were created before it, including unanswered creates. */
function learnSequence(state: ReplayState, { request, created }: WriteDifference): boolean {
  if (created === undefined) return false;
  const parent = parentPath(created);
  const node = state.tree.node(parent);
  const number = sequenceNumber(created, request.path);
  if (node === undefined || number === undefined) return false;
  if (number === node.creates) return false;

  const unseenCreates = countFrom(node.creates, number);
  // The count is recovered from a Stat's cversion, which is 2 * creates - children in 32 bits. The doubling
  // drops the highest bit, so the count may be off by exactly 2^31.
  const lacksHighestBit = unseenCreates === -(2 ** 31);
  // An unknown count is simply learned. A known one can only have grown, by creates that nobody saw.
  const isCountKnown = !state.observed.isPartial(parent) && !lacksHighestBit;
  if (isCountKnown) {
    if (unseenCreates < 0 || !state.mayChangeChildren(parent)) return false;
    state.inserted.pendingChildren.addPrecountedCreates(parent, unseenCreates);
  }
  state.tree.countCreates(parent, number);
  return true;
}

/** The path that a create would make on the replayed tree. A sequential one gets the next number. */
function predictedPath({ tree }: ReplayState, { request }: WriteDifference): string {
  if (request.op !== "create" || !isSequential(request.mode)) return request.path;
  return request.path + sequenceSuffix(tree.node(parentPath(request.path))?.creates ?? 0);
}
