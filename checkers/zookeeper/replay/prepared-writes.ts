import {
  countFrom,
  parentPath,
  sequenceNumber,
  type SubRequest,
  type TransactionBody,
  type WriteRequest,
  type CreateMode,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { Hypothesis } from "./hypothesis.ts";
import { headerOf, type InferenceHost, takesRealZxid } from "./inference.ts";
import { hasDoubtfulPermission, withAllPermissions, withKnownSchemes } from "./permissions.ts";
import type { UnansweredWrite } from "./unanswered-writes.ts";

type ReplayedTree = Pick<InferenceHost, "tree" | "preparation" | "unanswered">;

/**
 * The transaction of an unanswered write, if it took effect there; undefined if the leader would have refused
 * it.
 */
export function prepareCandidate(
  host: ReplayedTree,
  { candidate, request, path, position }: Hypothesis,
): TransactionBody | undefined {
  if (candidate.step.op !== "multi") return prepareSingleWrite(host, candidate, request, path, position.zxid);
  // If only the order is known, the multi may have happened earlier, when its checks succeeded.
  const operations = takesRealZxid(position)
    ? candidate.requests
    : candidate.requests.filter((part) => part.op !== "check");
  return prepareRequest(host, candidate, { op: "multi", operations }, position.zxid);
}

/** A sequential create is prepared as a plain create of the name that was observed. */
function prepareSingleWrite(
  host: ReplayedTree,
  candidate: UnansweredWrite,
  request: SubRequest,
  path: string,
  zxid: Zxid,
): TransactionBody | undefined {
  if (request.op !== "create" || !request.mode.includes("sequential")) {
    return prepareRequest(host, candidate, request, zxid);
  }
  const parent = host.tree.node(parentPath(path));
  const number = sequenceNumber(path, request.path);
  if (parent === undefined || number === undefined) return undefined;
  const mode = request.mode.replace("-sequential", "") as CreateMode;
  const body = prepareRequest(host, candidate, { ...request, path, mode }, zxid);
  if (body === undefined || !("parentCversion" in body)) return undefined;
  // The number may reveal creates that the replay lacks. The counter is a Java int, so `| 0` wraps it.
  const last = countFrom(parent.creates, number) > 0 ? number : parent.creates;
  return { ...body, parentCversion: (last + 1) | 0 };
}

/** The transaction that the leader would have made; undefined if it would have refused the request. */
function prepareRequest(
  host: ReplayedTree,
  candidate: UnansweredWrite,
  request: WriteRequest,
  zxid: Zxid,
): TransactionBody | undefined {
  const { step } = candidate;
  const identities = hasDoubtfulPermission(host, host.unanswered, request)
    ? withAllPermissions(step)
    : step.identities;
  const body = host.preparation.prepare(
    headerOf(step.session, zxid),
    withKnownSchemes(request, step.identities),
    identities,
  );
  if (body.type === "error") return undefined;
  return body.type === "multi" && body.transactions.some((part) => part.type === "error") ? undefined : body;
}
