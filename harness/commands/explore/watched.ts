import { compileFunction } from "node:vm";
import {
  decodeValue,
  encodeValue,
  showValue,
  type ShownExpressions,
} from "../../../checkers/models/index.ts";
import { equal, InputError, nameOf, type Model, type Value, messageOf } from "../../../model/index.ts";

/**
 * Compiles the expressions of `--watch`, such as `now.history[s1].length`. An expression can use the state
 * `now`, the function `equal`, and the model's identities by name. Throws InputError for one that is not
 * JavaScript.
 */
export function watchOf(model: Model<unknown>, expressions: readonly string[]): ShownExpressions {
  for (const expression of expressions) refuseBareVariable(expression, model);
  const identities = model.identities
    .flatMap(({ members }) => members)
    .filter((identity) => javaScriptName.test(nameOf(identity)));
  const parameters = ["now", "equal", ...identities.map(nameOf)];
  const watches = expressions.map((expression) => ({
    expression,
    evaluate: compile(expression, parameters),
  }));

  return (state) =>
    watches.map(({ expression, evaluate }) => {
      const result = showResult(() => evaluate(decodeValue(state), equal, ...identities));
      return `${expression} = ${result}`;
    });
}

const javaScriptName = /^[a-z_$][\w$]*$/i;

/** Throws InputError for `history[s1]` where the user means `now.history[s1]`. */
function refuseBareVariable(expression: string, model: Model<unknown>): void {
  const variables = Object.keys(model.initial[0] as object).filter((name) => name !== "now");
  const leadingName = /^\s*([\w$]+)/.exec(expression)?.[1] ?? "";
  if (variables.includes(leadingName))
    throw new InputError(
      `--watch '${expression}': a variable needs the prefix now.`,
      `write now.${expression.trim()}`,
    );
}

type CompiledExpression = (...given: unknown[]) => Value;

function compile(expression: string, parameters: string[]): CompiledExpression {
  try {
    // The newline keeps a trailing `//` comment from hiding the closing parenthesis.
    return compileFunction(`return (${expression}\n);`, parameters) as CompiledExpression;
  } catch (error) {
    throw new InputError(
      `--watch '${expression}': ${messageOf(error)}`,
      "expected an expression of now, such as now.history[s1].length",
      error,
    );
  }
}

function showResult(evaluate: () => Value): string {
  try {
    return showValue(encodeValue(evaluate()));
  } catch (error) {
    return `(${messageOf(error)})`;
  }
}
