import { Session, type Debugger } from "node:inspector";
import { parseExpressionAt } from "acorn";
import {
  decodeValue,
  encodeValue,
  placeOfFunction,
  showValue,
  type Counterexample,
} from "../../../checkers/exploration/index.ts";
import type { Model, Now, Value } from "../../../model/index.ts";

/** What is false in a property at the end of a counterexample, and where the property and the last action are defined. */
export interface Why {
  /** The part of the property that is false: "now.counter === now.written". */
  readonly part: string | null;
  /** The values that the part refers to: ["now.counter", "1"]. */
  readonly values: readonly (readonly [expression: string, value: string])[];
  /** "lost-update.js:29" */
  readonly property: string | null;
  readonly action: string | null;
}

type Condition = (...given: readonly unknown[]) => unknown;

/** Undefined if there is no function to ask, as for a deadlock. */
export function whyBroken(model: Model<unknown>, counterexample: Counterexample): Why | undefined {
  const { property, kind, initial, steps } = counterexample;
  const last = steps.at(-1);
  const now = decodeValue(last?.state ?? initial) as Now<unknown>;
  const before = decodeValue(steps.at(-2)?.state ?? initial) as Now<unknown>;
  const taken = { action: last?.action ?? "", parameters: (last?.parameters ?? []).map(decodeValue) };
  const given = (list: readonly Value[]): readonly unknown[] =>
    kind === "step" ? [before, now, ...list, taken] : [now, ...list];
  const properties = kind === "step" ? model.stepProperties : kind === "invariant" ? model.invariants : [];
  const promise = model.temporalProperties?.find(({ name }) => kind === "temporal" && name === property);
  if (promise !== undefined)
    return { part: null, values: [], property: placeOfFunction(promise.to) ?? null, action: null };
  const broken = properties?.find(({ name }) => name === property);
  if (broken === undefined) return undefined;
  const holds = broken.holds as Condition;
  const list = broken.parameters.find((each) => holds(...given(each)) === false);
  const found = list === undefined ? undefined : falsePart(holds, given(list), kind === "step" ? 2 : 1);
  return {
    part: found?.part ?? null,
    values: found?.values ?? [],
    property: placeOfFunction(holds) ?? null,
    action: placeOfFunction(model.actions.find(({ name }) => name === last?.action)?.effect) ?? null,
  };
}

/** A part of a function's syntax tree. */
interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [field: string]: unknown;
}

const telling = "zabcheck.telling";
const valueMax = 300;

/**
 * Reruns a condition and pauses where it, or a function inside it, computes its result. At those points the parts of the
 * result can be evaluated, along with everything they refer to. `states` is the number of its arguments that are states.
 */
function falsePart(
  holds: Condition,
  given: readonly unknown[],
  states: number,
): Pick<Why, "part" | "values"> | undefined {
  const text = holds.toString();
  const tree = treeOf(`(${text})`);
  if (tree === undefined) return undefined;
  const results = resultsIn(tree);
  const session = new Session();
  session.connect();
  let told: string | undefined;
  const shared = globalThis as { [telling]?: unknown };
  let found: { readonly part: string; readonly values: Why["values"] } | undefined;
  let inner: Why["values"] = [];
  let stateNames: readonly string[] = [];
  try {
    session.post("Debugger.enable");
    const start = startOf(session, holds, text);
    if (start === undefined) return undefined;
    const stops = new Map<string, Result>();
    for (const result of results) {
      const location = start.locate(result.node.start - 1);
      session.post(
        "Debugger.setBreakpoint",
        { location },
        (_, set) => void stops.set(set?.breakpointId, result),
      );
    }
    shared[telling] = (value: Value): void => {
      const text = typeof value === "function" ? undefined : showValue(encodeValue(value));
      told = text !== undefined && text.length > valueMax ? `${text.slice(0, valueMax)}...` : text;
    };
    session.on("Debugger.paused", ({ params }) => {
      const { callFrameId } = params.callFrames[0]!;
      const result = stops.get(params.hitBreakpoints?.[0] ?? "");
      const source = (node: Node): string => text.slice(node.start - 1, node.end - 1);
      const evaluate = (expression: string): string | undefined => {
        told = undefined;
        session.post("Debugger.evaluateOnCallFrame", {
          callFrameId,
          expression: `globalThis[${JSON.stringify(telling)}](${expression})`,
        });
        return told;
      };
      // A nested function matters only if a single `false` from it decides the result, as in `every`.
      if (result !== undefined && (result.isOuter || (result.decides && found !== undefined))) {
        const part = narrowed(result.node, (node) => evaluate(source(node)) === "true");
        if (evaluate(source(part)) === "false") {
          if (result.isOuter) stateNames = result.parameters.slice(0, states).map(source);
          const expressions = new Set([...result.parameters, ...subjectsOf(part)].map(source));
          const values = [...expressions].flatMap((expression) => {
            const value = stateNames.includes(expression) ? undefined : evaluate(expression);
            return value === undefined ? [] : [[expression, value] as const];
          });
          const text = source(part).replaceAll(/\s+/g, " ");
          if (result.isOuter) found = { part: text, values };
          else inner = [...values, [text, "false"]];
        }
      }
      session.post("Debugger.resume");
    });
    holds(...given);
  } finally {
    session.disconnect();
    delete shared[telling];
  }
  return found === undefined ? undefined : { ...found, values: [...found.values, ...inner] };
}

