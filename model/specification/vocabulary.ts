import type { Identity } from "./identity.ts";
import type {
  Action,
  Effect,
  Fairness,
  Invariant,
  Now,
  ParameterLists,
  Property,
  StepProperty,
  Taken,
  TemporalProperty,
  Witness,
} from "./model.ts";
import { ModelError } from "./model-error.ts";
import type { PropertyResult } from "./returned.ts";
import type { Value } from "./value.ts";

/**
 * `P`, but TypeScript does not infer `P` from here. So only an action's parameter lists determine the types
 * of its parameters.
 */
type Given<P extends readonly Value[]> = [P] extends [infer Q extends readonly Value[]] ? Q : never;

/** A property's name, or its name and its meaning in one sentence. */
export type Named = string | { readonly name: string; readonly meaning: string };

/** A temporal property about states, for each of the parameter lists if there are any. */
interface TemporalOperator<State> {
  (name: Named, holds: (now: Now<State>) => boolean): TemporalProperty<State>;
  <P extends readonly Value[]>(
    name: Named,
    parameters: readonly P[],
    holds: (now: Now<State>, ...parameters: Given<P>) => boolean,
  ): TemporalProperty<State>;
}

type Fair<State> = <P extends readonly Value[]>(
  actions: readonly Action<State>[],
  each?: (...parameters: P) => Value | undefined,
) => Fairness;

/** Functions to write a model over `State` with, typed for that state. */
export interface Vocabulary<State> {
  /**
   * A kind of step, which is tried with each parameter list in each state. `effect` reads `now` and assigns
   * to `next`, or returns `disabled`. `fault` marks a failure such as a crash. `actor` says who takes the
   * step in diagrams; by default, the first identity among the parameters.
   */
  action<P extends readonly Value[]>(
    name: string,
    parameters: ParameterLists<State, P>,
    effect: Effect<State, Given<P>>,
    options?: {
      readonly fault?: boolean;
      readonly actor?: (...parameters: Given<P>) => Identity | undefined;
    },
  ): Action<State>;
  /** Must hold in every reachable state. Return `vacuous` where its premise is false. */
  invariant(name: Named, holds: (now: Now<State>) => PropertyResult): Invariant<State>;
  /** An invariant that must hold for each of these parameter lists: `\A i \in Server`. */
  invariant<P extends readonly Value[]>(
    name: Named,
    parameters: readonly P[],
    holds: (now: Now<State>, ...parameters: Given<P>) => PropertyResult,
  ): Invariant<State>;
  /** Must hold for every step. `taken` has the step's action and parameters. */
  stepProperty(
    name: Named,
    holds: (before: Now<State>, after: Now<State>, taken: Taken) => PropertyResult,
  ): StepProperty<State>;
  stepProperty<P extends readonly Value[]>(
    name: Named,
    parameters: readonly P[],
    holds: (
      before: Now<State>,
      after: Now<State>,
      ...parameters: [...Given<P>, taken: Taken]
    ) => PropertyResult,
  ): StepProperty<State>;
  /** Should be true in some reachable state, which shows that the model gets that far. */
  witness(name: Named | Omit<Witness<State>, "seen">, seen: Witness<State>["seen"]): Witness<State>;
  /** Every behaviour reaches such a state: `<>P`. */
  eventually: TemporalOperator<State>;
  /** Every behaviour reaches such states again and again: `[]<>P`. */
  alwaysEventually: TemporalOperator<State>;
  /** Every behaviour reaches such a state and has only such states from then on: `<>[]P`. */
  eventuallyAlways: TemporalOperator<State>;
  /** Whenever `from` is true, `to` is true then or later: `P ~> Q`. */
  leadsTo(
    name: Named,
    from: (now: Now<State>) => boolean,
    to: (now: Now<State>) => boolean,
  ): TemporalProperty<State>;
  leadsTo<P extends readonly Value[]>(
    name: Named,
    parameters: readonly P[],
    from: (now: Now<State>, ...parameters: Given<P>) => boolean,
    to: (now: Now<State>, ...parameters: Given<P>) => boolean,
  ): TemporalProperty<State>;
  /**
   * If a step of these actions stays possible, one is taken: `WF_vars(A \/ B)`. With `each`, this is so for
   * each value that it returns: `\A p \in Process: WF_vars(A(p) \/ B(p))` is
   * `weakFairness([A, B], (p) => p)`.
   */
  weakFairness: Fair<State>;
  /** If a step of these actions becomes possible again and again, one is taken: `SF_vars(A \/ B)`. */
  strongFairness: Fair<State>;
}

