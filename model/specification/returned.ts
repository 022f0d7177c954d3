import { ModelError } from "./model-error.ts";
import type { Value } from "./value.ts";

/*
 * What the functions of a model may return. Modules in JavaScript were not checked by a compiler. A value
 * that only looks like a result, such as `false` for an action that is not enabled, would lead to wrong
 * verdicts.
 *
 * The two symbols come from `Symbol.for`, so they stay the same if a model loads another copy of this module.
 */

/** Returned by an action that is not enabled in this state with these parameters. */
export const disabled: unique symbol = Symbol.for("zabcheck.disabled");

/** Returned by a property whose premise is false: it holds, but was not exercised. */
export const vacuous: unique symbol = Symbol.for("zabcheck.vacuous");

/** The result of a property on one state or step. */
export type PropertyResult = boolean | typeof vacuous;

/**
 * Whether an action was taken. Throws ModelError if its effect returned anything but `disabled` or nothing.
 */
export function isTaken(returned: unknown): boolean {
  if (returned === undefined) return true;
  if (returned === disabled) return false;
  const what = describeValue(returned);
  if (typeof returned === "boolean" || returned === null)
    throw new ModelError(
      `returned ${what}: return \`disabled\` if the action is not enabled, and nothing if it is taken`,
    );
  if (isPromise(returned)) throw new ModelError(`returned ${what}: an action must not be asynchronous`);
  // The likely cause is `(now, next) => (next.count = 1)`, which returns the assigned value.
  throw new ModelError(
    `returned ${what}: an action returns \`disabled\` or nothing (put what an arrow function does into braces)`,
  );
}

/** The result of a property. Throws ModelError for anything else. */
export function toPropertyResult(returned: unknown): PropertyResult {
  if (returned === true || returned === false || returned === vacuous) return returned;
  throw new ModelError(`returned ${describeValue(returned)}; expected true, false or \`vacuous\``);
}

/** The result of a condition. Throws ModelError for anything else. */
export function truthOf(returned: unknown): boolean {
  if (typeof returned === "boolean") return returned;
  throw new ModelError(`returned ${describeValue(returned)}; expected true or false`);
}

/** Parameter lists, as an array. Throws ModelError if they are something else. */
export function listsOf(given: unknown): readonly (readonly Value[])[] {
  const isIterable = typeof given === "object" && given !== null && Symbol.iterator in given;
  if (!isIterable)
    throw new ModelError(`expected parameter lists, such as [[0], [1]], instead of ${describeValue(given)}`);
  const lists = [...(given as Iterable<unknown>)];
  // `find` would not do, because the wrong element may itself be undefined.
  const wrong = lists.findIndex((list) => !Array.isArray(list));
  if (wrong >= 0) {
    const one = describeValue(lists[wrong]);
    throw new ModelError(
      `expected parameter lists, and ${one} is not a list: write [[0], [1]] for one parameter with the values 0 and 1, and [[]] for no parameters`,
    );
  }
  return lists as readonly (readonly Value[])[];
}

/** A value that should not be there, in a few words. */
function describeValue(value: unknown): string {
  if (typeof value === "function") return "a function";
  if (typeof value === "string") return JSON.stringify(value.slice(0, 40));
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return "an array";
  return isPromise(value) ? "a promise" : "an object";
}

function isPromise(value: unknown): boolean {
  return typeof value === "object" && value !== null && "then" in value;
}
