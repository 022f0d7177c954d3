import type { FileTable } from "../../../checkers/histories/readers/index.ts";
import { InputError } from "../../../model/errors.ts";
import type { Json } from "../../../model/index.ts";

/** The maximum nesting depth of lists and maps. The EDN reader has the same limit. */
const depthMax = 200;

/** The error to throw instead: a stack overflow can mean that a value of the history is nested too deeply. */
export function withDeepValue(error: unknown, history: FileTable): unknown {
  if (!(error instanceof RangeError)) return error;
  const { table } = history;
  const [event] = table.select((position) => isDeeper(table.valueAt(position), depthMax));
  if (event === undefined) return error;
  const what = `the value has more than ${depthMax} nested lists or maps`;
  return new InputError(`${history.locate(event)}: ${what}`, "use values with less nesting", error);
}

function isDeeper(value: Json, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return levels === 0 || Object.values(value).some((inner) => isDeeper(inner as Json, levels - 1));
}
