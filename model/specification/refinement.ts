import { draft, successors } from "./interpret.ts";
import type { Model, Now, StepProperty } from "./model.ts";
import { vacuous, type PropertyResult } from "./returned.ts";
import { ModelError } from "./model-error.ts";
import { freeze } from "./freeze.ts";
import { canonical, equal, fieldOrderOf, FiniteSet, type Value } from "./value.ts";
import { vocabulary, type Named } from "./vocabulary.ts";

/** Successors that a refinement remembers: states of the abstract model. */
const rememberedMax = 100_000;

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
  const [example] = abstract.initial as readonly { readonly [variable: string]: Value }[];
  const compared = Object.keys(example!).filter((variable) => !abstract.ghosts?.includes(variable as never));
  const valuesOf = (state: object): Value =>
    compared.map((variable) => (state as { readonly [variable: string]: Value })[variable]);
  const abstractState = (now: Now<State>): object => {
    const mapped = draft(of(now)) as object;
    const missing = compared.find((variable) => !Object.hasOwn(mapped, variable));
    if (missing !== undefined)
      throw new ModelError(`the mapping to ${abstract.name} lacks its variable ${missing}`);
    return { ...example, ...mapped };
  };

  const starts = new FiniteSet(abstract.initial.map((state) => valuesOf(state as object)));
  const refinesInitialStates = initial.every((state) =>
    starts.has(valuesOf(abstractState(state as Now<State>))),
  );
  const remembered = new Map<string, FiniteSet<Value>>();
  const abstractSuccessors = (state: object): FiniteSet<Value> => {
    // The abstract model may depend on the order of fields. The audit can see that only if the order counts
    // here.
    const key = `${canonical(valuesOf(state))} ${fieldOrderOf(state as Value)}`;
    const known = remembered.get(key);
    if (known !== undefined) return known;
    if (remembered.size >= rememberedMax) remembered.clear();
    const next = successors(abstract, freeze(state as Value) as unknown);
    const reached = new FiniteSet(next.map((each) => valuesOf(each.state as object)));
    remembered.set(key, reached);
    return reached;
  };

  const named =
    typeof name === "string" ? { name, meaning: `Every step is a step of ${abstract.name}.` } : name;
  return vocabulary<State>().stepProperty(named, (before, after): PropertyResult => {
    if (!refinesInitialStates) return false;
    const from = abstractState(before);
    const to = abstractState(after);
    return equal(valuesOf(from), valuesOf(to)) ? vacuous : abstractSuccessors(from).has(valuesOf(to));
  });
}
