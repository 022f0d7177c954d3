import {
  buildModel,
  callOf,
  describeNext,
  describePath,
  nextSteps,
  pathOf,
  showCall,
  traceOf,
  violatedBy,
  walksOf,
  type DescribedPath,
  type LivenessViolation,
  type NextStep,
  type PathStep,
  type Trace,
  loadWithGuarantees,
} from "../../../checkers/models/index.ts";
import {
  InputError,
  stateKey,
  withProperties,
  type Model,
  type ModelDefinition,
  type Now,
  type Parameters,
} from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";

/*
 * Lets the user of a page step through a model. `follow` describes a path and the steps that can follow,
 * `wander` extends it at random, and `seek` extends it to a wanted state. None keeps any state: each builds
 * the model, and follows the path from its beginning.
 */

/** A model as the command line names it. */
export interface ChosenModel {
  readonly model: string;
  readonly variant?: string | undefined;
  readonly parameters: Parameters;
}

/** A path through a model. A step is known by its name and parameters: "CountEpoch(s1, s2)". */
export interface ChosenPath extends ChosenModel {
  /** The number of the initial state, from 0. */
  readonly initial: number;
  readonly steps: readonly string[];
  /** What a search has found out about its first steps. */
  readonly violation?: LivenessViolation | undefined;
}

export interface FollowedPath {
  readonly described: DescribedPath;
  /** What is possible after the first `at` steps. */
  readonly next: readonly NextStep[];
  /** The number of initial states. */
  readonly initials: number;
  /** The first step that is not possible and those after it. */
  readonly impossible: readonly string[];
  readonly trace: Trace;
}

/** How many states to search for the one that the user wants to see. */
const soughtStatesMax = 150_000;

/** Follows a path. Throws InputError if there is no such model. */
export async function follow(chosenPath: ChosenPath, at: number): Promise<FollowedPath> {
  const model = await modelOf(chosenPath);
  const { initial, steps } = takeSteps(model, chosenPath);
  const path = pathOf(model, initial, steps, chosenPath.violation);
  // The state after `at` steps, or after the last possible one. Index -1 gives the initial state.
  const here = steps[Math.min(at, steps.length) - 1]?.state ?? initial;
  return {
    described: describePath(model, path),
    next: nextSteps(model, here).map((step) => describeNext(model, here, step)),
    initials: model.initial.length,
    impossible: chosenPath.steps.slice(steps.length),
    // A signature depends on the source text of the model's functions, which differs in the page's bundle.
    trace: { ...traceOf(model, null, path), signature: "" },
  };
}

/** A path, extended by a random walk. */
export async function wander(
  chosenPath: ChosenPath,
  seed: number,
  length: number,
): Promise<readonly string[]> {
  const model = await modelOf(chosenPath);
  const { initial, steps } = takeSteps(model, chosenPath);
  const start = { ...model, initial: [steps.at(-1)?.state ?? initial] };
  const [path] = walksOf(start, { count: 1, seed, depthMax: length });
  const more = path?.steps.map(({ action, parameters }) => showCall(action, parameters)) ?? [];
  return [...chosenPath.steps.slice(0, steps.length), ...more];
}

/**
 * A path, extended by the shortest way to a state that matches a witness, reaches a goal or breaks a
 * property. Undefined if none of the states searched does.
 */
export async function seek(chosenPath: ChosenPath, property: string): Promise<readonly string[] | undefined> {
  const model = await modelOf(chosenPath);
  const { initial, steps } = takeSteps(model, chosenPath);
  const isFound = targetPredicate(model, property);
  const start = steps.at(-1)?.state ?? initial;
  const seen = new Set([stateKey(start)]);
  // A breadth-first search. The loop also visits what it appends to the queue.
  const queue: ReachedState[] = [{ state: start }];
  for (const reachedState of queue) {
    for (const step of nextSteps(model, reachedState.state)) {
      // This comes before the test for known states, because a step into one can still break a step property.
      if (isFound(reachedState.state, step)) return [...steps, ...stepsTo(reachedState), step].map(callOf);
      const key = stateKey(step.state);
      if (seen.has(key) || model.constraint?.(step.state as Now<unknown>) === false) continue;
      if (seen.size >= soughtStatesMax) return undefined;
      seen.add(key);
      queue.push({ state: step.state, via: { step, from: reachedState } });
    }
  }
  return undefined;
}

