import type { Action, Value } from "../../../model/index.ts";
import { encodeValue } from "../states/value-codec.ts";
import { showValue } from "../states/show-value.ts";
import {
  childOf,
  childrenOf,
  functionText,
  oneLine,
  returnsName,
  type FunctionText,
  type SyntaxNode,
} from "./syntax.ts";

/**
 * The conditions under which an action is taken with these parameters, as its text says them: `now.role[s1] === "LEADING"`.
 * Empty if it has none at its beginning, or if its text cannot be read.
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
        if (id.type === "Identifier") names.set(id["name"] as string, shown(init, text, names));
      return [];
    }
    return refuses(statement) ? opposite(childOf(statement, "test"), text, names) : [];
  });
}

/** `if (...) return disabled;` */
function refuses(statement: SyntaxNode): boolean {
  if (statement.type !== "IfStatement" || statement["alternate"] !== null) return false;
  return returnsName(childOf(statement, "consequent"), "disabled");
}

type Names = ReadonlyMap<string, string>;

const opposites: { readonly [operator: string]: string } = {
  "===": "!==",
  "!==": "===",
  "<": ">=",
  ">=": "<",
  ">": "<=",
  "<=": ">",
};

/** What must be true for a condition to be false. Each part is a condition by itself. */
function opposite(node: SyntaxNode, text: FunctionText, names: Names): readonly string[] {
  const [left, right] = [childOf(node, "left"), childOf(node, "right")];
  const operator = String(node["operator"]);
  if (node.type === "ParenthesizedExpression") return opposite(childOf(node, "expression"), text, names);
  if (node.type === "LogicalExpression" && operator === "||")
    return [...opposite(left, text, names), ...opposite(right, text, names)];
  if (node.type === "LogicalExpression" && operator === "&&")
    return [[left, right].map((each) => opposite(each, text, names).join(" && ")).join(" || ")];
  if (node.type === "UnaryExpression" && operator === "!")
    return [shown(childOf(node, "argument"), text, names)];
  const turned = node.type === "BinaryExpression" ? opposites[operator] : undefined;
  return turned === undefined
    ? [`!${shown(node, text, names)}`]
    : [`${shown(left, text, names)} ${turned} ${shown(right, text, names)}`];
}

/** The source of an expression, with names replaced by what they stand for. */
function shown(node: SyntaxNode, { source }: FunctionText, names: Names): string {
  const found: { readonly start: number; readonly end: number; readonly value: string }[] = [];
  const visit = (each: SyntaxNode, bound: Names): void => {
    if (each.type === "Identifier") {
      const value = bound.get(each["name"] as string);
      if (value !== undefined) found.push({ start: each.start, end: each.end, value });
      return;
    }
    // Neither a field's name nor a function's own parameters are meant.
    const isField = each.type === "MemberExpression" && each["computed"] !== true;
    const isFunction = each.type.includes("Function");
    const own = isFunction ? (each["params"] as readonly SyntaxNode[]).map(({ name }) => name) : [];
    const inner = own.length === 0 ? bound : new Map([...bound].filter(([name]) => !own.includes(name)));
    for (const child of isField ? [childOf(each, "object")] : childrenOf(each)) visit(child, inner);
  };
  visit(node, names);
  let text = "";
  let at = node.start;
  for (const { start, end, value } of found) {
    text += source.slice(at, start) + value;
    at = end;
  }
  return oneLine(text + source.slice(at, node.end));
}
