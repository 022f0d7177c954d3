import { enables, type Conditions, type StepGraph } from "./fair-components.ts";
import { outside } from "./state-graph.ts";

/*
 * Builds the loop of a liveness counterexample. A loop through a whole fair component would be fair, but far
 * too long to read. So the search begins with the empty loop, finds a fairness condition that it breaks, and
 * adds a detour to the nearest step or state that satisfies the condition. It repeats that until the loop is
 * fair. The result is short, but not always the shortest.
 *
 * A *condition* is a set of steps that must not be put off forever. A loop that takes none of them breaks a
 * weak condition if all its states enable such a step, and a strong condition if any state does. A *fair
 * component* is a set of states that all reach each other, and through which a fair loop exists.
 */

/** A loop, as the numbers of its steps. Without steps, its state lasts forever. */
export interface GraphLoop {
  readonly start: number;
  readonly steps: readonly number[];
}

/** At most this many components are tried, and this many first states in each. */
const startsMax = 12;
/** In a large component fewer first states are tried, so that their searches visit about this many states. */
const statesToSearch = 200_000;

/**
 * Finds a short path to a loop that can repeat forever, and the loop. `components`: the states of such loops
 * (see `fairComponents`). `distance`: of each state from the beginning. `needed`: the loop must contain one
 * of these states.
 */
export function shortestFairLoop(
  graph: StepGraph,
  conditions: Conditions,
  components: readonly Int32Array[],
  distance: Int32Array,
  needed?: Uint8Array,
): GraphLoop | undefined {
  const builder = new LoopBuilder(graph, conditions, needed);
  const byDistance = (a: number, b: number): number => distance[a]! - distance[b]!;
  const nearestOf = (states: Int32Array): number => states.reduce((a, b) => (byDistance(b, a) < 0 ? b : a));
  const nearestComponents = components
    .map((component) => ({ entry: nearestOf(component), component }))
    .toSorted((a, b) => byDistance(a.entry, b.entry))
    .slice(0, startsMax);

  let best: GraphLoop | undefined;
  const lengthOf = ({ start, steps }: GraphLoop): number => distance[start]! + steps.length;
  for (const { component } of nearestComponents) {
    const startCount = Math.max(1, Math.min(startsMax, Math.floor(statesToSearch / component.length)));
    const nearest = component.toSorted(byDistance).slice(0, startCount);
    // A behaviour that stops is the easiest to read, so a state in which fairness allows that comes first.
    const stutteringStates = component.filter((state) => builder.unmetCondition(state, []) === undefined);
    const nearestStuttering = stutteringStates.length === 0 ? [] : [nearestOf(stutteringStates)];
    for (const start of [...nearestStuttering, ...nearest]) {
      if (best !== undefined && distance[start]! >= lengthOf(best)) continue;
      const loop = builder.from(start, component);
      if (best === undefined || lengthOf(loop) < lengthOf(best)) best = loop;
    }
  }
  return best;
}

/** What a loop must satisfy: the fairness condition with this number, or a visit to a state of `needed`. */
type Requirement = number | "needed-state";

class LoopBuilder {
  readonly #graph: StepGraph;
  readonly #conditions: Conditions;
  readonly #needed: Uint8Array | undefined;
  /** The states of the component at hand are marked with its number. */
  readonly #componentOf: Int32Array;
  #currentComponent = 0;
  /** By state: the number of the last search that reached it. So no array is cleared between searches. */
  readonly #reachedIn: Int32Array;
  /** By state: the step by which that search reached it, and the state before. */
  readonly #reachedBy: Int32Array;
  readonly #reachedFrom: Int32Array;
  #searches = 0;

  constructor(graph: StepGraph, conditions: Conditions, needed: Uint8Array | undefined) {
    this.#graph = graph;
    this.#conditions = conditions;
    this.#needed = needed;
    this.#componentOf = new Int32Array(graph.states);
    this.#reachedIn = new Int32Array(graph.states);
    this.#reachedBy = new Int32Array(graph.states);
    this.#reachedFrom = new Int32Array(graph.states);
  }

