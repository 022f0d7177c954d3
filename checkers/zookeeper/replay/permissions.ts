import {
  type Acl,
  type AuthId,
  type WriteRequest,
  parentPath,
} from "../../../model/sequential/znodes/index.ts";
import { Step, superUser } from "../history/steps.ts";
import type { InferenceHost } from "./inference.ts";
import { UnansweredWrites } from "./unanswered-writes.ts";

/*
 * What a history can say about ACLs. It knows the digests that a connection has sent, and no address,
 * principal or certificate.
 */

const knownSchemes: ReadonlySet<string> = new Set(["world", "digest"]);

/** True if the history cannot say who may do what with this znode. */
export function hasDoubtfulAcl(
  { tree }: Pick<InferenceHost, "tree">,
  unansweredWrites: UnansweredWrites,
  path: string,
): boolean {
  const node = tree.node(path);
  if (node === undefined) return false;
  const hasUnknownScheme = node.acl.some(({ scheme }) => !knownSchemes.has(scheme));
  // A czxid of 0 marks the znodes that every ensemble starts with.
  const mayPredateHistory = node.czxid !== 0 && node.czxid < unansweredWrites.floor;
  return hasUnknownScheme || mayPredateHistory || unansweredWrites.maySetAcl(path);
}

/**
 * Like `hasDoubtfulAcl`, for all znodes of a write. A leader keeps using an old ACL for as long as other
 * changes of that znode are outstanding. So an ACL that was ever changed is doubtful too. Parents count,
 * because their ACLs decide on creates and deletes.
 */
export function hasDoubtfulPermission(
  host: Pick<InferenceHost, "tree">,
  unansweredWrites: UnansweredWrites,
  request: WriteRequest,
): boolean {
  // A closeSession or a reconfig names no znode.
  if (request.op !== "multi" && !("path" in request)) return false;
  const parts = request.op === "multi" ? request.operations : [request];
  const paths = parts.flatMap(({ path }) => [path, parentPath(path)]);
  const hasChangedAcl = (path: string): boolean => (host.tree.node(path)?.aversion ?? 0) > 0;
  return paths.some((path) => hasDoubtfulAcl(host, unansweredWrites, path) || hasChangedAcl(path));
}

/** The identities of a step, and the permission to do anything. */
export function withAllPermissions({ identities }: Step): readonly AuthId[] {
  return [...identities, ...superUser];
}

/**
 * A real server may accept ACL schemes that the znode model would refuse, such as sasl. This replaces each
 * such entry with one of the scheme "ip". The model accepts that, and `hasDoubtfulAcl` still treats the
 * znode's permissions as unknown.
 */
export function withKnownSchemes<Request extends WriteRequest>(
  request: Request,
  identities: readonly AuthId[],
): Request {
  if (request.op === "multi")
    return { ...request, operations: request.operations.map((part) => withKnownSchemes(part, identities)) };
  const acl = request.op === "create" || request.op === "setACL" ? request.acl : undefined;
  // "auth" stands for the identities of the caller, so it needs one that the history knows.
  const isKnown = ({ scheme }: Acl): boolean =>
    knownSchemes.has(scheme) ||
    scheme === "ip" ||
    (scheme === "auth" && identities.some((identity) => identity.scheme === "digest"));
  if (acl === undefined || acl.every(isKnown)) return request;
  return {
    ...request,
    acl: acl.map((entry) => (isKnown(entry) ? entry : { ...entry, scheme: "ip", id: "0.0.0.0" })),
  };
}
