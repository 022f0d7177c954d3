import type { KnownIssue } from "../defects/index.ts";
import type { Identity, IdentitySet } from "./identity.ts";
import type { Breach, BreachDescription, Picture } from "./picture.ts";
import type { HistoryDeclaration, RecordedHistory } from "./recorded-history.ts";
import { toPropertyResult, listsOf, vacuous, type disabled, type PropertyResult } from "./returned.ts";
import type { FiniteSet, Value } from "./value.ts";

/*
 * What a model consists of. A `ModelDefinition` takes parameters and builds a `Model`, which has initial
 * states, `Action`s and properties. The types come first; the functions at the end help engines to evaluate
 * them. To write a model, use vocabulary.ts.
 */

/** A state as actions and properties read it: `T`, but read-only at every depth. */
export type Now<T> = T extends
  | FiniteSet<Value>
  | string
  | number
  | bigint
  | boolean
  | symbol
  | null
  | undefined
  | ((...given: never) => unknown)
  ? T
  : T extends ReadonlyMap<infer K, infer V>
    ? ReadonlyMap<K, Now<V>>
    : T extends ReadonlySet<infer E>
      ? ReadonlySet<E>
      : { readonly [K in keyof T]: Now<T[K]> };

/**
 * A guarded effect. It reads `now` and writes `next`, which starts as a copy of `now`. It must have no other
 * effects, and it must depend only on `now`, its parameters and the model's constants.
 *
 * A variable that is a table of identities is split into one entry for each identity, or pair of identities.
 * Entries are read and written as a whole: a value in an entry is replaced, never changed in place.
 */
export type Effect<State, P extends readonly Value[]> = (
  now: Now<State>,
  next: State,
  ...parameters: P
) => void | typeof disabled;

/**
 * Parameter lists: a fixed list, a function of the state, or several such functions, whose lists are all
 * tried. Several functions are faster if each reads only a part of the state, such as the messages of one
 * server.
 */
export type ParameterLists<State, P extends readonly Value[]> =
  | readonly P[]
  | ParametersOf<State, P>
  | readonly ParametersOf<State, P>[];
export type ParametersOf<State, P extends readonly Value[]> = (now: Now<State>) => Iterable<P>;

export interface Action<State> {
  /** The action's name in the published specification. */
  readonly name: string;
  /** The parameter lists to try in each state. Each one for which the action is enabled gives a successor. */
  readonly parameters: ParameterLists<State, readonly Value[]>;
  readonly effect: Effect<State, readonly Value[]>;
  /** The effect that has the guards, if `effect` only calls it and adds to it. Pages show these guards. */
  readonly wrapped?: Effect<never, readonly Value[]>;
  /** Who acts: the lane in a space-time diagram. By default the first identity among the parameters. */
  readonly actor?: (...parameters: readonly Value[]) => Identity | undefined;
  /** True for faults such as crashes, timeouts and lost messages. */
  readonly fault?: boolean;
}

/** What every property has. */
export interface Property {
  readonly name: string;
  /** What the property guarantees, in one sentence, for people who do not know the model. */
  readonly meaning?: string;
}

/** A property of a state, evaluated in every reachable one. */
export interface Invariant<State> extends Property {
  /** `vocabulary` sets it, so that a property in the wrong list is refused. */
  readonly kind?: "invariant";
  /**
   * The property must hold for each of these parameter lists (TLA+'s `\A`). A single empty list if it has no
   * parameters.
   */
  readonly parameters: readonly (readonly Value[])[];
  readonly holds: (now: Now<State>, ...parameters: readonly Value[]) => PropertyResult;
  /** A lemma fails before anybody is harmed. Its counterexample continues until another property fails. */
  readonly isLemma?: boolean;
}

/** The action of a step. */
export interface Taken {
  readonly action: string;
  readonly parameters: readonly Value[];
}

/** A property of a step, evaluated for every step. */
export interface StepProperty<State> extends Property {
  readonly kind?: "step property";
  /** As for an invariant. */
  readonly parameters: readonly (readonly Value[])[];
  /**
   * Receives the states before and after the step and the parameters. If it declares one more argument, that
   * is the action of the step.
   */
  readonly holds: (
    before: Now<State>,
    after: Now<State>,
    ...parameters: readonly [...Value[], Taken]
  ) => PropertyResult;
}

/**
 * A condition that at least one state should satisfy. It shows that the properties do not hold only because
 * nothing happens.
 */
