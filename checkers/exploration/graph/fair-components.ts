import { outside } from "./state-graph.ts";

/** A graph in which each step belongs to an instance of an action (see `StateGraph`). */
export interface StepGraph {
  readonly states: number;
  readonly first: Int32Array;
  readonly targets: Int32Array;
  readonly instances: Int32Array;
  /** Called now and then. It throws an error if the checking must end. */
  readonly look?: () => void;
}

/** How many states are visited between two looks. */
const statesALook = 2 ** 14;

/** Fairness conditions, numbered from 0. */
export interface Conditions {
  /** For each condition: whether it is strong. */
  readonly strong: readonly boolean[];
  /** For each instance: the conditions that its steps belong to. */
  readonly ofInstance: readonly (readonly number[])[];
}

/**
 * Finds the sets of states within `region` in which a behaviour can stay forever without breaking a fairness condition.
 * In each set, every state can be reached from every other one, and a behaviour that goes everywhere again and again is
 * fair. A set of one state can mean that nothing happens any more. `needed`: a set must contain one of these states.
 *
 * The strongly connected components come from Tarjan's algorithm (SIAM J. Comput. 1(2), 1972). If a component never takes a
 * step that strong fairness asks for, the states that enable the step are removed, and the rest is divided again
 * (Emerson & Lei, Modalities for model checking, Sci. Comput. Program. 8(3), 1987).
 */
export function fairComponents(
  graph: StepGraph,
  conditions: Conditions,
  region: Uint8Array,
  needed?: Uint8Array,
): readonly Int32Array[] {
  const { states, first, targets } = graph;
  /** The set that a state belongs to. Each set gets a new number when it is divided or found. */
  const set = new Int32Array(states);
  const order = new Int32Array(states);
  const low = new Int32Array(states);
  const next = new Int32Array(states);
  const open = new Int32Array(states);
  const calls = new Int32Array(states);
  const found: Int32Array[] = [];
  const todo: Int32Array[] = [Int32Array.from(statesIn(region))];
  let sets = 0;

  const divide = (within: Int32Array): void => {
    const number = ++sets;
    for (const state of within) {
      set[state] = number;
      order[state] = 0;
      next[state] = first[state]!;
    }
    let [opened, called, visited] = [0, 0, 0];
    const enter = (state: number): void => {
      order[state] = low[state] = ++visited;
      if (visited % statesALook === 0) graph.look?.();
      open[opened++] = calls[called++] = state;
    };
    for (const root of within) {
      if (order[root] !== 0) continue;
      enter(root);
      while (called > 0) {
        const state = calls[called - 1]!;
        if (next[state]! < first[state + 1]!) {
          const to = targets[next[state]!++]!;
          if (to === outside || set[to] !== number) continue;
          if (order[to] === 0) enter(to);
          else low[state] = Math.min(low[state]!, order[to]!);
          continue;
        }
        called--;
        if (called > 0) {
          const before = calls[called - 1]!;
          low[before] = Math.min(low[before]!, low[state]!);
        }
        if (low[state] !== order[state]) continue;
        const end = opened;
        while (open[--opened] !== state);
        evaluate(open.slice(opened, end));
      }
    }
  };

  const evaluate = (component: Int32Array): void => {
    const number = ++sets;
    for (const state of component) set[state] = number;
    if (needed !== undefined && !component.some((state) => needed[state] === 1)) return;
    const missing = unfairIn(graph, conditions, component, (to) => to !== outside && set[to] === number);
    if (missing.length === 0) found.push(component);
    // Weak fairness that a whole component breaks is broken by each part of it.
    if (missing.length === 0 || missing.some((condition) => conditions.strong[condition] !== true)) return;
    const rest = component.filter((state) =>
      missing.every((each) => !enables(graph, conditions, state, each)),
    );
    if (rest.length > 0) todo.push(rest);
  };

  for (let within = todo.pop(); within !== undefined; within = todo.pop()) divide(within);
  return found;
}

/**
 * The conditions that are broken by a behaviour that visits each of these states again and again, and takes all steps
 * between them whose targets are `inside`.
 */
function unfairIn(
  { first, targets, instances }: StepGraph,
  { strong, ofInstance }: Conditions,
  component: Int32Array,
  inside: (target: number) => boolean,
): readonly number[] {
  const taken = strong.map(() => false);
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
  return [...strong.keys()].filter(
    (each) => !taken[each] && enabledIn[each]! >= (strong[each] === true ? 1 : component.length),
  );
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
