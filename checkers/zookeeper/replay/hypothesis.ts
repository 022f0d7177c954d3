import { parentPath, type SubRequest, type ZnodeTree } from "../../../model/sequential/znodes/index.ts";
import {
  type InferenceHost,
  type InferenceSources,
  type TransactionPosition,
  takesRealZxid,
} from "./inference.ts";
import type { UnansweredWrite } from "./unanswered-writes.ts";

/** The assumption that an unanswered write has caused an observed change. */
export interface Hypothesis {
  readonly candidate: UnansweredWrite;
  /** The write itself, or the part of its multi that makes the change. */
  readonly request: SubRequest;
  /** The changed node. Unlike the request's path, it includes a sequence number. */
  readonly path: string;
  readonly position: TransactionPosition;
}

/** False if the rest of the history rules the hypothesis out. The replay then need not try it. */
export function fitsEvidence(
  hypothesis: Hypothesis,
  sources: InferenceSources,
  host: InferenceHost,
): boolean {
  return (
    fitsSequenceNumber(hypothesis, sources) &&
    fitsLaterResponses(hypothesis, sources, host.tree) &&
    fitsOwner(hypothesis, sources, host)
  );
}

/** True if the candidate can have got this number, at this place, for its sequential node. */
function fitsSequenceNumber(
  { candidate, request, path, position }: Hypothesis,
  sources: InferenceSources,
): boolean {
  if (request.op !== "create" || !request.mode.includes("sequential")) return true;
  const { above, below } = sources.bounds.zxidBoundsOf(path, request.path);
  if (takesRealZxid(position) && (position.zxid <= above || position.zxid >= below)) return false;
  return candidate.lastSeenZxid < below && candidate.nextWriteZxid > above;
}

/** True if later responses allow everything that the candidate changes. */
function fitsLaterResponses(
  { candidate, position }: Hypothesis,
  { laterEvidence }: InferenceSources,
  tree: ZnodeTree,
): boolean {
  return candidate.requests.every((part) => {
    const node = tree.node(part.path);
    if (node === undefined) return true;
    if (part.op === "setData") return laterEvidence.mayChangeData(part.path, node, position.zxid);
    return part.op !== "delete" || laterEvidence.mayDelete(part.path, node, position.zxid);
  });
}

/** True if the node is seen to exist and disappear as one of the candidate's session would. */
function fitsOwner(hypothesis: Hypothesis, sources: InferenceSources, host: InferenceHost): boolean {
  const { candidate, request, path, position } = hypothesis;
  if (request.op !== "create" || request.mode !== "ephemeral-sequential") return true;
  const { session } = candidate.step;
  const { lives, laterEvidence } = sources;
  // If the owner is certain, a later list that disagrees is wrong, and the replay reports that list. But it
  // does not know the zxid of an expiry, so only `mayOwn` notices a node that outlives one.
  if (isOwnerCertain(hypothesis, host) && !lives.isReportedExpired(session))
    return position.zxid < lives.endedBefore(session);
  return laterEvidence.mayOwn(path, session, position.zxid);
}

/** True if a Stat names the candidate's session as the owner, or if nobody else can have created the node. */
function isOwnerCertain({ candidate, path, position }: Hypothesis, host: InferenceHost): boolean {
  const { session } = candidate.step;
  const changes = position.precision === "observed" ? position.transaction.changes : [];
  if (changes.some((change) => change.path === path && change.owner === session)) return true;

  const mayBeOlder = host.observed.isPartial(parentPath(path));
  const creates = host.unanswered.find("create", path, position.zxid, position.seenAt);
  return !mayBeOlder && creates.every(({ step }) => step.session === session);
}
