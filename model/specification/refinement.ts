import { draft, successors } from "./interpret.ts";
import type { Model, Now, StepProperty } from "./model.ts";
import { vacuous, type PropertyResult } from "./returned.ts";
import { ModelError } from "./model-error.ts";
import { freeze } from "./freeze.ts";
import { canonical, equal, fieldOrderOf, FiniteSet, type Value } from "./value.ts";
import { vocabulary, type Named } from "./vocabulary.ts";

/** The cache of abstract successors is emptied when it has this many states. */
const cachedStatesMax = 100_000;

type AbstractState = { readonly [variable: string]: Value };

interface Refinement<State> {
  /** The initial states of the detailed model. */
  readonly initial: readonly State[];
  /** The model that it implements, with its parameters: `twoPhaseCommit.build({ managers: 3 })`. */
  readonly abstract: Model<unknown>;
  /** The state of the abstract model that a detailed state stands for. Ghosts may be left out. */
  readonly of: (now: Now<State>) => { readonly [variable: string]: unknown };
}

/**
 * A step property that holds if a model implements a more abstract one: the model begins where the abstract
 * one does, and each step is a step of the abstract model or changes nothing there. TLA+'s
 * `Spec => Abstract!Spec`, without fairness.
 *
 * If `identities` of the detailed model are symmetric, those of the abstract one must be, too.
 */
export function refinement<State>(
  name: Named,
  { initial, abstract, of }: Refinement<State>,
): StepProperty<State> {
  if (!Array.isArray(initial) || !Array.isArray(abstract?.initial) || typeof of !== "function")
    throw new ModelError(
      "refinement expects { initial: your states, abstract: a built model, of: (now) => its state }",
    );
  const model = abstract as Model<AbstractState>;
  const example = model.initial[0]!;
  // Two abstract states count as the same if these variables are equal. `valuesOf` lists their values.
  const compared = Object.keys(example).filter((variable) => !model.ghosts?.includes(variable));
  const valuesOf = (state: AbstractState): Value => compared.map((variable) => state[variable]);
  const abstractState = (now: Now<State>): AbstractState => {
    const mapped = draft(of(now)) as AbstractState;
    const missing = compared.find((variable) => !Object.hasOwn(mapped, variable));
    if (missing !== undefined)
      throw new ModelError(`the mapping to ${abstract.name} lacks its variable ${missing}`);
    // The example supplies the ghosts that the mapping leaves out.
    return { ...example, ...mapped };
  };

  const starts = new FiniteSet(model.initial.map(valuesOf));
  const refinesInitialStates = initial.every((state) => starts.has(valuesOf(abstractState(state))));

  const abstractSuccessors = cachedSuccessors(model, valuesOf);

  const named =
    typeof name === "string" ? { name, meaning: `Every step is a step of ${abstract.name}.` } : name;
  return vocabulary<State>().stepProperty(named, (before, after): PropertyResult => {
    // A step property never sees an initial state on its own. So a wrong initial state fails every step.
    if (!refinesInitialStates) return false;
    const from = abstractState(before);
    const to = abstractState(after);
    const isStuttering = equal(valuesOf(from), valuesOf(to));
    return isStuttering ? vacuous : abstractSuccessors(from).has(valuesOf(to));
  });
}

/** Returns a function that gives the successors of an abstract state, each reduced by `valuesOf`. */
function cachedSuccessors(
  model: Model<AbstractState>,
  valuesOf: (state: AbstractState) => Value,
): (state: AbstractState) => FiniteSet<Value> {
  const cache = new Map<string, FiniteSet<Value>>();
  return (state) => {
    // The abstract model may depend on the order of fields by mistake. If the key ignored that order, the
    // cache would hide the mistake from the engine's audit.
    const key = `${canonical(valuesOf(state))} ${fieldOrderOf(state)}`;
    const known = cache.get(key);
    if (known !== undefined) return known;
    if (cache.size >= cachedStatesMax) cache.clear();
    const reached = new FiniteSet(successors(model, freeze(state)).map((step) => valuesOf(step.state)));
    cache.set(key, reached);
    return reached;
  };
}