/** Undefined for the text of a method or a built-in function, which is not an expression. */
function treeOf(text: string): Node | undefined {
  try {
    return parseExpressionAt(text, 0, { ecmaVersion: "latest", preserveParens: true }) as unknown as Node;
  } catch {
    return undefined;
  }
}

/** An expression whose value a function returns, and the function's parameters. */
interface Result {
  readonly node: Node;
  readonly parameters: readonly Node[];
  readonly isOuter: boolean;
  /** The function was passed to `every`, so the first false result is the last one. */
  readonly decides: boolean;
}

function resultsIn(root: Node): readonly Result[] {
  const results: Result[] = [];
  const visit = (node: Node, around: Omit<Result, "node">): void => {
    let inside = around;
    if (/Function/.test(node.type)) {
      const parameters = node["params"] as readonly Node[];
      inside = { ...around, parameters, isOuter: results.length === 0 && around.parameters.length === 0 };
      const body = node["body"] as Node;
      if (body.type !== "BlockStatement") results.push({ ...inside, node: body });
    }
    const returned = node.type === "ReturnStatement" ? (node["argument"] as Node | null) : null;
    if (returned !== null) results.push({ ...inside, node: returned });
    const callee = node["callee"] as Node | undefined;
    const name = (callee?.["property"] ?? callee) as Node | undefined;
    const decides = name?.["name"] === "every" || name?.["name"] === "forAll";
    for (const child of childrenOf(node))
      visit(child, /Function/.test(child.type) ? { ...inside, decides } : inside);
  };
  visit(root, { parameters: [], isOuter: true, decides: false });
  return results;
}

function childrenOf(node: Node): readonly Node[] {
  const isNode = (value: unknown): value is Node =>
    typeof value === "object" && value !== null && "type" in value;
  return Object.values(node).flat().filter(isNode);
}

/** The part of an expression that makes it false. */
function narrowed(node: Node, isTrue: (node: Node) => boolean): Node {
  const part = (field: string): Node => node[field] as Node;
  if (node.type === "ParenthesizedExpression") return narrowed(part("expression"), isTrue);
  if (node.type === "ConditionalExpression")
    return narrowed(part(isTrue(part("test")) ? "consequent" : "alternate"), isTrue);
  if (node.type !== "LogicalExpression" || node["operator"] !== "&&") return node;
  return narrowed(part(isTrue(part("left")) ? "right" : "left"), isTrue);
}

/** The values that an expression refers to: "now.history[s1].length". Functions and their contents are left out. */
function subjectsOf(node: Node): readonly Node[] {
  if (/Function|Literal/.test(node.type)) return [];
  if (node.type === "Identifier" || node.type === "MemberExpression") return [node];
  if (node.type !== "CallExpression") return childrenOf(node).flatMap(subjectsOf);
  const callee = node["callee"] as Node;
  const called = callee.type === "MemberExpression" ? subjectsOf(callee["object"] as Node) : [];
  return [...called, ...(node["arguments"] as readonly Node[]).flatMap(subjectsOf)];
}

/** Where a function's text begins in its script; undefined if it cannot be found. */
function startOf(
  session: Session,
  holds: Condition,
  text: string,
): { locate(offset: number): Debugger.Location } | undefined {
  const shared = globalThis as { [telling]?: unknown };
  shared[telling] = holds;
  let location: Debugger.Location | undefined;
  let script = "";
  session.post(
    "Runtime.evaluate",
    { expression: `globalThis[${JSON.stringify(telling)}]` },
    (_, { result }) => {
      const objectId = result.objectId ?? "";
      session.post("Runtime.getProperties", { objectId }, (_, { internalProperties }) => {
        const found = internalProperties?.find(({ name }) => name === "[[FunctionLocation]]");
        location = found?.value?.value as Debugger.Location | undefined;
      });
    },
  );
  if (location === undefined) return undefined;
  const { scriptId, lineNumber, columnNumber = 0 } = location;
  session.post(
    "Debugger.getScriptSource",
    { scriptId },
    (_, { scriptSource }) => void (script = scriptSource),
  );
  const lineStart = script.split("\n", lineNumber).reduce((sum, line) => sum + line.length + 1, 0);
  // The location is that of the parameters, which come after a name.
  const start = script.lastIndexOf(text, lineStart + columnNumber);
  if (start < 0) return undefined;
  return {
    locate: (offset) => {
      const lines = script.slice(0, start + offset).split("\n");
      return { scriptId, lineNumber: lines.length - 1, columnNumber: lines.at(-1)!.length };
    },
  };
}