export interface Witness<State> extends Property {
  readonly seen: (now: Now<State>) => boolean;
  /** True for a hazard, such as two leaders, which a variant may avoid. It must reach all other witnesses. */
  readonly isOptional?: boolean;
}

/**
 * From every reachable state that satisfies `from`, a state that satisfies `to` can be reached. Without
 * `from`, from every reachable state.
 */
export interface Recoverable<State> extends Property {
  readonly from?: (now: Now<State>) => boolean;
  readonly to: (now: Now<State>) => boolean;
}

/**
 * A property of whole behaviours: infinite sequences of states. It must hold for each behaviour that the
 * model's `fairness` allows.
 */
export interface TemporalProperty<State> extends Property {
  /** In TLA+: `<>P`, `[]<>P`, `<>[]P` and `P ~> Q`. */
  readonly operator: "eventually" | "always eventually" | "eventually always" | "leads to";
  /** As for an invariant. */
  readonly parameters: readonly (readonly Value[])[];
  /** For "leads to": the states in which the temporal property is triggered. */
  readonly from?: (now: Now<State>, ...parameters: readonly Value[]) => boolean;
  /** The states that are guaranteed. */
  readonly to: (now: Now<State>, ...parameters: readonly Value[]) => boolean;
  /** Where `to` is true only because the wait was given up, as after a crash. A page does not show that as the goal. */
  readonly isGivenUp?: (now: Now<State>, ...parameters: readonly Value[]) => boolean;
}

/**
 * Steps that cannot be put off forever: TLA+'s `WF_vars` and `SF_vars`. Weak: if such a step stays possible,
 * one is taken. Strong: if such a step becomes possible again and again, one is taken. Steps that change
 * nothing do not count.
 */
export interface Fairness {
  readonly kind: "weak" | "strong";
  /** The names of the actions. A step of any of them will do. */
  readonly actions: readonly string[];
  /**
   * Splits the condition by the parameters: there is one for each value that this function returns. Steps for
   * which it returns `undefined` belong to none.
   */
  readonly each?: (...parameters: readonly Value[]) => Value | undefined;
}

/**
 * A number that each state has, and whose maximum is of interest: how many clients the removal of a znode
 * would wake. Engines know nothing of measures. A measure is turned into witnesses, one for each value that
 * it can reach.
 */
export interface Measure<State> {
  readonly name: string;
  /** An upper bound. */
  readonly most: number;
  readonly of: (now: Now<State>) => number;
}

/** How counterexamples are shown. Every part is optional. */
export interface Presentation<State> {
  /** The variable that holds the messages in flight, as a sequence for each `[from][to]`. */
  readonly channel?: keyof State & string;
  /** A message in a few words. */
  readonly message?: (message: Value) => string;
  /** What a step does between lanes, in order, as far as `channel` does not show it. */
  readonly traffic?: (before: Now<State>, after: Now<State>, taken: Taken) => readonly Traffic[];
  /** A step in the words of the system's users. Undefined if the action's name and parameters say enough. */
  readonly step?: (before: Now<State>, after: Now<State>, taken: Taken) => string | undefined;
  /** One sentence that says what a step does and why it matters, for people who do not know the system. */
  readonly explanation?: (before: Now<State>, after: Now<State>, taken: Taken) => string | undefined;
  /**
   * A state as a picture. `earlier` has the states before it on the path. By default, the variables are
   * drawn.
   */
  readonly picture?: (now: Now<State>, earlier: readonly Now<State>[]) => Picture;
  /** What happened, in one sentence. Undefined if the property's name must do. */
  readonly finding?: (breach: Breach<Now<State>>) => BreachDescription | undefined;
  /** Puts into words what a variant's added step does to these variables, whose values are hard to read. */
  readonly added?: {
    readonly variables: readonly string[];
    readonly clauses: (before: Now<State>, after: Now<State>) => readonly string[];
  };
  /** By the action's name: where it is described or implemented. */
  readonly sources?: { readonly [action: string]: readonly Source[] };
}

/**
 * Something between two lanes of a diagram. `receive` and `lose` take the oldest message that is under way.
 */
export type Traffic = {
  readonly from: string;
  readonly to: string;
  /** Messages overtake those of another channel. */
  readonly channel?: string;
} & ({ readonly kind: "send"; readonly text: string } | { readonly kind: "receive" | "lose" | "cut" });

