import type { Action, Value } from "../../../model/index.ts";
import { encodeValue } from "../states/value-codec.ts";
import { showValue } from "../states/show-value.ts";
import {
  childOf,
  childrenOf,
  functionText,
  oneLine,
  parseExpression,
  returnsName,
  type FunctionText,
  type SyntaxNode,
} from "./syntax.ts";

/**
 * The conditions under which an action is taken with these parameters, as its text says them:
 * `now.role[s1] === "LEADING"`. Empty if it has none at its beginning, or if its text cannot be read.
 */
export function guardsOf(action: Action<unknown>, parameters: readonly Value[]): readonly string[] {
  const text = functionText(action.wrapped ?? action.effect);
  if (text === undefined) return [];
  // The first two parameters are the states.
  const names = new Map<string, string>();
  for (const [index, name] of text.parameters.slice(2).entries()) {
    const value = parameters[index];
    if (value !== undefined) names.set(name, showValue(encodeValue(value)));
  }
  return text.statements.flatMap((statement) => {
    if (statement.type === "VariableDeclaration") {
      for (const { id, init } of statement["declarations"] as readonly { id: SyntaxNode; init: SyntaxNode }[])
        if (id.type === "Identifier") names.set(id["name"] as string, substituteNames(init, text, names));
      return [];
    }
    return isGuard(statement) ? negate(childOf(statement, "test"), text, names) : [];
  });
}

/** `if (...) return disabled;` */
function isGuard(statement: SyntaxNode): boolean {
  if (statement.type !== "IfStatement" || statement["alternate"] !== null) return false;
  return returnsName(childOf(statement, "consequent"), "disabled");
}

/** The text that replaces each parameter and local constant. */
type Names = ReadonlyMap<string, string>;

const negatedOperators: { readonly [operator: string]: string } = {
  "===": "!==",
  "!==": "===",
  "<": ">=",
  ">=": "<",
  ">": "<=",
  "<=": ">",
};

/** What must be true for a condition to be false. Each part is a condition by itself. */
function negate(node: SyntaxNode, text: FunctionText, names: Names): readonly string[] {
  const left = childOf(node, "left");
  const right = childOf(node, "right");
  const operator = String(node["operator"]);
  if (node.type === "ParenthesizedExpression") return negate(childOf(node, "expression"), text, names);
  if (node.type === "LogicalExpression" && operator === "||")
    return [...negate(left, text, names), ...negate(right, text, names)];
  if (node.type === "LogicalExpression" && operator === "&&")
    return [[left, right].map((each) => conjunction(negate(each, text, names))).join(" || ")];
  if (node.type === "UnaryExpression" && operator === "!")
    return [substituteNames(childOf(node, "argument"), text, names)];
  const negated = node.type === "BinaryExpression" ? negatedOperators[operator] : undefined;
  return negated === undefined
    ? [prefixNot(substituteNames(node, text, names))]
    : [`${substituteNames(left, text, names)} ${negated} ${substituteNames(right, text, names)}`];
}

/** `!x.has(k)`, but `!(k in x)`. */
function prefixNot(condition: string): string {
  return outermostOperator(`!${condition}`) === "!" ? `!${condition}` : `!(${condition})`;
}

/** `a && b`, but `(a || b) && c`. */
function conjunction(conditions: readonly string[]): string {
  if (conditions.length === 1) return conditions[0]!;
  return conditions
    .map((each) => (outermostOperator(`${each} && true`) === "&&" ? each : `(${each})`))
    .join(" && ");
}

/** This takes text and not a node, because a name may have been replaced by a whole expression. */
function outermostOperator(expression: string): string | undefined {
  try {
    return parseExpression(expression)["operator"] as string | undefined;
  } catch {
    // A value is not always shown as valid JavaScript. The callers then add parentheses, which is always
    // safe.
    return undefined;
  }
}

/** The source of an expression, with names replaced by what they stand for. */
function substituteNames(node: SyntaxNode, { source }: FunctionText, names: Names): string {
  const replacements: { readonly start: number; readonly end: number; readonly value: string }[] = [];
  const visit = (each: SyntaxNode, bound: Names): void => {
    if (each.type === "Identifier") {
      const value = bound.get(each["name"] as string);
      if (value !== undefined) replacements.push({ start: each.start, end: each.end, value });
      return;
    }
    // A field's name is not a variable, and an inner function's parameters shadow the outer names.
    const isField = each.type === "MemberExpression" && each["computed"] !== true;
    const isFunction = each.type.includes("Function");
    const shadowed = isFunction ? (each["params"] as readonly SyntaxNode[]).map(({ name }) => name) : [];
    const inner =
      shadowed.length === 0 ? bound : new Map([...bound].filter(([name]) => !shadowed.includes(name)));
    for (const child of isField ? [childOf(each, "object")] : childrenOf(each)) visit(child, inner);
  };
  visit(node, names);

  let text = "";
  let at = node.start;
  for (const { start, end, value } of replacements) {
    text += source.slice(at, start) + value;
    at = end;
  }
  return oneLine(text + source.slice(at, node.end));
}
