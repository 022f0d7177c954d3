import type { Recoverable } from "../../../model/index.ts";
import type { Path } from "../search/paths.ts";
import { outside, type StateGraph } from "./state-graph.ts";

/** The result for one `recoverable` property. */
export interface Recovery {
  readonly name: string;
  /** The number of states from which the goal must be reachable. */
  readonly required: number;
  /** The number of those from which it can be reached at best through states outside of the constraint. */
  readonly cutOff: number;
  /** The components that its conditions have read. */
  readonly reads: readonly number[];
  /**
   * The first of these states, breadth-first, from which the goal is not reachable, and the number of states
   * that are reachable from there.
   */
  readonly trap: { readonly path: Path; readonly states: number } | undefined;
}

/**
 * Checks a `recoverable` property: from every reachable state that satisfies `from`, can a state that
 * satisfies `to` be reached? A backward search finds all states that can reach the goal.
 */
export function checkRecoverable(graph: StateGraph, { name, from, to }: Recoverable<unknown>): Recovery {
  const isGoal = graph.predicate(name, to);
  const isRequired = from === undefined ? () => true : graph.predicate(name, from);
  const goals: number[] = [];
  for (let state = 0; state < graph.states; state++) if (isGoal(state)) goals.push(state);
  const canReach = graph.reachable(goals, "backwards");

  // A state that can leave the constraint might reach the goal out there, so it does not count as a trap.
  const leaves = (state: number): boolean =>
    graph.targets.subarray(graph.first[state], graph.first[state + 1]).includes(outside);
  const hasConstraint = graph.program.model.constraint !== undefined;
  const canLeave = graph.reachable(
    hasConstraint ? [...canReach.keys()].filter((state) => canReach[state] === 0 && leaves(state)) : [],
    "backwards",
  );

  let cutOff = 0;
  let required = 0;
  let trapped = -1;
  for (let state = 0; state < graph.states; state++) {
    if (!isRequired(state)) continue;
    required++;
    if (canReach[state] === 1) continue;
    if (canLeave[state] === 1) cutOff++;
    else if (trapped < 0) trapped = state;
  }

  graph.audit();
  const reads = [...graph.readBy.get(name)!];
  if (trapped < 0) return { name, required, cutOff, reads, trap: undefined };
  const states = graph.reachable([trapped], "forwards").reduce((sum, marked) => sum + marked, 0);
  return { name, required, cutOff, reads, trap: { path: graph.pathTo(trapped), states } };
}
