import { stateKey, successors, type Model, type Now } from "../../../model/specification/index.ts";
import type { Counterexample, PathStep } from "./counterexample.ts";

/** The largest number of states to look through. */
const statesMax = 20_000;

interface Visited {
  readonly state: unknown;
  readonly step: PathStep | undefined;
  readonly before: number;
  /** The states after it, without itself. */
  readonly next: number[];
}

/** How a path continues in a trap, and why it ends there. */
export interface IntoTrap {
  readonly steps: readonly PathStep[];
  readonly end: NonNullable<Counterexample["trap"]>;
}

/**
 * Continues a path from a state from which a goal is out of reach, on a shortest way to where nothing can happen any more.
 * There one sees what blocks.
 */
export function intoTrap(model: Model<unknown>, trapped: unknown): IntoTrap {
  const visited: Visited[] = [{ state: trapped, step: undefined, before: -1, next: [] }];
  const numbers = new Map([[stateKey(trapped), 0]]);
  for (let at = 0; at < visited.length; at++) {
    if (visited.length > statesMax) return { steps: [], end: "cut" };
    const { state, next } = visited[at]!;
    for (const { action: name, parameters, state: after } of successors(model, state)) {
      if (model.constraint?.(after as Now<unknown>) === false) continue;
      const key = stateKey(after);
      let number = numbers.get(key);
      if (number === undefined) {
        const action = model.actions.find((each) => each.name === name)!;
        number =
          visited.push({ state: after, step: { action, parameters, state: after }, before: at, next: [] }) -
          1;
        numbers.set(key, number);
      }
      if (number !== at) next.push(number);
    }
    if (next.length === 0) return { steps: pathTo(visited, at), end: "stuck" };
  }
  return { steps: pathTo(visited, firstThatRepeats(visited)), end: "repeats" };
}

function pathTo(visited: readonly Visited[], last: number): readonly PathStep[] {
  const steps: PathStep[] = [];
  for (let at = last; at > 0; at = visited[at]!.before) steps.unshift(visited[at]!.step!);
  return steps;
}

/**
 * The first state that comes again whatever happens. It lies in a strongly connected component that nothing leaves, and the
 * first component that Tarjan's algorithm completes is one (SIAM J. Comput. 1(2), 1972).
 */
function firstThatRepeats(visited: readonly Visited[]): number {
  const order = new Map<number, number>([[0, 0]]);
  const low: number[] = [0];
  const open: number[] = [0];
  const calls: { readonly at: number; edge: number }[] = [{ at: 0, edge: 0 }];
  for (;;) {
    const call = calls.at(-1)!;
    const { at } = call;
    const to = visited[at]!.next[call.edge++];
    if (to === undefined) {
      if (low[at] === order.get(at)) return Math.min(...open.slice(open.indexOf(at)));
      calls.pop();
      const { at: before } = calls.at(-1)!;
      low[before] = Math.min(low[before]!, low[at]!);
    } else if (order.has(to)) low[at] = Math.min(low[at]!, order.get(to)!);
    else {
      low[to] = order.size;
      order.set(to, order.size);
      open.push(to);
      calls.push({ at: to, edge: 0 });
    }
  }
}