interface ReachedState {
  readonly state: unknown;
  /** Absent at the start of the search. */
  readonly via?: { readonly step: PathStep; readonly from: ReachedState };
}

function stepsTo(reachedState: ReachedState): readonly PathStep[] {
  const steps: PathStep[] = [];
  for (let { via } = reachedState; via !== undefined; via = via.from.via) steps.push(via.step);
  return steps.reverse();
}

async function modelOf({ model: name, variant, parameters }: ChosenModel): Promise<Model<unknown>> {
  const definition = models.find((definition) => definition.name === name);
  if (definition === undefined)
    throw new InputError(
      `The model ${name} is not part of zabcheck, so this page cannot run it.`,
      "Use zabcheck explore and its option --trace.",
    );
  const typed = typedParameters(definition, parameters);
  const withGuarantees = await loadWithGuarantees();
  return withGuarantees(
    buildModel(definition, { parameters: typed, ...(variant === undefined ? {} : { variant }) }),
  );
}

/** Parameters come from the page's URL as strings. This gives them the types that the model declares. */
function typedParameters({ parameters: declared }: ModelDefinition, givenParameters: Parameters): Parameters {
  const typed = (name: string, value: Parameters[string]): Parameters[string] => {
    const kind = declared[name]?.kind;
    if (kind === "integer") return Number(value);
    return kind === "flag" ? String(value) === "true" : String(value);
  };
  return Object.fromEntries(
    Object.entries(givenParameters).map(([name, value]) => [name, typed(name, value)]),
  );
}

/** The choices: the models with their parameters and seeded defects. */
export interface ModelOption {
  readonly name: string;
  readonly summary: string;
  readonly source: string | undefined;
  readonly parameters: ModelDefinition["parameters"];
  readonly variants: readonly {
    readonly name: string;
    readonly summary: string;
    readonly parameters: Parameters;
  }[];
}

export function offered(): readonly ModelOption[] {
  return models.map(({ name, summary, source, parameters, variants = {} }) => ({
    name,
    summary,
    source,
    parameters,
    variants: Object.entries(variants).map(([variant, declared]) => ({
      name: variant,
      summary: declared.summary,
      parameters: declared.parameters ?? {},
    })),
  }));
}

/** The states along the path, as far as its steps are possible. */
function takeSteps(
  model: Model<unknown>,
  { initial: number, steps: calls }: ChosenPath,
): { readonly initial: unknown; readonly steps: readonly PathStep[] } {
  const initial = model.initial[number] ?? model.initial[0];
  const steps: PathStep[] = [];
  for (const call of calls) {
    const step = nextSteps(model, steps.at(-1)?.state ?? initial).find((step) => callOf(step) === call);
    if (step === undefined) break;
    steps.push(step);
  }
  return { initial, steps };
}

function targetPredicate(
  model: Model<unknown>,
  property: string,
): (before: unknown, step: PathStep) => boolean {
  const witness = model.witnesses?.find(({ name }) => name === property);
  if (witness !== undefined) return (_, { state }) => witness.seen(state as Now<unknown>);
  const goal = model.recoverable?.find(({ name }) => name === property);
  if (goal !== undefined) return (_, { state }) => goal.to(state as Now<unknown>);
  const temporal = model.temporalProperties?.find(({ name }) => name === property);
  // Its goal may hold before anybody has asked for it. So this looks for the step that reaches it.
  if (temporal !== undefined)
    return (before, { state }) =>
      temporal.parameters.some(
        (list) =>
          !temporal.to(before as Now<unknown>, ...list) &&
          temporal.to(state as Now<unknown>, ...list) &&
          temporal.isGivenUp?.(state as Now<unknown>, ...list) !== true,
      );
  const restricted = withProperties(model, (name) => name === property);
  return (before, step) => violatedBy(restricted, before, step).length > 0;
}
