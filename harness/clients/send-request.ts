import type { ClusterClient, RequestOutcome } from "../../clusters/index.ts";
import type { ClientRequest, InvocationOptions } from "../../model/index.ts";

/**
 * A synced read is a sync and a read on one connection. If the sync fails, the whole operation fails in the
 * same way.
 */
export async function sendRequest(
  client: ClusterClient,
  request: ClientRequest,
  options: InvocationOptions,
): Promise<RequestOutcome> {
  if (options.synced === true && "path" in request) {
    const synced = await client.request({ op: "sync", path: request.path });
    if (synced.outcome !== "answered" || synced.response.error !== null) return synced;
  }
  return client.request(request);
}

/**
 * Errors that leave it unknown whether the operation took effect: the server gave up waiting, for example
 * because a leader was removed.
 */
const uncertainErrors: ReadonlySet<string> = new Set([
  "ConnectionLoss",
  "OperationTimeout",
  "RequestTimeout",
]);

/** Treats a response with such an error like no response at all. */
export function withUncertainAsUnknown(outcome: RequestOutcome): RequestOutcome {
  if (outcome.outcome !== "answered" || outcome.response.error === null) return outcome;
  const { error } = outcome.response;
  return uncertainErrors.has(error) ? { outcome: "unknown", reason: error, xid: outcome.xid } : outcome;
}
