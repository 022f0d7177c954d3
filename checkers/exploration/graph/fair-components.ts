import { outside } from "./state-graph.ts";

/** A graph in which each step belongs to an instance of an action (see `StateGraph`). */
export interface StepGraph {
  readonly states: number;
  /** The steps from state `s` have the numbers from `first[s]` up to, but without, `first[s + 1]`. */
  readonly first: Int32Array;
  /** For each step: the state that it leads to, or `outside`, and its instance. */
  readonly targets: Int32Array;
  readonly instances: Int32Array;
  /** Called now and then. It throws an error if the checking must end. */
  readonly throwIfStopped?: () => void;
}

/** How many states are visited between two calls of `throwIfStopped`. */
const statesPerStopCheck = 2 ** 14;

/** Fairness conditions, numbered from 0. */
export interface Conditions {
  /** For each condition: whether it is strong. */
  readonly strong: readonly boolean[];
  /** For each instance: the conditions that its steps belong to. */
  readonly ofInstance: readonly (readonly number[])[];
}

/**
 * Finds the sets of states within `region` in which a behaviour can stay forever without breaking a fairness
 * condition. In each set, every state can be reached from every other one, and a behaviour that goes
 * everywhere again and again is fair. A set of one state can mean that nothing happens any more. `needed`: a
 * set must contain one of these states. `region` and `needed` have a 1 for each of their states.
 *
 * The strongly connected components come from Tarjan's algorithm (SIAM J. Comput. 1(2), 1972). If a component
 * never takes a step that strong fairness asks for, the states that enable the step are removed, and the rest
 * is divided again (Emerson & Lei, Modalities for model checking, Sci. Comput. Program. 8(3), 1987).
 *
 *     A <--> B <--> C --Exit--> (not in the region)
 *
 * If Exit is weakly fair, {A, B, C} is fair, because Exit is disabled again and again. If it is strongly
 * fair, a behaviour that keeps visiting C must take it. So C is removed, and {A, B} is the result.
 */
export function fairComponents(
  graph: StepGraph,
  conditions: Conditions,
  region: Uint8Array,
  needed?: Uint8Array,
): readonly Int32Array[] {
  const finder = new ComponentFinder(graph);
  const fair: Int32Array[] = [];
  const regions: Int32Array[] = [Int32Array.from(statesIn(region))];

  const checkComponent = (component: Int32Array): void => {
    if (needed !== undefined && !component.some((state) => needed[state] === 1)) return;
    const unmet = findUnmetConditions(graph, conditions, component, (to) => finder.isInLastComponent(to));
    if (unmet.length === 0) {
      fair.push(component);
      return;
    }
    // An unmet weak condition is enabled in every state of the component, so no part of it can be fair.
    if (unmet.some((condition) => conditions.strong[condition] !== true)) return;
    const rest = component.filter((state) =>
      unmet.every((condition) => !enables(graph, conditions, state, condition)),
    );
    if (rest.length > 0) regions.push(rest);
  };

  while (regions.length > 0) finder.forEachComponent(regions.pop()!, checkComponent);
  return fair;
}

/**
 * Tarjan's algorithm without recursion. Its arrays are allocated once, and serve for many regions of one
 * graph.
 */