/** A place to read on, in a publication or in the source of the modelled system. */
export interface Source {
  /** "DSN 2011, Phase 1" */
  readonly title: string;
  readonly url: string;
}

/** What clients see on a path, for `explore --history`. */
export interface PathHistory<State> {
  /** The history's type, as `zabcheck check --as` takes it. */
  readonly as: string;
  /** `states` has the initial state, and the state after each step. */
  readonly of: (states: readonly Now<State>[], steps: readonly Taken[]) => RecordedHistory;
}

/** What a model knows about joining its own steps (joins.ts). Steps are named by their actions. */
export interface Joinable<State> {
  readonly steps: readonly string[];
  /** The variables on which its argument rests. Additions that write one of them allow no join. */
  readonly variables: readonly string[];
  /** Its own actions that only look at those variables. They are watched like added ones. */
  readonly observers: readonly string[];
  /** The steps that cannot be joined if a variant extends this action. */
  readonly preventedBy: (action: string) => readonly string[];
  /** The steps that may have changed this entry of the state early, if they are joined. */
  readonly changing: (now: Now<State>, variable: string, keys: readonly Identity[]) => readonly string[];
  /** A function that takes those of these steps that are due after `taken`, in `next`, and returns them. */
  readonly joining: (
    steps: readonly string[],
  ) => (now: Now<State>, next: State, taken: Taken) => readonly Taken[];
}

/** Gives a function views of its first arguments, which are one or two states. */
export type Watch = <F extends (...given: never) => unknown>(watched: F, states: 1 | 2) => F;

/** A model with fixed parameters. This is what gets explored. */
export interface Model<State> {
  readonly name: string;
  /** As given. They are shown, and checkpoints compare them. */
  readonly parameters: Parameters;
  readonly variant?: string;
  /**
   * Builds the same model without its variant, so that a path can show where the two differ. `buildModel`
   * adds it.
   */
  readonly original?: () => Model<unknown>;
  /** What the model does around each of its actions, such as recording a history. A variant's get it, too. */
  readonly adapt?: (action: Action<State>) => Action<State>;
  /** What a variant has added (additions.ts). A pass must exercise these properties and reach these witnesses. */
  readonly added?: {
    readonly properties: readonly string[];
    readonly actions: readonly string[];
    readonly witnesses: readonly string[];
    readonly variables: readonly string[];
    /** False if the variant only asks a new question of the original. */
    readonly changesSteps: boolean;
    /** The model's actions that it extends with `after`. */
    readonly extended: readonly string[];
    /** All of the model's actions, with each function of the variant passed through `watch`. */
    readonly actionsWith: (watch: Watch) => readonly Action<State>[];
  };
  /** The steps that a search may join to others, as far as a variant's additions cannot tell (joins.ts). */
  readonly joinable?: Joinable<State>;
  /** What the model does to save states, if that can hide a violation: "reduced". Verdicts name it. */
  readonly reduction?: string | undefined;
  /** Every set of identities that occurs in states. */
  readonly identities: readonly IdentitySet<Identity>[];
  readonly initial: readonly State[];
  readonly actions: readonly Action<State>[];
  /** States that violate it are counted and checked, but neither stored nor expanded: TLC's CONSTRAINT. */
  readonly constraint?: (now: Now<State>) => boolean;
  readonly invariants?: readonly Invariant<State>[];
  readonly stepProperties?: readonly StepProperty<State>[];
  readonly witnesses?: readonly Witness<State>[];
  readonly recoverable?: readonly Recoverable<State>[];
  /** They are checked on all states, without symmetry. */
  readonly temporalProperties?: readonly TemporalProperty<State>[];
  /** What the temporal properties may rely on. Without it, any behaviour can stop at any time. */
  readonly fairness?: readonly Fairness[];
  /** Measures are reported through witnesses, which `witnesses` must contain as well (see `measuring`). */
  readonly measures?: readonly Measure<State>[];
  /** Which history the model records, and what the history must satisfy. */
  readonly history?: HistoryDeclaration<State>;
  readonly pathHistory?: PathHistory<State>;
  /**
   * Only for the built-in recipes: the `Recipe` (model/recipes/script.ts) that lets an ensemble perform their
   * paths.
   */
  readonly recipe?: object;
  /**
   * Variables that say something about the path to a state, such as the last action. No action, parameter
   * list or constraint may read one. An action may write it, or change it with `update`. Properties may read
   * it. A view ignores ghosts when it compares states.
   */
  readonly ghosts?: readonly (keyof State & string)[];
  readonly presentation?: Presentation<State>;
}

