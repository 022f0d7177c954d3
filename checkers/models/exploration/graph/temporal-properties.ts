import type { TemporalProperty, Value } from "../../../../model/specification/index.ts";
import type { StatePath } from "../search/paths.ts";
import { BitSet } from "../states/bit-set.ts";
import { fairComponents } from "./fair-components.ts";
import { shortestFairLoop, type GraphLoop } from "./fair-loop.ts";
import { GraphFairness, type Conditions } from "./fairness.ts";
import { conditionOn } from "./graph-condition.ts";
import { SearchTree } from "./search-tree.ts";
import type { StateGraph } from "./state-graph.ts";
import { outside } from "./step-graph.ts";

/*
 * Every temporal operator is checked in one form. Some states *trigger* the property: the initial states for
 * `<>P`, those with P for `P ~> Q`, and all states for `[]<>P`. The property is then *pending* until a state
 * *fulfils* it. It is broken if a fair loop lies among the pending states. The counterexample is a *lasso*: a
 * path, followed by that loop.
 *
 * `<>[]P` is pending everywhere, and is broken by a fair loop with at least one state in which P is false.
 *
 * The notation is that of TLA+: `<>` is "eventually", `[]` "always", and `~>` "leads to". States and steps
 * are numbers in the graph.
 */

/** The result for one temporal property. */
export interface TemporalOutcome {
  readonly name: string;
  /** The number of states in which the temporal property was triggered. */
  readonly triggeredStates: number;
  /** The number of states in which it is pending and from which a step leads out of the model's bounds. */
  readonly leaving: number;
  /**
   * The number of those states from which every behaviour that fairness allows leaves the bounds. They were
   * not checked at all.
   */
  readonly cutOff: number;
  readonly counterexample: Lasso | undefined;
}

/**
 * A behaviour that breaks a temporal property for these parameters: after `loopAt` steps, the other steps
 * repeat forever.
 */
export interface Lasso {
  readonly path: StatePath;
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
  const fairness = new GraphFairness(graph.steps, conditions);
  const results = property.parameters.map((list) => checkForParameters(graph, fairness, property, list));

  const broken = results.flatMap((result) =>
    result.counterexample === undefined ? [] : [result.counterexample],
  );
  const lengthOf = ({ path }: Lasso): number => path.instances.length;
  return {
    name: property.name,
    triggeredStates: results.reduce((sum, { triggeredStates }) => sum + triggeredStates, 0),
    // One state can count for several parameter lists, so a sum could exceed the number of states.
    leaving: Math.max(0, ...results.map(({ leaving }) => leaving)),
    cutOff: Math.max(0, ...results.map(({ cutOff }) => cutOff)),
    counterexample: broken.toSorted((a, b) => lengthOf(a) - lengthOf(b))[0],
  };
}

function checkForParameters(
  graph: StateGraph,
  fairness: GraphFairness,
  property: TemporalProperty<unknown>,
  parameters: readonly Value[],
): Omit<TemporalOutcome, "name"> {
  const isFulfilled = conditionOn(graph, property.name, property.to, parameters).holdsIn;
  const mustStayTrue = property.operator === "eventually always";
  const triggers = findTriggers(graph, property, parameters);
  const pendingRegion = new PendingRegion(graph, triggers, (state) => mustStayTrue || !isFulfilled(state));

  // A loop breaks `<>[]P` only if it passes one of these states.
  const acceptingStates = mustStayTrue ? graph.statesWhere((state) => !isFulfilled(state)) : undefined;
  const query = { graph: graph.steps, fairness, acceptingStates };
  const components = fairComponents(query, pendingRegion.states);
  const loop = shortestFairLoop(query, components, (state) => pendingRegion.distanceOf(state));

  const exits = pendingRegion.states.toArray().filter((state) => graph.steps.hasStepOutside(state));
  const counts = { triggeredStates: triggers.size, leaving: exits.length };
  if (loop === undefined)
    return { ...counts, cutOff: countCutOff(graph, fairness, exits), counterexample: undefined };
  return { ...counts, cutOff: 0, counterexample: { ...pendingRegion.lassoWith(loop), parameters } };
}