/**
 * The vocabulary for one type of state.
 *
 * @example
 * import { vocabulary } from "zabcheck/model";
 *
 * const { action, invariant } = vocabulary<{ count: number }>();
 * const Increment = action("Increment", [[]], (now, next) => {
 *   next.count = (now.count + 1) % 3;
 * });
 * const Bounded = invariant("Bounded", (now) => now.count < 3);
 */
export function vocabulary<State>(): Vocabulary<State> {
  // A model keeps actions and properties with different parameter types in one list. The casts erase those
  // types, after `Vocabulary` has checked that each function fits its own parameter lists.
  return {
    action: (name, parameters, effect, options) =>
      ({ name, parameters, effect, ...options }) as unknown as Action<State>,
    invariant: (name: Named, ...given: AfterName) =>
      safetyProperty("invariant", name, given) as Invariant<State>,
    stepProperty: (name: Named, ...given: AfterName) =>
      safetyProperty("step property", name, given) as StepProperty<State>,
    witness: (name, ...given) => {
      refuseMoreThan(1, name, given);
      return { ...named(name), seen: given[0] };
    },
    eventually: temporalOperator("eventually"),
    alwaysEventually: temporalOperator("always eventually"),
    eventuallyAlways: temporalOperator("eventually always"),
    leadsTo: temporalOperator("leads to"),
    weakFairness: (actions, each) => fairness("weak", actions, each),
    strongFairness: (actions, each) => fairness("strong", actions, each),
  };
}

/**
 * The arguments after a property's name: its parameter lists, which are optional, and then its conditions.
 */
type AfterName = readonly unknown[];

/** A property is evaluated once for each parameter list. So one without parameters has one empty list. */
function withoutParameters(): readonly (readonly Value[])[] {
  return [[]];
}

/** Builds an invariant or a step property, from `(name, holds)` or `(name, parameters, holds)`. */
function safetyProperty(kind: "invariant" | "step property", name: Named, given: AfterName): object {
  refuseMoreThan(2, name, given);
  if (given.length === 1) return { ...named(name), kind, parameters: withoutParameters(), holds: given[0] };
  const [parameters, holds] = given;
  return { ...named(name), kind, parameters, holds };
}

/** The builder for one operator. "leads to" has the conditions `from` and `to`; the others have only `to`. */
function temporalOperator(
  operator: TemporalProperty<unknown>["operator"],
): <State>(name: Named, ...given: AfterName) => TemporalProperty<State> {
  const conditionCount = operator === "leads to" ? 2 : 1;
  return <State>(name: Named, ...given: AfterName) => {
    refuseMoreThan(conditionCount + 1, name, given);
    const hasParameters = given.length > conditionCount;
    const parameters = hasParameters ? given[0] : withoutParameters();
    const to = given.at(-1);
    const conditions = operator === "leads to" ? { from: given.at(-2), to } : { to };
    return { ...named(name), operator, parameters, ...conditions } as TemporalProperty<State>;
  };
}

/**
 * No compiler checks a model in JavaScript, and a surplus condition would silently go unchecked. The numbers
 * in the message include the name.
 */
function refuseMoreThan(count: number, name: string | Property, given: readonly unknown[]): void {
  if (given.length > count)
    throw new ModelError(
      `${named(name).name} has ${given.length + 1} arguments, and can have at most ${count + 1}: combine its conditions in one function`,
    );
}

function fairness(
  kind: Fairness["kind"],
  actions: readonly Pick<Action<never>, "name">[],
  each: unknown,
): Fairness {
  const names = actions.map(({ name }) => name);
  return {
    kind,
    actions: names,
    ...(each === undefined ? {} : { each: each as NonNullable<Fairness["each"]> }),
  };
}

function named(name: string | Property): Property {
  return typeof name === "string" ? { name } : name;
}
