import { withAddedPresentation } from "./added-presentation.ts";
import { nameOf, type Client, type Identity, type IdentitySet, type Server } from "./identity.ts";
import { ModelError } from "./model-error.ts";
import {
  parameterFunctions,
  type Action,
  type Fairness,
  type Model,
  type Now,
  type Parameters,
  type Variant,
  type Watch,
} from "./model.ts";
import { disabled } from "./returned.ts";
import type { Value } from "./value.ts";
import { vocabulary, type Vocabulary } from "./vocabulary.ts";

/** What a variant adds to a model over `Base`. `Added` has its new variables. */
export interface Additions<Base, Added> extends Pick<
  Model<Base & Added>,
  "invariants" | "stepProperties" | "temporalProperties" | "recoverable" | "witnesses" | "constraint"
> {
  /** Their initial values. One that starts as an empty list for each pair of identities holds messages. */
  readonly variables?: Added;
  readonly actions?: readonly Action<Base & Added>[];
  /** By the name of one of the model's actions: what follows in the same step. `disabled` forbids that step. */
  readonly after?: { readonly [action: string]: AddedEffect<Base & Added> };
  /** By default, each added action that is no fault is weakly fair, for each of its parameter lists. */
  readonly fairness?: readonly Fairness[];
  /** By the name of an added action or property: what has happened, in the state after the step. */
  readonly sentences?: { readonly [name: string]: AddedSentence<Base & Added> };
  /** A few words for a server or client in the picture of a state, such as "has a lease". */
  readonly label?: Methods<Base & Added>["label"];
}

/** As methods, these accept functions that declare the types of their parameters. */
interface Methods<State> {
  effect(this: void, now: Now<State>, next: State, ...parameters: readonly Value[]): void | typeof disabled;
  sentence(this: void, now: Now<State>, ...parameters: readonly Value[]): string;
  label(this: void, now: Now<State>, of: Identity): string | false | undefined;
}
type AddedEffect<State> = Methods<State>["effect"];
type AddedSentence<State> = Methods<State>["sentence"];

/** What a variant's `adds` gets: the vocabulary, and the model's constants. A set that it lacks is empty. */
export interface AddingTo<State> extends Vocabulary<State> {
  readonly servers: IdentitySet<Server>;
  readonly clients: IdentitySet<Client>;
  readonly parameters: Parameters;
}

/** A variant that adds variables, steps and properties to any model (docs/variants.md). */
export interface Adding<Base, Added = object> extends Variant {
  readonly adds?: (model: AddingTo<Base & Added>) => Additions<Base, Added>;
}

type State = object;
export type AnyVariant = Adding<State>;
type AnyAdditions = Additions<State, State>;

const properties = ["invariants", "stepProperties", "temporalProperties", "recoverable"] as const;
const lists = [...properties, "witnesses", "actions", "fairness"] as const;
const fields: readonly string[] = [...lists, "variables", "after", "constraint", "sentences", "label"];

/** Calls `adds`. Throws ModelError for what it cannot return, because no compiler may have checked it. */
export function additionsTo(model: Model<unknown>, adds: NonNullable<AnyVariant["adds"]>): AnyAdditions {
  // Where one client of a recipe has a role of its own, the model's identities have only the others.
  const { participants } = (model.recipe ?? {}) as { participants?: { all: IdentitySet<Identity> } };
  const sets = participants === undefined ? model.identities : [participants.all];
  const setOf = <I extends Identity>(prefix: string): IdentitySet<I> =>
    (sets.find(({ members }) => members.some((each) => nameOf(each).startsWith(prefix))) ?? {
      kind: "identities",
      members: [],
      symmetric: false,
    }) as IdentitySet<I>;
  const { parameters } = model;
  const additions = adds({ ...vocabulary<State>(), servers: setOf("s"), clients: setOf("c"), parameters });
  if (typeof additions !== "object" || additions === null)
    throw new ModelError(`'adds' must return a record with some of: ${fields.join(", ")}`);
  requireKnown("'adds' returns", Object.keys(additions), fields);
  const notList = lists.find((name) => !Array.isArray(additions[name] ?? []));
  if (notList !== undefined) throw new ModelError(`the added '${notList}' must be a list`);
  const taken = Object.keys(additions.variables ?? {}).find((name) => name in (model.initial[0] as State));
  if (taken !== undefined) throw new ModelError(`it has a variable '${taken}' already: rename the added one`);
  return additions;
}

