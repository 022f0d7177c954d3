import { enables, type Conditions, type StepGraph } from "./fair-components.ts";
import { outside } from "./state-graph.ts";

/** A loop, as the numbers of its steps. Without steps, its state lasts forever. */
export interface GraphLoop {
  readonly start: number;
  readonly steps: readonly number[];
}

/** The largest number of places at which a loop may begin that are tried. In a large component there are fewer. */
const startsMax = 12;
const statesToSearch = 200_000;

/**
 * Finds a short path to a loop that can repeat forever, and the loop. `components`: the states of such loops (see
 * `fairComponents`). `distance`: of each state from the beginning. `needed`: the loop must contain one of these states.
 */
export function shortestFairLoop(
  graph: StepGraph,
  conditions: Conditions,
  components: readonly Int32Array[],
  distance: Int32Array,
  needed?: Uint8Array,
): GraphLoop | undefined {
  const loops = new Loops(graph, conditions, needed);
  const near = (a: number, b: number): number => distance[a]! - distance[b]!;
  const starts = components
    .map((component) => component.reduce((a, b) => (near(b, a) < 0 ? b : a)))
    .map((start, index) => ({ start, component: components[index]! }))
    .toSorted((a, b) => near(a.start, b.start))
    .slice(0, startsMax);
  let best: GraphLoop | undefined;
  const lengthOf = ({ start, steps }: GraphLoop): number => distance[start]! + steps.length;
  for (const { component } of starts) {
    const most = Math.max(1, Math.min(startsMax, Math.floor(statesToSearch / component.length)));
    const nearest = component.toSorted(near).slice(0, most);
    // Nothing is easier to read than a behaviour that stops.
    const still = component.filter((state) => loops.missing(state, []) === undefined);
    const stopped = still.length === 0 ? [] : [still.reduce((a, b) => (near(b, a) < 0 ? b : a))];
    for (const start of [...stopped, ...nearest]) {
      if (best !== undefined && distance[start]! >= lengthOf(best)) continue;
      const loop = loops.from(start, component);
      if (best === undefined || lengthOf(loop) < lengthOf(best)) best = loop;
    }
  }
  return best;
}

/** The number that stands for `needed` among the conditions. */
const aNeededState = -1;

class Loops {
  readonly #graph: StepGraph;
  readonly #conditions: Conditions;
  readonly #needed: Uint8Array | undefined;
  /** The states of the component at hand are marked with its number. */
  readonly #member: Int32Array;
  #members = 0;
  /** For each state that the present search has met: the number of the search, and the step that led there. */
  readonly #metIn: Int32Array;
  readonly #metBy: Int32Array;
  readonly #metFrom: Int32Array;
  #searches = 0;

  constructor(graph: StepGraph, conditions: Conditions, needed: Uint8Array | undefined) {
    this.#graph = graph;
    this.#conditions = conditions;
    this.#needed = needed;
    this.#member = new Int32Array(graph.states);
    this.#metIn = new Int32Array(graph.states);
    this.#metBy = new Int32Array(graph.states);
    this.#metFrom = new Int32Array(graph.states);
  }

  /** A short loop from a state of a component. It satisfies the conditions that it would break otherwise. */
  from(start: number, component: Int32Array): GraphLoop {
    this.#members++;
    for (const state of component) this.#member[state] = this.#members;
    const wanted: number[] = [];
    for (;;) {
      const steps = this.#tour(start, wanted);
      const missing = this.missing(start, steps);
      if (missing === undefined) return { start, steps };
      wanted.push(missing);
    }
  }

  /** The first condition that a loop breaks. */
  missing(start: number, steps: readonly number[]): number | undefined {
    const states = [start, ...steps.map((step) => this.#graph.targets[step]!)];
    if (this.#needed !== undefined && !states.some((state) => this.#needed![state] === 1))
      return aNeededState;
    return [...this.#conditions.strong.keys()].find((condition) => {
      if (steps.some((step) => this.#takes(step, condition))) return false;
      const isEnabled = (state: number): boolean => enables(this.#graph, this.#conditions, state, condition);
      return this.#conditions.strong[condition] === true ? states.some(isEnabled) : states.every(isEnabled);
    });
  }

  #takes(step: number, condition: number): boolean {
    return this.#conditions.ofInstance[this.#graph.instances[step]!]!.includes(condition);
  }

  /** Goes from a state to the nearest place that satisfies a condition, on to that of the next one, and back. */
  #tour(start: number, wanted: readonly number[]): readonly number[] {
    const steps: number[] = [];
    let at = start;
    const go = (isThere: (state: number) => boolean, isIt: (step: number) => boolean): void => {
      const way = this.#search(at, isThere, isIt);
      steps.push(...way);
      at = way.length === 0 ? at : this.#graph.targets[way.at(-1)!]!;
    };
    for (const condition of wanted) {
      if (condition === aNeededState)
        go(
          (state) => this.#needed![state] === 1,
          () => false,
        );
      else {
        const isWeak = this.#conditions.strong[condition] !== true;
        go(
          (state) => isWeak && !enables(this.#graph, this.#conditions, state, condition),
          (step) => this.#takes(step, condition),
        );
      }
    }
    go(
      (state) => state === start,
      () => false,
    );
    return steps;
  }

  /** A shortest way within the component to such a state, or over such a step. */
  #search(
    from: number,
    isThere: (state: number) => boolean,
    isIt: (step: number) => boolean,
  ): readonly number[] {
    this.#graph.look?.();
    if (isThere(from)) return [];
    const { first, targets } = this.#graph;
    const search = ++this.#searches;
    this.#metIn[from] = search;
    const queue = [from];
    const wayTo = (state: number): readonly number[] => {
      const way: number[] = [];
      for (let at = state; at !== from; at = this.#metFrom[at]!) way.push(this.#metBy[at]!);
      return way.toReversed();
    };
    for (const state of queue) {
      for (let step = first[state]!; step < first[state + 1]!; step++) {
        const to = targets[step]!;
        if (to === outside || this.#member[to] !== this.#members) continue;
        if (isIt(step)) return [...wayTo(state), step];
        if (this.#metIn[to] === search) continue;
        this.#metIn[to] = search;
        this.#metBy[to] = step;
        this.#metFrom[to] = state;
        if (isThere(to)) return wayTo(to);
        queue.push(to);
      }
    }
    throw new Error("a fair component in which a condition cannot be satisfied");
  }
}
