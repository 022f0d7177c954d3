import type { Stat } from "../../../../model/history/index.ts";
import { byteLength } from "../../../../model/sequential/znodes/index.ts";
import type { Step } from "./steps.ts";

/** Receives a Stat, its path, the step whose response contains it, and the data that were read with it. */
export type StatVisitor = (path: string, stat: Stat, step: Step, data?: string | null) => void;

export function forEachStat(step: Step, visit: StatVisitor): void {
  const { op, stat } = step;
  if (op === "multi" || op === "multiRead") forEachStatInParts(step, visit);
  else if (stat !== undefined) visit(step.resultPath, stat, step, step.dataRead);
}

/** A separate function, because a function that contains a closure allocates its context on every call. */
function forEachStatInParts(step: Step, visit: StatVisitor): void {
  (step.results ?? step.result.reads)?.forEach((result, at) => {
    if (!("stat" in result) || result.stat === undefined) return;
    const path = result.op === "create" ? result.path : (step.operations[at]?.path ?? "");
    visit(path, result.stat, step, result.op === "getData" ? result.data : undefined);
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