export type Parameters = { readonly [name: string]: number | boolean | string };

/** A parameter of a model, as the command line offers it. */
export type ParameterDeclaration =
  | {
      readonly kind: "integer";
      readonly summary: string;
      readonly default: number;
      readonly minimum: number;
      readonly maximum: number;
    }
  | {
      readonly kind: "flag";
      readonly summary: string;
      readonly default: boolean;
      /** The properties that the model lacks if this flag is set. They count as skipped, not as `unknown`. */
      readonly leavesOut?: readonly string[];
    }
  | {
      /** A list has any number of the choices, separated by commas: "4712,4925". */
      readonly kind: "choice" | "list";
      readonly summary: string;
      readonly default: string;
      readonly choices: readonly string[];
    };

export interface VariantDeclaration {
  readonly summary: string;
  /** True if every property is expected to hold. */
  readonly holds?: boolean;
  /** The property that is expected to fail. */
  readonly property?: string;
  /** Check only this property, because others fail earlier. */
  readonly alone?: boolean;
  /** The model's properties that this variant gives up on purpose. They count as skipped. */
  readonly leavesOut?: readonly string[];
  /** Where the defect is described. */
  readonly source?: string;
  /** The parameters with which the defect shows, if they differ from the defaults. */
  readonly parameters?: Parameters;
}

/** What a variant may say about itself. Each model adds the parts that a variant can replace. */
export type Variant = Partial<VariantDeclaration>;

/** What a variant of type `V` can replace. A user's file is checked against it. */
export type VariantShape<V = { readonly [part: string]: unknown }> = {
  readonly [Part in Exclude<keyof V, keyof Variant | "adds">]-?: PartShape;
};

export type PartShape =
  | "function"
  | "objects"
  | { readonly oneOf: readonly string[] }
  | { readonly someOf: readonly string[] }
  | { readonly parts: VariantShape };

/** A defect of the modelled system that its developers know, or that this model has found. */
export interface PatchableIssue extends KnownIssue {
  /** The model's parameters with which this defect is patched, and nothing else is different. */
  readonly patched: Parameters;
}

/** A search for what the main search cannot see, usually within smaller bounds. */
export interface FurtherSearch {
  /** Those that differ from the main search's. */
  readonly parameters: Parameters;
  /** True leaves out liveness and recoverability, which need the graph of all states. */
  readonly isSafetyOnly?: boolean;
  /** True if the main search covers its safety. It then ends as soon as it is too large for liveness. */
  readonly isLivenessOnly?: boolean;
}

/**
 * A published model: what `zabcheck explore NAME` finds. A module with a model of your own exports one of
 * these.
 */
export interface ModelDefinition {
  readonly kind: "model";
  readonly name: string;
  readonly summary: string;
  /** The publication or specification that it follows. */
  readonly source?: string;
  readonly parameters: { readonly [name: string]: ParameterDeclaration };
  readonly variants?: { readonly [name: string]: VariantDeclaration };
  /** Present if a user's variant can also replace parts of the model (variants.ts). */
  readonly variability?: {
    readonly shape: VariantShape;
    build(parameters: Parameters, variant: Variant): Model<unknown>;
    /** The parameters that such a variant needs, unless it gives others. */
    defaults?(variant: Variant): Parameters;
  };
  /** Defaults for the options of an exploration that have these names. */
  readonly exploration?: {
    readonly symmetry?: boolean;
    readonly recoverability?: boolean;
    readonly liveness?: boolean;
  };
  /** `zabcheck explore` says `holds` for these parameters only after these searches have passed, too. */
  readonly furtherSearches?: (parameters: Parameters) => readonly FurtherSearch[];
  /** The integer parameters that `zabcheck explore` may lower if there are too many states for liveness. */
  readonly bounds?: readonly string[];
  /** Why the model with these parameters is not true to its system. `zabcheck explore` then refuses them. */
  readonly refusal?: (parameters: Parameters) => string | undefined;
  /**
   * The known defects that the model has with these parameters. A violation names those without which it does
   * not happen.
   */
  readonly defects?: (parameters: Parameters) => readonly PatchableIssue[];
  // The state's type is hidden here: explorations treat states as opaque.
  build(parameters: Parameters, variant?: string): Model<unknown>;
}

