import { type Acl, type TransactionBody, refusalIn } from "../../../model/sequential/znodes/index.ts";
import type { Step } from "../history/steps.ts";

/** What a write, or one part of a multi, did to one znode. */
export interface ZnodeEffect {
  readonly type: "created" | "deleted" | "data" | "acl";
  readonly path: string;
  /** The ACL that it set. A create without one is open to everybody. */
  readonly acl?: readonly Acl[] | undefined;
}

/** The effects of a logged transaction, in order. An error has none. */
export function effectsOfTransaction(body: TransactionBody): readonly ZnodeEffect[] {
  if (refusalIn(body) !== undefined) return [];
  switch (body.type) {
    case "multi":
      return body.transactions.flatMap(effectsOfTransaction);
    case "create":
    case "createContainer":
    case "createTTL":
      return [{ type: "created", path: body.path, acl: body.acl }];
    case "delete":
    case "deleteContainer":
      return [{ type: "deleted", path: body.path }];
    case "setData":
      return [{ type: "data", path: body.path }];
    case "setACL":
      return [{ type: "acl", path: body.path, acl: body.acl }];
    case "closeSession":
      return (body.paths ?? []).map((path) => ({ type: "deleted", path }));
    default:
      return [];
  }
}

/** The effects that a client's write has if it succeeds, in order. */
export function effectsOfWrite(step: Step): readonly ZnodeEffect[] {
  const parts = step.op === "multi" ? step.operations : [step.writeRequest];
  return parts.flatMap((part, index): ZnodeEffect[] => {
    if (part.op === "delete") return [{ type: "deleted", path: part.path }];
    if (part.op === "setData") return [{ type: "data", path: part.path }];
    if (part.op === "setACL") return [{ type: "acl", path: part.path, acl: part.acl }];
    if (part.op !== "create") return [];

    // Only the response has the full name of a sequential znode.
    const result = step.results?.[index];
    const path = result?.op === "create" ? result.path : step.createdPath;
    return [{ type: "created", path, acl: part.acl }];
  });
}