  /** A short fair loop from a state of a component. */
  from(start: number, component: Int32Array): GraphLoop {
    this.#currentComponent++;
    for (const state of component) this.#componentOf[state] = this.#currentComponent;
    // A tour satisfies all that is wanted. So each round adds a new requirement, and the rounds end.
    const wanted: Requirement[] = [];
    for (;;) {
      const steps = this.#tour(start, wanted);
      const unmetCondition = this.unmetCondition(start, steps);
      if (unmetCondition === undefined) return { start, steps };
      wanted.push(unmetCondition);
    }
  }

  /** The first condition that a loop breaks. */
  unmetCondition(start: number, steps: readonly number[]): Requirement | undefined {
    const states = [start, ...steps.map((step) => this.#graph.targets[step]!)];
    const needed = this.#needed;
    if (needed !== undefined && !states.some((state) => needed[state] === 1)) return "needed-state";
    return [...this.#conditions.strong.keys()].find((condition) => {
      if (steps.some((step) => this.#takes(step, condition))) return false;
      const isEnabled = (state: number): boolean => enables(this.#graph, this.#conditions, state, condition);
      return this.#conditions.strong[condition] === true ? states.some(isEnabled) : states.every(isEnabled);
    });
  }

  #takes(step: number, condition: number): boolean {
    return this.#conditions.ofInstance[this.#graph.instances[step]!]!.includes(condition);
  }

  /**
   * Goes from a state to the nearest place that satisfies a condition, on to that of the next one, and back.
   */
  #tour(start: number, wanted: readonly Requirement[]): readonly number[] {
    const steps: number[] = [];
    let at = start;
    const extendTo = (
      isGoalState: (state: number) => boolean,
      isGoalStep: (step: number) => boolean = () => false,
    ): void => {
      const path = this.#search(at, isGoalState, isGoalStep);
      steps.push(...path);
      at = path.length === 0 ? at : this.#graph.targets[path.at(-1)!]!;
    };

    for (const condition of wanted) {
      if (condition === "needed-state") extendTo((state) => this.#needed![state] === 1);
      else {
        // Taking its step satisfies any condition. A weak one is also satisfied where it is disabled.
        const isWeak = this.#conditions.strong[condition] !== true;
        extendTo(
          (state) => isWeak && !enables(this.#graph, this.#conditions, state, condition),
          (step) => this.#takes(step, condition),
        );
      }
    }
    extendTo((state) => state === start);
    return steps;
  }

  /** The steps of a shortest path within the component that ends in a goal state or with a goal step. */
  #search(
    from: number,
    isGoalState: (state: number) => boolean,
    isGoalStep: (step: number) => boolean,
  ): readonly number[] {
    this.#graph.throwIfStopped?.();
    if (isGoalState(from)) return [];
    const { first, targets } = this.#graph;
    const search = ++this.#searches;
    this.#reachedIn[from] = search;
    const queue = [from];
    const pathTo = (state: number): readonly number[] => {
      const path: number[] = [];
      for (let at = state; at !== from; at = this.#reachedFrom[at]!) path.push(this.#reachedBy[at]!);
      return path.toReversed();
    };

    for (const state of queue) {
      for (let step = first[state]!; step < first[state + 1]!; step++) {
        const to = targets[step]!;
        if (to === outside || this.#componentOf[to] !== this.#currentComponent) continue;
        if (isGoalStep(step)) return [...pathTo(state), step];
        if (this.#reachedIn[to] === search) continue;
        this.#reachedIn[to] = search;
        this.#reachedBy[to] = step;
        this.#reachedFrom[to] = state;
        if (isGoalState(to)) return pathTo(to);
        queue.push(to);
      }
    }
    throw new Error("a fair component in which a condition cannot be satisfied");
  }
}
