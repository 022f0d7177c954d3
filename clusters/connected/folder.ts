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
      const operations = request.operations.map((request): SubRequest => ({
        ...request,
        path: move(request.path),
      }));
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

function toClientResponse(response: ZnodeResponse, folder: string): ZnodeResponse {
  const result = (each: SubResult): SubResult =>
    each.op === "create" ? { ...each, path: toClientPath(each.path, folder) } : each;
  if (response.error !== null) return response;
  const { path, results, ephemerals } = response.result;
  return {
    ...response,
    result: {
      ...response.result,
      ...(path === undefined ? {} : { path: toClientPath(path, folder) }),
      ...(results === undefined ? {} : { results: results.map(result) }),
      ...(ephemerals === undefined
        ? {}
        : { ephemerals: ephemerals.map((each) => toClientPath(each, folder)) }),
    },
  };
}
