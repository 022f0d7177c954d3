import type { SubRequest, ZnodeTree } from "../../../model/sequential/znodes/index.ts";
import { type InferenceSources, type TransactionPosition, takesRealZxid } from "./inference.ts";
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
export function fitsEvidence(hypothesis: Hypothesis, sources: InferenceSources, tree: ZnodeTree): boolean {
  return (
    fitsSequenceNumber(hypothesis, sources) &&
    fitsLaterResponses(hypothesis, sources, tree) &&
    fitsOwner(hypothesis, sources)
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
function fitsOwner({ candidate, request, path, position }: Hypothesis, sources: InferenceSources): boolean {
  if (request.op !== "create" || request.mode !== "ephemeral-sequential") return true;
  return sources.laterEvidence.mayOwn(path, candidate.step.session, position.zxid);
}
