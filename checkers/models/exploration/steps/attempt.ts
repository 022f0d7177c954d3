import { inspect } from "node:util";
import { InputError, OperationError } from "../../../../model/errors.ts";
import { ModelError, type Value } from "../../../../model/specification/index.ts";
import { PackingOutgrown } from "../states/layout.ts";
import { showCall } from "../states/show-value.ts";
import { encodeValue } from "../states/value-codec.ts";
import { enterCall, leaveCall } from "../../../support/running-calls.ts";
import { isShippedPlace, placeOfError, placeOfFunction } from "./source-place.ts";
import { TrieConflict } from "./trie.ts";

export const dependsOnMore =
  "depends on something besides the state and its parameters, such as a clock, chance or a variable outside of the function";
export const changesInPlace = "changes a value of the state in place: make a new one instead";

/**
 * Calls `run`, which executes a function of the model, and turns an error into a ModelError. `author` is that
 * function as the user wrote it. It only serves to find a file and a line for the message.
 */
export function attempt<T>(name: string, author: unknown, run: () => T, parameters?: readonly Value[]): T {
  enterCall(name);
  try {
    return run();
  } catch (error) {
    throw failureOf(error, name, author, parameters);
  } finally {
    leaveCall();
  }
}

/**
 * Turns what a function of the model threw into a ModelError that names the function, its parameters, and its
 * place.
 */
export function failureOf(
  error: unknown,
  name: string,
  author: unknown,
  parameters?: readonly Value[],
): Error {
  // This is no failure: it tells the search to widen the fields of its packed states and to try again.
  if (error instanceof PackingOutgrown) return error;
  const place = placeOfError(error) ?? placeOfFunction(author);
  const call = parameters === undefined ? name : showCall(name, parameters.map(encodeValue));
  return new ModelError(`${call}: ${reasonOf(error)}`, { cause: error, place });
}

/**
 * Turns an error for which a model is to blame into an InputError: "lock.js:14: Release(c1): ...", with the
 * state below. Returns any other error unchanged. If a shipped model fails with a `variantFile`, the message
 * names that file.
 */
export function blameModel(model: string, error: unknown, variantFile?: string): unknown {
  if (error instanceof InputError || error instanceof OperationError) return error;
  const isModelError = error instanceof ModelError;
  // This is a bug in zabcheck. It keeps its stack trace, and the user is not told to correct the model.
  if (!isModelError && isFromZabcheck(error)) return error;
  const place = isModelError ? (error.place ?? placeOfError(error.cause)) : placeOfError(error);
  const isShipped = place === undefined || isShippedPlace(place);
  const details = isModelError && error.state.length > 0 ? ["the state there:", ...error.state] : [];
  return new InputError(
    `${(isShipped ? variantFile : undefined) ?? place ?? `the model ${model}`}: ${reasonOf(error)}`,
    variantFile === undefined ? "correct the model" : "correct the variant",
    error,
    details,
  );
}

/** zabcheck throws only instances of Error, with a stack. A user's bundled module has a data URL there. */
function isFromZabcheck(error: unknown): boolean {
  if (!(error instanceof Error) || !error.stack) return false;
  return !error.stack.includes("data:text/javascript");
}

/** V8's messages about frozen objects, such as "Cannot add property 0, object is not extensible". */
const frozenMessage = /read only property|not extensible|Cannot (?:delete|define|redefine) property/;

function reasonOf(error: unknown): string {
  if (!(error instanceof Error))
    return `threw ${typeof error === "string" ? error : inspect(error, { breakLength: Infinity })}`;
  // The cache has found that two calls read the same values, and yet behaved differently.
  if (error instanceof TrieConflict) return dependsOnMore;
  if (error instanceof TypeError && frozenMessage.test(error.message)) {
    return `${changesInPlace} (${error.message})`;
  }
  if (error.name === "DataCloneError") {
    return `structuredClone cannot copy a finite set, and need not, as sets never change (${error.message})`;
  }
  if (error instanceof RangeError && error.message.includes("call stack")) {
    return "does not end: a value contains itself, or a function recurses without end";
  }
  return error.message;
}
