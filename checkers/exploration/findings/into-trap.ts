import { stateKey, successors, type Model, type Now } from "../../../model/specification/index.ts";
import type { Counterexample, PathStep } from "./counterexample.ts";

/** The largest number of states to look through. */
const statesMax = 20_000;

interface Visited {
  readonly state: unknown;
  readonly step: PathStep | undefined;
  readonly before: number;
  /** The numbers of its successors, without its own. */
  readonly next: number[];
}

/** How a path continues in a trap, and why it ends there. */
export interface IntoTrap {
  readonly steps: readonly PathStep[];
  readonly end: NonNullable<Counterexample["trap"]>;
}

/**
 * Continues a path from a state that cannot reach a goal, by the fewest steps, to a state in which nothing
 * new can happen. That state shows the reader what blocks.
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
        number = visited.length;
        visited.push({ state: after, step: { action, parameters, state: after }, before: at, next: [] });
        numbers.set(key, number);
      }
      if (number !== at) next.push(number);
    }
    if (next.length === 0) return { steps: pathTo(visited, at), end: "stuck" };
  }
  return { steps: pathTo(visited, findRecurrentState(visited)), end: "repeats" };
}

function pathTo(visited: readonly Visited[], last: number): readonly PathStep[] {
  const steps: PathStep[] = [];
  for (let at = last; at > 0; at = visited[at]!.before) steps.unshift(visited[at]!.step!);
  return steps;
}

/**
 * The first state that comes again whatever happens. It lies in a strongly connected component that nothing
 * leaves, and the first component that Tarjan's algorithm completes is one (SIAM J. Comput. 1(2), 1972).
 */
function findRecurrentState(visited: readonly Visited[]): number {
  const order = new Map<number, number>([[0, 0]]);
  const lowLink: number[] = [0];
  const stack: number[] = [0];
  const calls: { readonly at: number; edge: number }[] = [{ at: 0, edge: 0 }];
  for (;;) {
    const call = calls.at(-1)!;
    const { at } = call;
    const to = visited[at]!.next[call.edge++];
    if (to === undefined) {
      if (lowLink[at] === order.get(at)) return Math.min(...stack.slice(stack.indexOf(at)));
      calls.pop();
      const { at: before } = calls.at(-1)!;
      lowLink[before] = Math.min(lowLink[before]!, lowLink[at]!);
    } else if (order.has(to)) lowLink[at] = Math.min(lowLink[at]!, order.get(to)!);
    else {
      lowLink[to] = order.size;
      order.set(to, order.size);
      stack.push(to);
      calls.push({ at: to, edge: 0 });
    }
  }
}
