import type { Stat } from "../../../../model/history/index.ts";
import { byteLength } from "../../../../model/sequential/znodes/index.ts";
import type { ZnodeCall } from "./calls.ts";

/** Receives a Stat, its path, the call whose response contains it, and the data that were read with it. */
export type StatVisitor = (path: string, stat: Stat, call: ZnodeCall, data?: string | null) => void;

export function forEachStat(call: ZnodeCall, visit: StatVisitor): void {
  const { op, stat } = call;
  if (op === "multi" || op === "multiRead") forEachStatInParts(call, visit);
  else if (stat !== undefined) visit(call.resultPath, stat, call, call.dataRead);
}

/** A separate function, because a function that contains a closure allocates its context on every call. */
function forEachStatInParts(call: ZnodeCall, visit: StatVisitor): void {
  (call.results ?? call.result.reads)?.forEach((result, at) => {
    if (!("stat" in result) || result.stat === undefined) return;
    const path = result.op === "create" ? result.path : (call.operations[at]?.path ?? "");
    visit(path, result.stat, call, result.op === "getData" ? result.data : undefined);
  });
}

/**
 * The number of bytes; undefined if a decoder has replaced invalid UTF-8. A capture has it after the hash.
 */
export function lengthOf(data: string | null): number | undefined {
  const hashed = data?.startsWith("#") === true ? /^#[\w-]{16}(?::(\d+))?$/.exec(data) : null;
  if (hashed !== null) return hashed[1] === undefined ? undefined : Number(hashed[1]);
  return data?.includes("\ufffd") === true ? undefined : byteLength(data);
}