/** The method with which an engine's draft lets `update` read a ghost. */
export const updating: unique symbol = Symbol.for("zabcheck.updating");

/**
 * Changes an entry: `draft[key] = change(draft[key], ...more)`. This is the only way for an action to read a
 * ghost. The action must not use what `change` sees for anything else.
 *
 * @example
 * update(next, "history", invoke, client, "getData");
 */
export function update<T extends object, K extends keyof T, More extends readonly unknown[]>(
  draft: T,
  key: K,
  change: (entry: T[K], ...more: More) => T[K],
  ...more: More
): void {
  const changed = (): T[K] => change(draft[key], ...more);
  // An engine's draft forbids reading a ghost, and offers this method to allow it for one call. A plain
  // object has no such method, and needs none.
  const permit = (draft as { [updating]?: (key: K, run: () => T[K]) => T[K] })[updating];
  draft[key] = permit === undefined ? changed() : permit(key, changed);
}

/** The functions that compute an action's parameter lists; undefined if the lists are fixed. */
export function parameterFunctions<State>({
  parameters,
}: Action<State>): readonly ParametersOf<State, readonly Value[]>[] | undefined {
  if (typeof parameters === "function") return [parameters];
  // An array has only functions or only lists, so its first element tells which.
  return typeof parameters[0] === "function"
    ? (parameters as readonly ParametersOf<State, readonly Value[]>[])
    : undefined;
}

/** An action's fixed parameter lists; empty if they depend on the state. */
export function fixedLists<State>(action: Action<State>): readonly (readonly Value[])[] {
  return parameterFunctions(action) === undefined ? (action.parameters as readonly (readonly Value[])[]) : [];
}

/** An action's parameter lists in a state. */
export function parameterLists<State>(action: Action<State>, now: Now<State>): readonly (readonly Value[])[] {
  return parameterFunctions(action)?.flatMap((lists) => listsOf(lists(now))) ?? fixedLists(action);
}

/** The model with only those properties whose names `keep` accepts. */
export function withProperties<State>(model: Model<State>, keep: (name: string) => boolean): Model<State> {
  const kept = <P extends { readonly name: string }>(properties: readonly P[] = []): readonly P[] =>
    properties.filter(({ name }) => keep(name));
  return {
    ...model,
    invariants: kept(model.invariants),
    stepProperties: kept(model.stepProperties),
    recoverable: kept(model.recoverable),
    temporalProperties: kept(model.temporalProperties),
  };
}

/** Evaluates an invariant on a state, for all its parameter lists. */
export function evaluateInvariant<State>(
  { parameters, holds }: Invariant<State>,
  now: Now<State>,
): PropertyResult {
  return forAll(parameters, (list) => holds(now, ...list));
}

/** Evaluates a step property on a step, for all its parameter lists. */
export function evaluateStepProperty<State>(
  { parameters, holds }: StepProperty<State>,
  before: Now<State>,
  after: Now<State>,
  taken: Taken,
): PropertyResult {
  return forAll(parameters, (list) => holds(before, after, ...list, taken));
}

/** False if `holds` is false for any case, `vacuous` if it is vacuous for all of them, else true. */
export function forAll<T>(cases: Iterable<T>, holds: (each: T) => PropertyResult): PropertyResult {
  let exercised = false;
  for (const one of cases) {
    const evaluation = toPropertyResult(holds(one));
    if (evaluation === false) return false;
    if (evaluation === true) exercised = true;
  }
  return exercised ? true : vacuous;
}

/** Erases the state's type, as definitions and engines need it. */
export function opaque<State>(model: Model<State>): Model<unknown> {
  return model as unknown as Model<unknown>;
}

/** These parameters, with each bound lowered to its limit. */
export function atMost(parameters: Parameters, limits: { readonly [name: string]: number }): Parameters {
  const lower = ([name, value]: [string, Parameters[string]]) =>
    [name, typeof value === "number" ? Math.min(value, limits[name] ?? value) : value] as const;
  return Object.fromEntries(Object.entries(parameters).map(lower));
}

/** The parameter `unreduced` of each model that has a `reduction`. */
export const unreduced: ParameterDeclaration = {
  kind: "flag",
  summary: "explore every single step: turn off the reductions that could hide a violation",
  default: false,
};
