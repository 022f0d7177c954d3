import {
  ModelError,
  conflictIn,
  joinedTo,
  possibleJoins,
  take,
  type Model,
  type Taken,
} from "../../../model/specification/index.ts";
import type { ViolatingPath } from "./findings/ended.ts";
import type { ExplorationResult } from "./findings/result.ts";
import { shortenPath } from "./findings/shorten.ts";
import type { ViolatedProperty } from "./findings/stepper.ts";
import type { TimedOptions } from "./options.ts";
import type { Instance } from "./steps/transitions.ts";

/*
 * Searches a model with joined steps (model/specification/joins.ts). Only the search knows of them: every
 * counterexample is a path of the model's single steps, so traces and pages need nothing else.
 */

/** After a violation among this many states, a search of single steps soon finds a shortest path to it. */
const repeatedStatesMax = 100_000;

/** Searches with all possible joins, and after each conflict again without those in it. */
export async function searchJoined(
  model: Model<unknown>,
  options: TimedOptions,
  search: (options: TimedOptions) => Promise<ExplorationResult>,
): Promise<ExplorationResult> {
  let joins = mayJoin(model, options) ? possibleJoins(model) : [];
  while (joins.length > 0) {
    let result: ExplorationResult;
    try {
      result = await search({ ...options, joins });
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      // If the model fails in another way, the search of single steps reports that.
      const conflict = conflictIn(error) ?? joins;
      joins = joins.filter((step) => !conflict.includes(step));
      continue;
    }
    if (result.counterexample !== null && result.distinct <= repeatedStatesMax) {
      const single = await search(options);
      if (single.counterexample !== null) return single;
    }
    // A step that is always joined is never an action of its own.
    const actions = result.actions.filter(({ name, generated }) => generated > 0 || !joins.includes(name));
    return { ...result, actions };
  }
  return search(options);
}

/** Joins keep what is reachable, but not its depth, deadlocks, or the model's own witnesses. A checkpoint does not record them. */
function mayJoin({ witnesses = [] }: Model<unknown>, options: TimedOptions): boolean {
  const { joinsSteps, mode, deadlock, depthMax, checkpoint, resume, properties = [] } = options;
  if (joinsSteps !== true || mode === "simulation" || deadlock === true) return false;
  return (
    (depthMax ?? checkpoint ?? resume) === undefined &&
    !witnesses.some(({ name }) => properties.includes(name))
  );
}

/** A path of the search with `joins`, as one of `model`, which has single steps. */
export async function inSingleSteps(
  model: Model<unknown>,
  violation: ViolatingPath,
  statesFound: number,
  options: TimedOptions,
): Promise<ViolatingPath> {
  const instances: Instance[] = [];
  let state = model.initial[violation.path.initial];
  const append = ({ action: name, parameters }: Taken): void => {
    const actionIndex = model.actions.findIndex((action) => action.name === name);
    const action = model.actions[actionIndex]!;
    // A model may stop where its history is finished, before the last joined steps.
    const next = take(action, state, parameters);
    if (next === undefined) return;
    instances.push({ action, actionIndex, parameters });
    state = next;
  };
  for (const { action, parameters } of violation.path.instances) {
    const before = state;
    const taken = { action: action.name, parameters };
    append(taken);
    joinedTo(model, options.joins ?? [], { before, after: state, taken }).forEach(append);
  }
  const single = { ...violation, path: { ...violation.path, instances } };
  if (statesFound <= repeatedStatesMax) return single;
  return shortenPath(model, single as ViolatingPath & ViolatedProperty, options);
}