function findTriggers(
  graph: StateGraph,
  { name, operator, from }: TemporalProperty<unknown>,
  parameters: readonly Value[],
): BitSet {
  if (from !== undefined) return graph.statesWhere(conditionOn(graph, name, from, parameters).holdsIn);
  if (operator === "eventually") return graph.statesWhere((state) => graph.parents.isInitial(state));
  return graph.statesWhere(() => true);
}

/**
 * Counts the *exits*, the pending states with a step out of the bounds, from which no fair loop can be
 * reached within the bounds. Other states need no test: if all fair behaviours from a pending state leave the
 * bounds before they fulfil the property, they leave through such an exit.
 */
function countCutOff(graph: StateGraph, fairness: GraphFairness, exits: Int32Array): number {
  if (exits.length === 0) return 0;

  const allStates = graph.statesWhere(() => true);
  const components = fairComponents({ graph: graph.steps, fairness }, allStates);
  // All states of a component reach each other, so one of them stands for all.
  const canReachFairLoop = graph.steps.ancestorsOf(components.map((component) => component[0]!));
  return exits.filter((state) => !canReachFairLoop.has(state)).length;
}

/**
 * The states in which a temporal property is pending, found by a breadth-first search from the triggering
 * states. The counterexample should be short as a whole, so distances count from the initial states: a
 * trigger at depth 5 joins the search when all states at a distance below 5 have been expanded.
 */
class PendingRegion {
  readonly states: BitSet;
  readonly #graph: StateGraph;
  readonly #isPending: (state: number) => boolean;
  readonly #distances: Int32Array;
  readonly #tree: SearchTree;
  readonly #queue: Int32Array;
  #expandedCount = 0;

  constructor(graph: StateGraph, triggers: BitSet, isPending: (state: number) => boolean) {
    this.states = new BitSet(graph.states);
    this.#graph = graph;
    this.#isPending = isPending;
    this.#distances = new Int32Array(graph.states);
    this.#tree = new SearchTree(graph.states);
    this.#queue = new Int32Array(graph.states);

    // States are numbered breadth-first, so the triggers come in the order of their depths.
    const depths = depthsOf(graph);
    for (const trigger of triggers.toArray()) {
      const depth = depths[trigger]!;
      this.#expandNearerThan(depth);
      if (this.#tryAdd(trigger, depth)) this.#tree.addRoot(trigger);
    }
    this.#expandNearerThan(Infinity);
  }

  /** The length of the shortest path from an initial state that ends here with the property pending. */
  distanceOf(state: number): number {
    return this.#distances[state]!;
  }

  #expandNearerThan(distanceLimit: number): void {
    const { steps } = this.#graph;
    while (this.#expandedCount < this.states.size) {
      const state = this.#queue[this.#expandedCount]!;
      const distance = this.distanceOf(state);
      if (distance >= distanceLimit) return;

      for (let step = steps.firstStep(state); step < steps.endStep(state); step++) {
        const target = steps.targetOf(step);
        if (target !== outside && this.#tryAdd(target, distance + 1))
          this.#tree.addChild(state, step, target);
      }
      this.#expandedCount++;
    }
  }

  /** Returns false if the state is known, or the property is not pending there. */
  #tryAdd(state: number, distance: number): boolean {
    if (this.states.has(state) || !this.#isPending(state)) return false;
    this.#queue[this.states.size] = state;
    this.#distances[state] = distance;
    this.states.add(state);
    return true;
  }

  /** Joins the path to a trigger, the path from there to the loop, and the loop. */
  lassoWith(loop: GraphLoop): Omit<Lasso, "parameters"> {
    const graph = this.#graph;
    const toLoop = this.#tree.pathTo(loop.start);
    const toTrigger = graph.pathTo(toLoop.root);
    const afterTrigger = [...toLoop.steps, ...loop.steps].map(
      (step) => graph.program.transitions.instances[graph.steps.instanceOf(step)]!,
    );

    return {
      path: { initial: toTrigger.initial, instances: [...toTrigger.instances, ...afterTrigger] },
      loopAt: toTrigger.instances.length + toLoop.steps.length,
    };
  }
}

/** Each state's distance from an initial state. A state has a greater number than its parent. */
function depthsOf({ states, parents }: StateGraph): Int32Array {
  const depths = new Int32Array(states);
  for (let state = 0; state < states; state++) {
    depths[state] = parents.isInitial(state) ? 0 : depths[parents.parentOf(state)]! + 1;
  }
  return depths;
}
