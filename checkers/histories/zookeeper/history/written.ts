import type { ZnodeCall } from "./calls.ts";

/** What a request does to one znode. */
export interface ZnodeWrite {
  readonly op: "create" | "delete" | "setData";
  /** With its sequence number, if the response has one. */
  readonly path: string;
  /** The mode of a create; otherwise "". */
  readonly mode: string;
}

/** The writes that a request or the parts of a multi ask for, whatever the outcome. */
export function writesOf(call: ZnodeCall): readonly ZnodeWrite[] {
  if (!call.isWrite) return [];
  return (call.op === "multi" ? call.operations : [call.writeRequest]).flatMap(
    (part, index): ZnodeWrite[] => {
      if (part.op === "delete" || part.op === "setData") return [{ op: part.op, path: part.path, mode: "" }];
      if (part.op !== "create") return [];
      const result = call.results?.[index];
      const path = result?.op === "create" ? result.path : call.createdPath || part.path;
      return [{ op: "create", path, mode: part.mode }];
    },
  );
}
