import {
  canonical,
  stateKey,
  successors,
  type Model,
  type Successor,
  type Value,
} from "../../../../model/specification/index.ts";
import { enterCall, leaveCall, runModelUntil } from "../../../support/running-calls.ts";
import { decodeValue, encodeValue } from "../states/value-codec.ts";
import { changesBetween, type Counterexample } from "./counterexample.ts";
import { layoutOf, type Layout } from "../states/layout.ts";

/** A graph of states for Graphviz, and whether it contains all states. */
export interface Dot {
  readonly text: string;
  readonly states: number;
  readonly complete: boolean;
}

/** How a state was first reached. */
type Origin = { readonly kind: "initial" } | { readonly kind: "step"; readonly before: unknown };

/**
 * A graph of a model's states, breadth-first up to `statesMax` or the deadline. A node shows what the step that
 * found it changed; an edge is an action. A counterexample's path is red.
 */
export function dotOf(
  model: Model<unknown>,
  counterexample: Counterexample | null,
  statesMax: number,
  deadline: number = Infinity,
): Dot {
  const layout = layoutOf(model);
  const keysOnPath = pathKeys(counterexample);
  // A state's id is its index in `states`, which also serves as the queue of the search.
  const states: unknown[] = [];
  const ids = new Map<string, number>();
  const lines: string[] = [];

  /** The id of a state. A new state gets a node; undefined if there is no room for it. */
  const findOrAdd = (state: unknown, origin: Origin): number | undefined => {
    const key = stateKey(state);
    if (ids.has(key)) return ids.get(key);
    if (states.length >= statesMax) return undefined;

    const id = states.length;
    ids.set(key, id);
    states.push(state);
    const attributes = [`label=${quote(nodeLabel(layout, state, origin))}`];
    if (origin.kind === "initial") attributes.push("peripheries=2");
    if (keysOnPath.has(key)) attributes.push("color=red");
    lines.push(`  ${id} [${attributes.join(", ")}];`);
    return id;
  };

  for (const state of model.initial) findOrAdd(state, { kind: "initial" });
  const addAll = (): boolean => {
    let hasRoom = true;
    for (const [from, before] of states.entries()) {
      if (performance.now() > deadline) return false;
      for (const { action, parameters, state } of stepsFrom(model, before)) {
        const to = findOrAdd(state, { kind: "step", before });
        if (to === undefined) hasRoom = false;
        else lines.push(`  ${from} -> ${to} [label=${quote(edgeLabel(action, parameters))}];`);
      }
    }
    return hasRoom;
  };
  // Lines are only appended, so those of terminated work are still a graph.
  const complete = runModelUntil(deadline, addAll) === true;

  const text = [
    "digraph states {",
    "  node [shape=box, fontname=monospace, fontsize=9];",
    ...lines,
    "}",
    "",
  ].join("\n");
  return { text, states: ids.size, complete };
}

/** The search may have ended before this state, so a step from it may never return. */
function stepsFrom(model: Model<unknown>, state: unknown): readonly Successor<unknown>[] {
  enterCall("an action");
  try {
    // As in the search, no step is taken from a state outside the bounds.
    return model.constraint?.(state as never) === false ? [] : successors(model, state);
  } finally {
    leaveCall();
  }
}

/** An initial state is shown whole. Any other state shows only what its step has changed. */
function nodeLabel(layout: Layout, state: unknown, origin: Origin): string {
  if (origin.kind === "initial") return JSON.stringify(encodeValue(state as Value));
  const changes = changesBetween(layout, origin.before, state);
  return changes.map(({ entry, after }) => `${entry} = ${JSON.stringify(after)}`).join("\n");
}

function edgeLabel(action: string, parameters: readonly Value[]): string {
  return `${action}(${parameters.map(canonical).join(", ").replaceAll("@", "")})`;
}

function pathKeys(counterexample: Counterexample | null): ReadonlySet<string> {
  if (counterexample === null) return new Set();
  const states = [counterexample.initial, ...counterexample.steps.map(({ state }) => state)];
  return new Set(states.map((state) => stateKey(decodeValue(state))));
}

/** A string in the DOT language. There, `\l` ends a line and aligns it to the left. */
function quote(text: string): string {
  return `"${text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\l")}"`;
}
