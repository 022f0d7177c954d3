import type { Recoverable } from "../../../../model/index.ts";
import type { StatePath } from "../search/paths.ts";
import { conditionOn, type GraphCondition } from "./graph-condition.ts";
import type { StateGraph } from "./state-graph.ts";

/** The result for one `recoverable` property. */
export interface Recovery {
  readonly name: string;
  /** The number of states from which the goal must be reachable. */
  readonly requiredStates: number;
  /** The number of those from which it can be reached at best through states outside of the constraint. */
  readonly cutOff: number;
  /** The components that its conditions have read. */
  readonly reads: readonly number[];
  /**
   * The first of these states, breadth-first, from which the goal is not reachable, and the number of states
   * that are reachable from there.
   */
  readonly trap: { readonly path: StatePath; readonly states: number } | undefined;
}

const everywhere: GraphCondition = { holdsIn: () => true, reads: new Set() };

/**
 * Checks a `recoverable` property: from every reachable state that satisfies `from`, can a state that
 * satisfies `to` be reached? A backward search finds all states that can reach the goal.
 */
export function checkRecoverable(graph: StateGraph, { name, from, to }: Recoverable<unknown>): Recovery {
  const goal = conditionOn(graph, name, to);
  const premise = from === undefined ? everywhere : conditionOn(graph, name, from);
  const { steps } = graph;
  const canReachGoal = steps.ancestorsOf(graph.statesWhere(goal.holdsIn).toArray());

  // A state that can leave the constraint might reach the goal out there, so it does not count as a trap.
  const exits = graph.statesWhere((state) => !canReachGoal.has(state) && steps.hasStepOutside(state));
  const canLeave = steps.ancestorsOf(exits.toArray());

  const requiredStates = graph.statesWhere(premise.holdsIn);
  const failingStates = requiredStates.toArray().filter((state) => !canReachGoal.has(state));
  const cutOff = failingStates.filter((state) => canLeave.has(state)).length;
  const firstTrap = failingStates.find((state) => !canLeave.has(state));

  graph.audit();
  const reads = [...new Set([...goal.reads, ...premise.reads])];
  const result = { name, requiredStates: requiredStates.size, cutOff, reads };
  if (firstTrap === undefined) return { ...result, trap: undefined };
  return {
    ...result,
    trap: { path: graph.pathTo(firstTrap), states: steps.descendantsOf([firstTrap]).size },
  };
}
