import type { SubRequest, SubResult, WatchEvent, ZnodeResponse, ClientRequest } from "../../model/index.ts";
import type { ClusterClient, RequestOutcome } from "../cluster.ts";

/**
 * A client confined to a folder of the ensemble, like ZooKeeper's own client with a chroot suffix. All its
 * requests stay inside that folder.
 */
export function inFolder(client: ClusterClient, folder: string): ClusterClient {
  return {
    server: client.server,
    get credentials() {
      return client.credentials;
    },
    get connected() {
      return client.connected;
    },
    async request(request: ClientRequest): Promise<RequestOutcome> {
      const outcome = await client.request(toServerRequest(request, folder));
      if (outcome.outcome !== "answered") return outcome;
      return { ...outcome, response: toClientResponse(outcome.response, folder) };
    },
    close: () => client.close(),
    disconnect: () => client.disconnect(),
  };
}

export function toClientEvent(event: WatchEvent, folder: string): WatchEvent {
  return { ...event, path: toClientPath(event.path, folder) };
}

/** With the folder "/run", the client's "/lock" is the server's "/run/lock", and its "/" is "/run". */
function toServerPath(path: string, folder: string): string {
  return path === "/" ? folder : `${folder}${path}`;
}

function toClientPath(path: string, folder: string): string {
  return path === folder ? "/" : path.slice(folder.length);
}

function toServerRequest(request: ClientRequest, folder: string): ClientRequest {
  const move = (path: string): string => toServerPath(path, folder);
  switch (request.op) {
    case "multi": {
      const operations = request.operations.map((each): SubRequest => ({ ...each, path: move(each.path) }));
      return { ...request, operations };
    }
    case "multiRead":
      return {
        ...request,
        operations: request.operations.map((read) => ({ ...read, path: move(read.path) })),
      };
    case "getEphemerals":
      return { ...request, prefix: move(request.prefix) };
    case "setWatches":
      return {
        ...request,
        data: request.data.map(move),
        exists: request.exists.map(move),
        children: request.children.map(move),
        persistent: request.persistent.map(move),
        persistentRecursive: request.persistentRecursive.map(move),
      };
    case "whoAmI":
    case "addAuth":
    case "reconfig":
    case "closeSession":
      return request;
    default:
      return { ...request, path: move(request.path) };
  }
}

/** Three fields of a result have whole paths. `children` has only names, which need no translation. */
function toClientResponse(response: ZnodeResponse, folder: string): ZnodeResponse {
  if (response.error !== null) return response;
  const result = { ...response.result };
  const { path, results, ephemerals } = result;
  if (path !== undefined) result.path = toClientPath(path, folder);
  if (results !== undefined) result.results = results.map((each) => toClientSubResult(each, folder));
  if (ephemerals !== undefined) result.ephemerals = ephemerals.map((each) => toClientPath(each, folder));
  return { ...response, result };
}

/** Among the results of a multi, only that of a create has a path. */
function toClientSubResult(result: SubResult, folder: string): SubResult {
  return result.op === "create" ? { ...result, path: toClientPath(result.path, folder) } : result;
}
