import { compileFunction } from "node:vm";
import {
  decodeValue,
  encodeValue,
  showValue,
  type ShownExpressions,
} from "../../../checkers/exploration/index.ts";
import { equal, InputError, nameOf, type Model, type Value, messageOf } from "../../../model/index.ts";

/**
 * Expressions over `now`, in which identities are available by name: `now.history[s1].length`. Throws
 * InputError for one that is not JavaScript.
 */
export function watchOf(model: Model<unknown>, expressions: readonly string[]): ShownExpressions {
  const variables = Object.keys(model.initial[0] as object).filter((name) => name !== "now");
  const leadingName = (expression: string): string => /^\s*([\w$]+)/.exec(expression)?.[1] ?? "";
  const bare = expressions.find((expression) => variables.includes(leadingName(expression)));
  if (bare !== undefined)
    throw new InputError(`--watch '${bare}': a variable needs the prefix now.`, `write now.${bare.trim()}`);
  const identities = model.identities.flatMap(({ members }) => members);
  const names = identities.map(nameOf).filter((name) => /^[a-z_$][\w$]*$/i.test(name));
  const values = identities.filter((identity) => names.includes(nameOf(identity)));
  const functions = expressions.map((expression) => {
    try {
      return compileFunction(`return (${expression}\n);`, ["now", "equal", ...names]) as (
        ...given: unknown[]
      ) => Value;
    } catch (error) {
      const reason = messageOf(error);
      throw new InputError(
        `--watch '${expression}': ${reason}`,
        "expected an expression of now, such as now.history[s1].length",
        error,
      );
    }
  });
  return (state) =>
    functions.map(
      (evaluate, index) =>
        `${expressions[index]} = ${showResult(() => evaluate(decodeValue(state), equal, ...values))}`,
    );
}

function showResult(evaluate: () => Value): string {
  try {
    return showValue(encodeValue(evaluate()));
  } catch (error) {
    return `(${messageOf(error)})`;
  }
}
