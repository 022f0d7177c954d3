import { canonical, type Fairness, type Value } from "../../../../model/specification/index.ts";
import { attempt } from "../steps/attempt.ts";
import type { Instance } from "../steps/transitions.ts";
import type { StepGraph } from "./step-graph.ts";

/** A set of steps that a behaviour must not put off forever. */
export interface FairnessCondition {
  /** Its position in `Conditions.all`. */
  readonly index: number;
  readonly isStrong: boolean;
}

/** The fairness conditions of a model. */
export interface Conditions {
  readonly all: readonly FairnessCondition[];
  /** For each instance: the conditions that its steps belong to. */
  readonly ofInstance: readonly (readonly FairnessCondition[])[];
}

/**
 * A declaration of fairness is one condition, unless its function `each` divides the instances into groups,
 * such as one for each server. Then each group is a condition.
 */
export function conditionsOf(declarations: readonly Fairness[], instances: readonly Instance[]): Conditions {
  const byKey = new Map<string, FairnessCondition>();

  const ofInstance = instances.map((instance) => {
    const conditions: FairnessCondition[] = [];
    for (const [position, declaration] of declarations.entries()) {
      const group = groupOf(instance, declaration);
      if (group === undefined) continue;

      const key = `${position} ${canonical(group)}`;
      const condition = byKey.get(key) ?? { index: byKey.size, isStrong: declaration.kind === "strong" };
      byKey.set(key, condition);
      conditions.push(condition);
    }
    return conditions;
  });

  return { all: [...byKey.values()], ofInstance };
}

/** Undefined if the declaration does not apply to the instance. */
function groupOf({ action, parameters }: Instance, { actions, each }: Fairness): Value {
  if (!actions.includes(action.name)) return undefined;
  if (each === undefined) return "all instances";
  return attempt(`the fairness of ${action.name}`, each, () => each(...parameters), parameters);
}

/** A loop must take a step of a strong condition if any state enables one, and of a weak one if all do. */
export function demandsStep(
  condition: FairnessCondition,
  enablingStates: number,
  loopStates: number,
): boolean {
  return condition.isStrong ? enablingStates > 0 : enablingStates === loopStates;
}

/** Relates the steps of a graph to the fairness conditions. */
export class GraphFairness {
  readonly conditions: readonly FairnessCondition[];
  readonly #graph: StepGraph;
  readonly #ofInstance: Conditions["ofInstance"];

  constructor(graph: StepGraph, { all, ofInstance }: Conditions) {
    this.conditions = all;
    this.#graph = graph;
    this.#ofInstance = ofInstance;
  }

  conditionsOfStep(step: number): readonly FairnessCondition[] {
    return this.#ofInstance[this.#graph.instanceOf(step)]!;
  }

  belongsTo(step: number, condition: FairnessCondition): boolean {
    return this.conditionsOfStep(step).includes(condition);
  }

  /** Whether a step of a condition is possible in a state. A step out of the model's bounds counts, too. */
  enables(state: number, condition: FairnessCondition): boolean {
    for (let step = this.#graph.firstStep(state); step < this.#graph.endStep(state); step++) {
      if (this.belongsTo(step, condition)) return true;
    }
    return false;
  }
}
