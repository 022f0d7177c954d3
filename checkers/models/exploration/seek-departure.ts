import {
  canonical,
  disabled,
  equal,
  fixedLists,
  parameterFunctions,
  parameterLists,
  stateKey,
  successors,
  updating,
  type Action,
  type Model,
  type Value,
} from "../../../model/specification/index.ts";
import { explore } from "./explore.ts";
import { buildCounterexample, type Counterexample, type PathStep } from "./findings/counterexample.ts";
import { decodePath } from "./findings/departures.ts";
import type { Ending } from "./findings/result.ts";
import type { ExplorationOptions } from "./options.ts";
import { layoutOf } from "./states/layout.ts";

/*
 * A variant *departs* from its original in a state where the two have different steps. To find the nearest
 * such state, the engine explores both models in lockstep. That model has each variable twice, and the
 * invariant that the copies are equal. Until they differ, it has as many states as the variant.
 */

type State = { [variable: string]: unknown };

/** A shortest path on which a variant departs, or how the search has ended without one. */
export type DepartureSearch = { readonly path: Counterexample } | { readonly ending: Ending };

/**
 * Searches for the first departure of a model that has an `original`. The path is a walk of the variant. It
 * ends with the step that differs, or before a step that only the original has.
 */
export async function seekDeparture(
  variant: Model<unknown>,
  options: Pick<
    ExplorationOptions,
    "symmetry" | "deadline" | "memoryBytesMax" | "spill" | "signal" | "onProgress"
  >,
): Promise<DepartureSearch> {
  const original = variant.original!();
  const walk = (initial: unknown, steps: readonly PathStep[]): DepartureSearch => ({
    path: buildCounterexample(layoutOf(variant), "the variant's first departure", "walk", initial, steps),
  });
  const starts = new Set(original.initial.map((state) => stateKey(state)));
  const newStart = variant.initial.find((state) => !starts.has(stateKey(state)));
  if (newStart !== undefined || starts.size > variant.initial.length)
    return walk(newStart ?? variant.initial[0], []);

  const lockstep = inLockstep(variant, original);
  const { counterexample, ending } = await explore(lockstep, {
    ...options,
    audit: "sample",
  });
  if (counterexample === null) return { ending };

  const { states, taken } = decodePath(counterexample);
  const variables = Object.keys(variant.initial[0] as State);
  const initial = { ...copyIn(states[0], ofVariant, variables) };
  const steps: PathStep[] = [];
  for (const { action: name, parameters } of taken) {
    const next = successors(variant, steps.at(-1)?.state ?? initial).find(
      (each) => each.action === name && equal(each.parameters, parameters),
    );
    if (next !== undefined)
      steps.push({ ...next, action: variant.actions.find((each) => each.name === name)! });
  }
  return walk(initial, steps);
}

/** The prefixes of the two copies of a variable. */
const ofVariant = "variant ";
const ofOriginal = "original ";

function inLockstep(variant: Model<unknown>, original: Model<unknown>): Model<unknown> {
  const variables = Object.keys(variant.initial[0] as State);
  const twice = (name: string): readonly string[] => [ofVariant + name, ofOriginal + name];
  const sides = [
    { model: variant, view: (state: unknown) => copyIn(state, ofVariant, variables) },
    { model: original, view: (state: unknown) => copyIn(state, ofOriginal, variables) },
  ] as const;
  const names = new Set([...variant.actions, ...original.actions].map(({ name }) => name));
  const { name, parameters, identities, constraint, ghosts = [] } = variant;
  return {
    name,
    parameters,
    identities,
    initial: variant.initial.map((state) => ({
      ...Object.fromEntries(
        variables.flatMap((each) => twice(each).map((copy) => [copy, (state as State)[each]])),
      ),
      onlyOneHasStepped: false,
    })),
    actions: [...names].map((each) => actionInLockstep(each, sides)),
    ghosts: ghosts.flatMap(twice) as never[],
    ...(constraint && { constraint: (now) => constraint(sides[0].view(now)) }),
    invariants: [
      { name: "BothStep", parameters: [[]], holds: (now) => (now as State)["onlyOneHasStepped"] === false },
      {
        name: "SameState",
        parameters: variables.map(twice),
        holds: (now, one, other) =>
          equal((now as State)[one as string] as Value, (now as State)[other as string] as Value),
      },
    ],
  };
}

interface Side {
  readonly model: Model<unknown>;
  readonly view: (state: unknown) => State;
}

/** Takes the action in both models. It is enabled if either can take it. */
function actionInLockstep(name: string, sides: readonly Side[]): Action<unknown> {
  const present = sides.flatMap(({ model, view }) =>
    model.actions.filter((action) => action.name === name).map((action) => ({ action, view })),
  );
  const fixed = [
    ...new Map(
      present.flatMap(({ action }) => fixedLists(action)).map((list) => [canonical(list), list]),
    ).values(),
  ];
  const computed = present.flatMap(({ action, view }) =>
    (parameterFunctions(action) ?? []).map((lists) => (now: unknown) => lists(view(now))),
  );
  return {
    name,
    parameters: computed.length === 0 ? fixed : [() => fixed, ...computed],
    effect(now, next, ...parameters) {
      const steps = present.filter(({ action, view }) => {
        const before = view(now);
        const isOffered = parameterLists<unknown>(action, before).some((list) => equal(list, parameters));
        return isOffered && action.effect(before, view(next), ...parameters) !== disabled;
      });
      if (steps.length === 0) return disabled;
      if (steps.length < sides.length) (next as State)["onlyOneHasStepped"] = true;
    },
  };
}

/** One copy of the variables, under their own names. Reads and writes go to `both`. */
function copyIn(both: unknown, prefix: string, variables: readonly string[]): State {
  const state = both as State;
  const permit = (state as { [updating]?: (key: string, run: unknown) => unknown })[updating];
  const get = (key: string | symbol): unknown => {
    if (key === updating) return permit && ((name: string, run: unknown) => permit(prefix + name, run));
    return typeof key === "string" && variables.includes(key) ? state[prefix + key] : undefined;
  };
  return new Proxy<State>(
    {},
    {
      get: (_, key) => get(key),
      set: (_, key, value) => Reflect.set(state, prefix + String(key), value),
      has: (_, key) => variables.includes(key as string),
      ownKeys: () => [...variables],
      getOwnPropertyDescriptor: (_, key) =>
        variables.includes(key as string)
          ? { get: () => get(key), enumerable: true, configurable: true }
          : undefined,
    },
  );
}
