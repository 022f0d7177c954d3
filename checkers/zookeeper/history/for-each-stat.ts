import type { Stat } from "../../../model/index.ts";
import { Step } from "./steps.ts";

/** Receives a Stat, its path, and the step whose response contains it. */
export type StatVisitor = (path: string, stat: Stat, step: Step) => void;

/** Calls `visit` for every Stat in a response. */
export function forEachStat(step: Step, visit: StatVisitor): void {
  const { op, stat } = step;
  if (op === "multi") forEachStatInMulti(step, visit);
  else if (stat !== undefined) visit(step.resultPath, stat, step);
}

/** A separate function, because a function that contains a closure allocates its context on every call. */
function forEachStatInMulti(step: Step, visit: StatVisitor): void {
  const { results, operations } = step;
  results?.forEach((result, i) => {
    if (result.op === "create" && result.stat !== undefined) visit(result.path, result.stat, step);
    else if (result.op === "setData") visit(operations[i]?.path ?? "", result.stat, step);
  });
}
