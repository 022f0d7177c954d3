import type { Json } from "../../model/index.ts";
import type { TimedOperation } from "./operations.ts";

/** Functions that take no argument, so that in a history of one object their value is null. */
const withoutArgument: ReadonlySet<string> = new Set([
  "read",
  "dequeue",
  "pop",
  "delete-min",
  "acquire",
  "release",
  "drain",
  "generate",
]);

/**
 * Splits a history of Jepsen's independent keys (jepsen.independent). Each value is a tuple `[key value]`,
 * even for functions that take no argument: `read [key nil]` -> `[key value]`. Returns the operations of each
 * key with plain values. Keys are JSON, in order of first appearance. Returns undefined if the history does
 * not have this form.
 */
export function splitByIndependentKey(
  operations: readonly TimedOperation[],
  isDeclared: boolean = false,
): ReadonlyMap<string, readonly TimedOperation[]> | undefined {
  const byKey = new Map<string, TimedOperation[]>();
  const keys = new Map<Json, string>();
  let isCertain = isDeclared;
  for (const operation of operations) {
    const { f, argument, result } = operation;
    if (!isTuple(argument)) return undefined;
    const key = keys.get(argument[0]) ?? JSON.stringify(argument[0]);
    if (typeof argument[0] !== "object") keys.set(argument[0], key);
    const response = isTuple(result) ? result : undefined;
    const hasSameKey =
      response !== undefined && (response[0] === argument[0] || JSON.stringify(response[0]) === key);
    if (result !== undefined && !hasSameKey) return undefined;

    // Plain values can be pairs too. Only these two forms prove that the first element is a key.
    isCertain ||= withoutArgument.has(f) && argument[1] === null;
    isCertain ||= f === "cas" && isTuple(argument[1]) && !Array.isArray(argument[0]);
    const unwrapped = { ...operation, argument: argument[1] as Json, result: response?.[1] };
    const others = byKey.get(key);
    if (others === undefined) byKey.set(key, [unwrapped]);
    else others.push(unwrapped);
  }
  return isCertain ? byKey : undefined;
}

function isTuple(value: Json | undefined): value is readonly [Json, Json] {
  return Array.isArray(value) && value.length === 2;
}
