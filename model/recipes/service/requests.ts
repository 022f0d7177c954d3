/** The requests and replies of a recipe's client: the part of ZooKeeper's client API that recipes need. */

export type RecipeCreateRequest = {
  readonly op: "create";
  /** Ten digits are appended if it is sequential. */
  readonly path: string;
  readonly data: string;
  readonly ephemeral: boolean;
  readonly sequential: boolean;
};
/** Version -1 matches any version. */
export type RecipeWriteRequest =
  | RecipeCreateRequest
  | { readonly op: "delete"; readonly path: string; readonly version: number }
  | { readonly op: "setData"; readonly path: string; readonly data: string; readonly version: number };

export type ReadRequest = {
  readonly op: "exists" | "getData" | "getChildren";
  readonly path: string;
  readonly watch: boolean;
  /** Preceded by a sync on the same connection. */
  readonly sync: boolean;
};

export type RecipeCheckRequest = { readonly op: "check"; readonly path: string; readonly version: number };

/** All or nothing. */
export type MultiRequest = {
  readonly op: "multi";
  readonly operations: readonly (RecipeWriteRequest | RecipeCheckRequest)[];
};

export type RecipeRequest = RecipeWriteRequest | ReadRequest | MultiRequest;

export type RecipeError = "NoNode" | "NodeExists" | "BadVersion" | "NotEmpty";

/** What a server answers. An error is definite: the request had no effect. */
export type RecipeResponse = { readonly error: RecipeError } | RecipeResult;

/**
 * A successful response. It has the fields that ZooKeeper returns for the operation; the rest are empty:
 * `path` (the one really created) of create; `version` and `czxid` (from the Stat) of exists, getData and
 * setData; `data` of getData; `children` (names without their parent, in no guaranteed order) of getChildren.
 */
export type RecipeResult = {
  readonly error: null;
  readonly path: string;
  readonly data: string;
  /** -1 if the response has none. */
  readonly version: number;
  /** 0 if the response has none. */
  readonly czxid: number;
  readonly children: readonly string[];
};

/** The response that reports only success. */
export const done: RecipeResult = { error: null, path: "", data: "", version: -1, czxid: 0, children: [] };

export type RecipeWatchEvent = {
  readonly type: "NodeCreated" | "NodeDeleted" | "NodeDataChanged" | "NodeChildrenChanged";
  readonly path: string;
};

export function isRead(request: RecipeRequest): request is ReadRequest {
  return request.op === "exists" || request.op === "getData" || request.op === "getChildren";
}

/** create("/lock/n-", "", ephemeral sequential) */
export function requestWords(request: RecipeRequest | RecipeCheckRequest): string {
  const quoted = JSON.stringify;
  switch (request.op) {
    case "create": {
      const mode = `${request.ephemeral ? "ephemeral" : "persistent"}${request.sequential ? " sequential" : ""}`;
      return `create(${quoted(request.path)}, ${quoted(request.data)}, ${mode})`;
    }
    case "delete":
    case "check":
      return `${request.op}(${quoted(request.path)}${versionWords(request.version)})`;
    case "setData":
      return `setData(${quoted(request.path)}, ${quoted(request.data)}${versionWords(request.version)})`;
    case "multi":
      return `multi(${request.operations.map(requestWords).join("; ")})`;
    default:
      return `${request.sync ? "sync and " : ""}${request.op}(${quoted(request.path)}${request.watch ? ", watch" : ""})`;
  }
}

/**
 * Describes a response: the path created, the children, the data with its version, the Stat, or the error.
 */
export function responseWords(request: RecipeRequest, response: RecipeResponse): string {
  if (response.error !== null) return response.error;
  switch (request.op) {
    case "create":
      return JSON.stringify(response.path);
    case "getChildren":
      return `[${response.children.map((child) => JSON.stringify(child)).join(", ")}]`;
    case "getData":
      return `${JSON.stringify(response.data)} in version ${response.version}`;
    case "exists":
      return `it exists, czxid ${response.czxid}`;
    case "setData":
      return `version ${response.version}`;
    default:
      return "ok";
  }
}

function versionWords(version: number): string {
  return version === -1 ? "" : `, version ${version}`;
}