class ComponentFinder {
  readonly #graph: StepGraph;
  readonly #arrays: {
    /** For each state: the number of its region or, once that is complete, of its component. */
    readonly group: Int32Array;
    /** For each state: when it was first visited, from 1; or 0. */
    readonly order: Int32Array;
    /** For each state: the least `order` of a state on the stack that it is known to reach. */
    readonly lowLink: Int32Array;
    /** For each state: the first step that was not followed yet. */
    readonly nextStep: Int32Array;
    /** The visited states whose component is not complete. */
    readonly stack: Int32Array;
    /** The states from the root to the current one. */
    readonly path: Int32Array;
  };
  #lastGroup = 0;

  constructor(graph: StepGraph) {
    const perState = (): Int32Array => new Int32Array(graph.states);
    this.#graph = graph;
    this.#arrays = {
      group: perState(),
      order: perState(),
      lowLink: perState(),
      nextStep: perState(),
      stack: perState(),
      path: perState(),
    };
  }

  /** True if the target of a step is in the component that `visit` has just got. */
  isInLastComponent(target: number): boolean {
    return target !== outside && this.#arrays.group[target] === this.#lastGroup;
  }

  /** Calls `visit` with each strongly connected component of the subgraph of these states. */
  forEachComponent(region: Int32Array, visit: (component: Int32Array) => void): void {
    const { first, targets } = this.#graph;
    const { group, order, lowLink, nextStep, stack, path } = this.#arrays;
    const regionGroup = this.#makeGroup(region);
    for (const state of region) {
      order[state] = 0;
      nextStep[state] = first[state]!;
    }

    let stackSize = 0;
    let depth = 0;
    let visited = 0;
    const enter = (state: number): void => {
      order[state] = lowLink[state] = ++visited;
      if (visited % statesPerStopCheck === 0) this.#graph.throwIfStopped?.();
      stack[stackSize++] = path[depth++] = state;
    };

    for (const root of region) {
      if (order[root] === 0) enter(root);
      while (depth > 0) {
        const state = path[depth - 1]!;
        if (nextStep[state]! < first[state + 1]!) {
          const to = targets[nextStep[state]!]!;
          nextStep[state]!++;
          // A complete component has left the region's group. So a visited state that passes is on the stack.
          if (to === outside || group[to] !== regionGroup) continue;
          if (order[to] === 0) enter(to);
          else lowLink[state] = Math.min(lowLink[state]!, order[to]!);
          continue;
        }

        // All steps from this state were followed.
        depth--;
        if (depth > 0) {
          const parent = path[depth - 1]!;
          lowLink[parent] = Math.min(lowLink[parent]!, lowLink[state]!);
        }
        if (lowLink[state] !== order[state]) continue;

        // The state is the root of a component, whose other states are above it on the stack.
        const component = stack.slice(stack.lastIndexOf(state, stackSize - 1), stackSize);
        stackSize -= component.length;
        this.#makeGroup(component);
        visit(component);
      }
    }
  }

  #makeGroup(states: Int32Array): number {
    const number = ++this.#lastGroup;
    for (const state of states) this.#arrays.group[state] = number;
    return number;
  }
}

/**
 * The conditions that are broken by a behaviour that visits each of these states again and again, and takes
 * all steps between them whose targets are `inside`.
 */
function findUnmetConditions(
  { first, targets, instances }: StepGraph,
  { strong, ofInstance }: Conditions,
  component: Int32Array,
  inside: (target: number) => boolean,
): readonly number[] {
  const taken = strong.map(() => false);
  // For each condition: how many states enable it. `lastState` keeps a state from counting twice.
  const enabledIn = strong.map(() => 0);
  const lastState = strong.map(() => -1);
  for (const state of component) {
    for (let step = first[state]!; step < first[state + 1]!; step++) {
      for (const condition of ofInstance[instances[step]!]!) {
        if (inside(targets[step]!)) taken[condition] = true;
        if (lastState[condition] === state) continue;
        lastState[condition] = state;
        enabledIn[condition]! += 1;
      }
    }
  }

  const isDemanded = (condition: number): boolean =>
    strong[condition] === true ? enabledIn[condition]! > 0 : enabledIn[condition] === component.length;
  return [...strong.keys()].filter((condition) => isDemanded(condition) && !taken[condition]);
}

/** Whether a step of a condition is possible in a state. A step out of the model's bounds is one, too. */
export function enables(
  { first, instances }: StepGraph,
  { ofInstance }: Conditions,
  state: number,
  condition: number,
): boolean {
  for (let step = first[state]!; step < first[state + 1]!; step++)
    if (ofInstance[instances[step]!]!.includes(condition)) return true;
  return false;
}

function* statesIn(region: Uint8Array): Iterable<number> {
  for (let state = 0; state < region.length; state++) if (region[state] === 1) yield state;
}
