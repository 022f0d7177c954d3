import type { CreateMode, SubRequest, ZnodeRequest, ZnodeResult } from "../../model/index.ts";
import type { RecipeError, RecipeRequest, RecipeResponse, RecipeResult } from "../../model/recipes/index.ts";
import type { Performed } from "./session.ts";

/* Translates between the small requests and responses of model/recipes and those of a real session. */

type SubRecipeRequest = Extract<RecipeRequest, { op: "multi" }>["operations"][number];

/** A recipe's request as a session sends it. */
export function znodeRequest(request: RecipeRequest): ZnodeRequest {
  switch (request.op) {
    case "multi":
      return { op: "multi", operations: request.operations.map(subRequest) };
    case "exists":
    case "getData":
    case "getChildren": {
      const { op, path, watch } = request;
      return watch ? { op, path, watch } : { op, path };
    }
    default:
      return subRequest(request);
  }
}

function subRequest(request: SubRecipeRequest): SubRequest {
  if (request.op !== "create") return request;
  const { path, data, ephemeral, sequential } = request;
  const mode: CreateMode = `${ephemeral ? "ephemeral" : "persistent"}${sequential ? "-sequential" : ""}`;
  return { op: "create", path, data, mode };
}

const errors: ReadonlySet<string> = new Set<RecipeError>(["NoNode", "NodeExists", "BadVersion", "NotEmpty"]);

/**
 * The response in the form that recipes use; undefined if there was none, or one that recipes do not expect.
 */
export function responseOf(performed: Performed): RecipeResponse | undefined {
  if (performed.type === "ok") return resultOf(performed.response.result);
  if (performed.type !== "fail" || !errors.has(performed.error)) return undefined;
  return { error: performed.error as RecipeError };
}

/** A server's result in the form that recipes use. It has all fields, with placeholders for absent ones. */
export function resultOf({ path = "", data, stat, children = [] }: ZnodeResult): RecipeResult {
  return {
    error: null,
    path,
    data: data ?? "",
    version: stat?.version ?? -1,
    czxid: stat?.czxid ?? 0,
    children,
  };
}
