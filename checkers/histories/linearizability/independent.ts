import type { Json } from "../../../model/index.ts";
import { identityOf } from "../../../model/sequential/data-types/index.ts";
import type { PairedHistory } from "./operations.ts";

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
 * even for functions that take no argument: `read [key nil]` -> `[key value]`. Returns the positions of each
 * key's invocations. Keys are JSON, in order of first appearance. Returns undefined if the history does not
 * have this form.
 */
export function splitByIndependentKey(
  history: PairedHistory,
  isDeclared: boolean = false,
): ReadonlyMap<string, Int32Array> | undefined {
  const { events, invocations } = history;
  const byKey = new Map<number | string, number[]>();
  let isProven = isDeclared;

  for (let at = 0; at < invocations.length; at++) {
    const position = invocations[at]!;
    const argument = events.valueAt(position);
    const result = history.resultAt(position);
    if (!isTuple(argument)) return undefined;
    const key = identityOf(argument[0]);
    if (result !== undefined && !(isTuple(result) && identityOf(result[0]) === key)) return undefined;
    isProven ||= provesKey(events.functionAt(position), argument);

    const positions = byKey.get(key);
    if (positions === undefined) byKey.set(key, [position]);
    else positions.push(position);
  }
  if (!isProven) return undefined;
  return new Map([...byKey].map(([key, positions]) => [String(key), new Int32Array(positions)]));
}

/**
 * Plain values can be pairs too. Only `read [key nil]` and `cas [key [old new]]` prove that there is a key.
 */
function provesKey(f: string, [key, value]: readonly [Json, Json]): boolean {
  if (f === "cas") return isTuple(value) && !Array.isArray(key);
  return withoutArgument.has(f) && value === null;
}

function isTuple(value: Json | undefined): value is readonly [Json, Json] {
  return Array.isArray(value) && value.length === 2;
}
