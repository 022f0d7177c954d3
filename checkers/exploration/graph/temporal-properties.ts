import {
  canonical,
  type Fairness,
  type TemporalProperty,
  type Value,
} from "../../../model/specification/index.ts";
import type { Path } from "../search/paths.ts";
import type { Instance } from "../steps/transitions.ts";
import { attempt } from "../steps/attempt.ts";
import { fairComponents, type Conditions } from "./fair-components.ts";
import { shortestFairLoop } from "./fair-loop.ts";
import { outside, type StateGraph } from "./state-graph.ts";

/*
 * Every temporal operator is checked in one form. Some states *trigger* the property: the initial states for
 * `<>P`, those with P for `P ~> Q`, and all states for `[]<>P`. The property is then *pending* until a state
 * *fulfils* it. It is broken if a fair loop lies among the pending states. The counterexample is a *lasso*: a
 * path, followed by that loop.
 *
 * `<>[]P` is pending everywhere, and is broken by a fair loop with at least one state in which P is false.
 *
 * The notation is that of TLA+: `<>` is "eventually", `[]` "always", and `~>` "leads to". States and steps
 * are numbers in the graph. An *instance* is an action with its parameters.
 */

/** The result for one temporal property. */
export interface TemporalOutcome {
  readonly name: string;
  /** The number of states in which the temporal property was triggered. */
  readonly triggered: number;
  /** The number of states in which it is pending and from which a step leads out of the model's bounds. */
  readonly leaving: number;
  /**
   * The number of those states from which every behaviour that fairness allows leaves the bounds. They were
   * not checked at all.
   */
  readonly cutOff: number;
  readonly broken: Lasso | undefined;
}

/**
 * A behaviour that breaks a temporal property for these parameters: after `loopAt` steps, the other steps
 * repeat forever.
 */
export interface Lasso {
  readonly path: Path;
  readonly loopAt: number;
  readonly parameters: readonly Value[];
}

/**
 * Checks a temporal property: looks for a behaviour that the model's fairness allows and that breaks the
 * temporal property. Such a behaviour ends in a loop, because there are finitely many states. The graph must
 * have been made without symmetry and without a view. As in TLC, only behaviours are checked that stay within
 * the model's constraint. Whether a step is possible does not depend on the constraint.
 */
export function checkTemporalProperty(
  graph: StateGraph,
  conditions: Conditions,
  property: TemporalProperty<unknown>,
): TemporalOutcome {
  const results = property.parameters.map((list) => checkForParameters(graph, conditions, property, list));
  const broken = results.flatMap((result) => (result.broken === undefined ? [] : [result.broken]));
  const lengthOf = ({ path }: Lasso): number => path.instances.length;
  return {
    name: property.name,
    triggered: results.reduce((sum, { triggered }) => sum + triggered, 0),
    leaving: Math.max(0, ...results.map(({ leaving }) => leaving)),
    cutOff: Math.max(0, ...results.map(({ cutOff }) => cutOff)),
    broken: broken.toSorted((a, b) => lengthOf(a) - lengthOf(b))[0],
  };
}

function checkForParameters(
  graph: StateGraph,
  conditions: Conditions,
  { name, operator, from, to }: TemporalProperty<unknown>,
  list: readonly Value[],
): Omit<TemporalOutcome, "name"> {
  const condition = (holds: NonNullable<typeof from>): ((state: number) => boolean) =>
    graph.predicate(name, holds, list);
  const isFulfilled = condition(to);
  let isTriggered: (state: number) => boolean = () => true;
  if (from !== undefined) isTriggered = condition(from);
  else if (operator === "eventually") isTriggered = isInitial(graph);

  const mustStayTrue = operator === "eventually always";
  const triggered: number[] = [];
  for (let state = 0; state < graph.states; state++) if (isTriggered(state)) triggered.push(state);
  const pending = new PendingRegion(graph, triggered, (state) => mustStayTrue || !isFulfilled(state));
  // A loop breaks `<>[]P` only if it passes one of these states.
  const needed = mustStayTrue
    ? Uint8Array.from({ length: graph.states }, (_, s) => (isFulfilled(s) ? 0 : 1))
    : undefined;

  const components = fairComponents(graph, conditions, pending.region, needed);
  const loop = shortestFairLoop(graph, conditions, components, pending.distance, needed);
  const { leaving } = pending;
  return {
    triggered: triggered.length,
    leaving: leaving.length,
    cutOff: loop === undefined ? countCutOff(graph, conditions, leaving) : 0,
    broken: loop === undefined ? undefined : { ...pending.lasso(loop.start, loop.steps), parameters: list },
  };
}

/**
 * Counts the states from which no fair loop can be reached within the bounds. It is enough to look at states
 * with a step out of the bounds: if the temporal property is pending in such a state and can be neither
 * fulfilled nor broken, the state leads to one of them.
 */
