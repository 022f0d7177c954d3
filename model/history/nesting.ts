import type { Json, JsonObject } from "../json.ts";

/** Checks recurse into values, so a history's lists and maps may be nested only this deeply. */
export const nestingMax: number = 200;

/** What is wrong with a value that is nested too deeply; undefined for any other. */
export function nestingProblem(value: Json): string | undefined {
  return isDeeper(value, nestingMax)
    ? `the value has more than ${nestingMax} nested lists or maps`
    : undefined;
}

function isDeeper(value: Json, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (levels === 0) return true;
  // Every event passes here, and a closure or Object.values would allocate.
  if (Array.isArray(value)) {
    for (const item of value as readonly Json[]) if (isDeeper(item, levels - 1)) return true;
    return false;
  }
  const fields = value as JsonObject;
  for (const key in fields) if (isDeeper(fields[key]!, levels - 1)) return true;
  return false;
}