function requireKnown(what: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new ModelError(`${what} the unknown '${unknown}'; there are: ${known.join(", ")}`);
}

/**
 * A reduction joins steps, or forgets what they leave. An added step could come in between, and an added
 * property could fail there. Only variables and their bound cannot tell. So the model has single steps, of
 * which a search may join some again (joins.ts).
 */
export function needsSingleSteps(additions: AnyAdditions): boolean {
  return (
    changesSteps(additions) || [...properties, "witnesses" as const].some((name) => additions[name]?.length)
  );
}

function changesSteps({ actions = [], after = {} }: AnyAdditions): boolean {
  return actions.length + Object.keys(after).length > 0;
}

/** The model with the added variables, which nothing changes. */
export function withVariables(model: Model<unknown>, { variables }: AnyAdditions): Model<unknown> {
  return { ...model, initial: model.initial.map((state) => ({ ...(state as State), ...variables })) };
}

/** Throws ModelError if the additions name what the model lacks. */
export function withAdditions(base: Model<unknown>, additions: AnyAdditions): Model<unknown> {
  const model = withVariables(base, additions) as Model<State>;
  const { after = {}, constraint, sentences = {} } = additions;
  const actions = additions.actions ?? [];
  const addedProperties = properties.flatMap((name) => namesOf(additions[name]));
  requireKnown("'after' names", Object.keys(after), namesOf(model.actions));
  requireKnown("'sentences' names", Object.keys(sentences), [...namesOf(actions), ...addedProperties]);

  // Without its own fairness, a model could stop at any time. Its temporal properties are another search's.
  const checksLiveness = model.fairness !== undefined || model.history === undefined;
  const joined = (
    name: (typeof lists)[number],
    added: readonly object[] = additions[name] ?? [],
  ): object => ({
    [name]: [...(model[name] ?? []), ...added],
  });
  const extended: Model<State> = {
    ...model,
    actions: actionsOf(model, additions),
    ...joined("invariants"),
    ...joined("stepProperties"),
    ...joined("witnesses"),
    ...(checksLiveness && {
      ...joined("temporalProperties"),
      ...joined("recoverable"),
      ...joined(
        "fairness",
        additions.fairness ?? actions.filter(({ fault }) => fault !== true).map(weaklyFair),
      ),
    }),
    ...(constraint && { constraint: (now) => model.constraint?.(now) !== false && constraint(now) }),
    presentation: withAddedPresentation(model.presentation ?? {}, additions, addedProperties),
    added: {
      properties: addedProperties,
      actions: namesOf(actions),
      witnesses: namesOf(additions.witnesses),
      variables: Object.keys(additions.variables ?? {}),
      changesSteps: changesSteps(additions),
      extended: Object.keys(after),
      actionsWith: (watch) => actionsOf(model, additions, watch),
    },
  };
  return extended as Model<unknown>;
}

/** The model's actions with what follows them, and then the added ones. */
function actionsOf(
  model: Model<State>,
  { actions = [], after = {} }: AnyAdditions,
  watch?: Watch,
): readonly Action<State>[] {
  const own = model.actions.map((action) => {
    const addition = after[action.name];
    return withEffect(action, addition && (watch?.(addition, 2) ?? addition));
  });
  const added =
    watch === undefined
      ? actions
      : actions.map((action) => ({
          ...action,
          parameters: parameterFunctions(action)?.map((lists) => watch(lists, 1)) ?? action.parameters,
          effect: watch(action.effect, 2),
        }));
  return [...own, ...added.map((action) => model.adapt?.(action) ?? action)];
}

function namesOf(declared: readonly { readonly name: string }[] = []): readonly string[] {
  // `checkModel` has the better message for a declaration without a name.
  return declared.map((each) => each?.name);
}

function weaklyFair({ name }: Action<State>): Fairness {
  return { kind: "weak", actions: [name], each: (...parameters) => parameters };
}

function withEffect(action: Action<State>, addition: AddedEffect<State> | undefined): Action<State> {
  if (addition === undefined) return action;
  return {
    ...action,
    wrapped: action.wrapped ?? action.effect,
    effect: (now, next, ...parameters) =>
      action.effect(now, next, ...parameters) === disabled ? disabled : addition(now, next, ...parameters),
  };
}
