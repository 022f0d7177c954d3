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

/** The result for one temporal property. */
export interface Kept {
  readonly name: string;
  /** The number of states in which the temporal property was triggered. */
  readonly given: number;
  /** The number of states in which it was not kept yet and from which a step leads out of the model's bounds. */
  readonly leaving: number;
  /** The number of those states from which every behaviour that fairness allows leaves the bounds. They were not checked at all. */
  readonly cutOff: number;
  readonly broken: Broken | undefined;
}

/** A behaviour that breaks a temporal property for these parameters: after `loopAt` steps, the other steps repeat forever. */
export interface Broken {
  readonly path: Path;
  readonly loopAt: number;
  readonly parameters: readonly Value[];
}

/**
 * Checks a temporal property: looks for a behaviour that the model's fairness allows and that breaks the temporal property. Such a
 * behaviour ends in a loop, because there are finitely many states. The graph must have been made without symmetry and
 * without a view. As in TLC, only behaviours are checked that stay within the model's constraint. Whether a step is possible
 * does not depend on the constraint.
 */
export function checkTemporalProperty(
  graph: StateGraph,
  conditions: Conditions,
  property: TemporalProperty<unknown>,
): Kept {
  const results = property.parameters.map((list) => checkList(graph, conditions, property, list));
  const broken = results.flatMap((result) => (result.broken === undefined ? [] : [result.broken]));
  const lengthOf = ({ path }: Broken): number => path.instances.length;
  return {
    name: property.name,
    given: results.reduce((sum, { given }) => sum + given, 0),
    leaving: Math.max(0, ...results.map(({ leaving }) => leaving)),
    cutOff: Math.max(0, ...results.map(({ cutOff }) => cutOff)),
    broken: broken.toSorted((a, b) => lengthOf(a) - lengthOf(b))[0],
  };
}

function checkList(
  graph: StateGraph,
  conditions: Conditions,
  { name, operator, from, to }: TemporalProperty<unknown>,
  list: readonly Value[],
): Omit<Kept, "name"> {
  const condition = (holds: NonNullable<typeof from>): ((state: number) => boolean) =>
    graph.predicate(name, holds, list);
  const isKept = condition(to);
  const isGiven =
    from !== undefined ? condition(from) : operator === "eventually" ? isInitial(graph) : (): boolean => true;
  // A temporal property of "always" can be broken by a behaviour that satisfies it now and then.
  const isLasting = operator === "eventually always";
  const given: number[] = [];
  for (let state = 0; state < graph.states; state++) if (isGiven(state)) given.push(state);
  const open = new Open(graph, given, (state) => isLasting || !isKept(state));
  const needed = isLasting
    ? Uint8Array.from({ length: graph.states }, (_, s) => (isKept(s) ? 0 : 1))
    : undefined;
  const components = fairComponents(graph, conditions, open.region, needed);
  const loop = shortestFairLoop(graph, conditions, components, open.distance, needed);
  const { leaving } = open;
  return {
    given: given.length,
    leaving: leaving.length,
    cutOff: loop === undefined ? cutOffAmong(graph, conditions, leaving) : 0,
    broken: loop === undefined ? undefined : { ...open.behaviour(loop.start, loop.steps), parameters: list },
  };
}

/**
 * Counts the states from which no fair loop can be reached within the bounds. It is enough to look at states with a step out of the
 * bounds: if the temporal property is open in such a state and can neither be kept nor broken, the state leads to one of them.
 */
function cutOffAmong(graph: StateGraph, conditions: Conditions, leaving: readonly number[]): number {
  if (leaving.length === 0) return 0;
  const loops = fairComponents(graph, conditions, new Uint8Array(graph.states).fill(1));
  const staysWithin = graph.closure(
    loops.map((component) => component[0]!),
    true,
  );
  return leaving.filter((state) => staysWithin[state] === 0).length;
}

function isInitial({ parents }: StateGraph): (state: number) => boolean {
  return (state) => parents[2 * state]! < 0;
}

/** The states in which a temporal property was triggered and is not kept yet. */
class Open {
  readonly region: Uint8Array;
  /** The length of the shortest path on which the temporal property stays open, in steps from an initial state. */
  readonly distance: Int32Array;
  /** The states from which a step leads out of the bounds. */
  readonly leaving: number[] = [];
  readonly #graph: StateGraph;
  /** The step by which a state was met; -1 if the temporal property was triggered there. And the state before it. */
  readonly #metBy: Int32Array;
  readonly #metFrom: Int32Array;

  /** `given` must be in the order of the states' numbers. */
  constructor(graph: StateGraph, given: readonly number[], isOpen: (state: number) => boolean) {
    this.#graph = graph;
    const { states, first, targets, parents } = graph;
    this.region = new Uint8Array(states);
    this.distance = new Int32Array(states);
    this.#metBy = new Int32Array(states).fill(-1);
    this.#metFrom = new Int32Array(states);
    const depth = new Int32Array(states);
    for (let state = 0; state < states; state++) {
      const before = parents[2 * state]!;
      depth[state] = before < 0 ? 0 : depth[before]! + 1;
    }
    const queue: number[] = [];
    const meet = (state: number, distance: number, step: number, from: number): void => {
      if (this.region[state] === 1 || !isOpen(state)) return;
      this.region[state] = 1;
      this.distance[state] = distance;
      this.#metBy[state] = step;
      this.#metFrom[state] = from;
      queue.push(state);
    };
    let nextGiven = 0;
    for (let at = 0; at < queue.length || nextGiven < given.length;) {
      const start = given[nextGiven];
      // States are visited in the order of their distance, whether the temporal property is triggered there or was given before.
      if (start !== undefined && (at === queue.length || depth[start]! <= this.distance[queue[at]!]!)) {
        nextGiven++;
        meet(start, depth[start]!, -1, -1);
        continue;
      }
      const state = queue[at++]!;
      let leaves = false;
      for (let step = first[state]!; step < first[state + 1]!; step++) {
        const to = targets[step]!;
        if (to === outside) leaves = true;
        else meet(to, this.distance[state]! + 1, step, state);
      }
      if (leaves) this.leaving.push(state);
    }
  }

  /** A path to the loop, and the loop. */
  behaviour(start: number, loop: readonly number[]): Omit<Broken, "parameters"> {
    const { program, instances } = this.#graph;
    const way: number[] = [];
    let at = start;
    for (; this.#metBy[at]! >= 0; at = this.#metFrom[at]!) way.push(this.#metBy[at]!);
    const { initial, instances: before } = this.#graph.pathTo(at);
    const steps = [...way.toReversed(), ...loop].map(
      (step) => program.transitions.instances[instances[step]!]!,
    );
    return { path: { initial, instances: [...before, ...steps] }, loopAt: before.length + way.length };
  }
}

/** The fairness conditions of a model, for its instances. */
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
      const known = numbers.get(key);
      if (known !== undefined) return [known];
      numbers.set(key, strong.length);
      return [strong.push(kind === "strong") - 1];
    }),
  );
  return { strong, ofInstance };
}