function countCutOff(graph: StateGraph, conditions: Conditions, leaving: readonly number[]): number {
  if (leaving.length === 0) return 0;
  const loops = fairComponents(graph, conditions, new Uint8Array(graph.states).fill(1));
  const staysWithin = graph.reachable(
    loops.map((component) => component[0]!),
    "backwards",
  );
  return leaving.filter((state) => staysWithin[state] === 0).length;
}

/** `parents` has the pair [state before, instance] for each state. Before an initial state comes -1. */
function isInitial({ parents }: StateGraph): (state: number) => boolean {
  return (state) => parents[2 * state]! < 0;
}

/** Each state's distance from an initial state. A state has a greater number than its parent. */
function depthsOf({ states, parents }: StateGraph): Int32Array {
  const depth = new Int32Array(states);
  for (let state = 0; state < states; state++) {
    const parent = parents[2 * state]!;
    depth[state] = parent < 0 ? 0 : depth[parent]! + 1;
  }
  return depth;
}

/** Stands for the step and the state before a state in which the property was triggered. */
const none = -1;

/**
 * The states in which a temporal property is pending, found by a breadth-first search from the triggering
 * states. The counterexample should be short as a whole, so a triggering state starts with its depth in the
 * graph, and not with 0. One at depth 5 joins the queue when the search has got to distance 5, or has run
 * dry.
 */
class PendingRegion {
  /** For each state: 1 if the property is pending there. */
  readonly region: Uint8Array;
  /**
   * The length of the shortest path on which the temporal property stays pending, in steps from an initial
   * state.
   */
  readonly distance: Int32Array;
  /** The states from which a step leads out of the bounds. */
  readonly leaving: number[] = [];
  readonly #graph: StateGraph;
  /** For each state: the step and the state from which the search reached it, or `none`. */
  readonly #reachedBy: Int32Array;
  readonly #reachedFrom: Int32Array;

  /** `triggered` must be in the order of the states' numbers. */
  constructor(graph: StateGraph, triggered: readonly number[], isPending: (state: number) => boolean) {
    this.#graph = graph;
    const { states, first: firstStep, targets } = graph;
    this.region = new Uint8Array(states);
    this.distance = new Int32Array(states);
    this.#reachedBy = new Int32Array(states).fill(none);
    this.#reachedFrom = new Int32Array(states);

    const depth = depthsOf(graph);
    const queue: number[] = [];
    const reach = (state: number, distance: number, step: number, from: number): void => {
      if (this.region[state] === 1 || !isPending(state)) return;
      this.region[state] = 1;
      this.distance[state] = distance;
      this.#reachedBy[state] = step;
      this.#reachedFrom[state] = from;
      queue.push(state);
    };

    let nextTriggered = 0;
    let head = 0;
    const isDue = (start: number): boolean =>
      head === queue.length || depth[start]! <= this.distance[queue[head]!]!;
    while (head < queue.length || nextTriggered < triggered.length) {
      const start = triggered[nextTriggered];
      if (start !== undefined && isDue(start)) {
        nextTriggered++;
        reach(start, depth[start]!, none, none);
        continue;
      }
      const state = queue[head++]!;
      let leaves = false;
      for (let step = firstStep[state]!; step < firstStep[state + 1]!; step++) {
        const to = targets[step]!;
        if (to === outside) leaves = true;
        else reach(to, this.distance[state]! + 1, step, state);
      }
      if (leaves) this.leaving.push(state);
    }
  }

  /** A path to the loop, and the loop. */
  lasso(start: number, loop: readonly number[]): Omit<Lasso, "parameters"> {
    const { program, instances } = this.#graph;
    const pendingSteps: number[] = [];
    let at = start;
    while (this.#reachedBy[at] !== none) {
      pendingSteps.push(this.#reachedBy[at]!);
      at = this.#reachedFrom[at]!;
    }
    const { initial, instances: before } = this.#graph.pathTo(at);
    const steps = [...pendingSteps.toReversed(), ...loop].map(
      (step) => program.transitions.instances[instances[step]!]!,
    );
    return {
      path: { initial, instances: [...before, ...steps] },
      loopAt: before.length + pendingSteps.length,
    };
  }
}

/**
 * Numbers the fairness conditions of a model. A declaration is one condition, unless its function `each`
 * divides the instances: then those with equal results share one, and those with undefined have none.
 */
export function conditionsOf(fairness: readonly Fairness[], instances: readonly Instance[]): Conditions {
  const strong: boolean[] = [];
  const numbers = new Map<string, number>();
  const ofInstance = instances.map(({ action, parameters }) =>
    fairness.flatMap(({ kind, actions, each }, index) => {
      if (!actions.includes(action.name)) return [];
      const part =
        each === undefined
          ? null
          : attempt(`the fairness of ${action.name}`, each, () => each(...parameters), parameters);
      if (part === undefined) return [];
      const key = `${index} ${canonical(part)}`;
      if (!numbers.has(key)) {
        numbers.set(key, strong.length);
        strong.push(kind === "strong");
      }
      return [numbers.get(key)!];
    }),
  );
  return { strong, ofInstance };
}
