import { messageOf } from "../errors.ts";
import { isRecord } from "../json.ts";
import { freeze } from "./freeze.ts";
import { isIdentity } from "./identity.ts";
import { ModelError } from "./model-error.ts";
import { parameterLists, type Action, type Model, type Now } from "./model.ts";
import { isTaken } from "./returned.ts";
import { canonical, type Value } from "./value.ts";

/**
 * The meaning of a model, computed in the plainest way: one state and its successors. Engines are compared
 * with it. Replays and other code that needs single steps use it directly.
 */
export interface Successor<State> {
  readonly action: string;
  readonly parameters: readonly Value[];
  readonly state: State;
}

/**
 * Every successor, in the order of the actions and of their parameters. Throws ModelError where the model
 * does.
 */
export function successors<State>(model: Model<State>, state: State): Successor<State>[] {
  const copy = copier(state as Value);
  return model.actions.flatMap((action) => {
    return parameterLists(action, state as Now<State>).flatMap((parameters) => {
      // Each attempt gets a fresh draft, because an action may write to it before it returns `disabled`.
      const next = takeInto(copy() as State, action, state, parameters);
      return next === undefined ? [] : [{ action: action.name, parameters, state: next }];
    });
  });
}

/** The state after the action, or undefined if the action is not enabled. */
export function take<State>(
  action: Action<State>,
  state: State,
  parameters: readonly Value[],
): State | undefined {
  return takeInto(copier(state as Value)() as State, action, state, parameters);
}

/**
 * Runs the action on `next`, a draft of `state`. Returns it frozen, or undefined if the action is disabled.
 */
function takeInto<State>(
  next: State,
  action: Action<State>,
  state: State,
  parameters: readonly Value[],
): State | undefined {
  let taken: boolean;
  try {
    taken = isTaken(action.effect(state as Now<State>, next, ...parameters));
  } catch (error) {
    throw new ModelError(`${action.name}(${parameters.map(canonical).join(", ")}): ${messageOf(error)}`, {
      cause: error,
    });
  }
  return taken ? (freeze(next as Value) as State) : undefined;
}

/**
 * A copy of a state that an action can write to. It has its own tables, so `next.log[s1] = ...` does not
 * change the original. All other values are shared, because actions replace them and never change them.
 */
export function draft<State>(state: State): State {
  return copier(state as Value)() as State;
}

/**
 * Makes drafts of one value. It looks for the tables only once, because that costs far more than copying
 * them.
 */
function copier(value: Value): () => Value {
  if (typeof value !== "object" || value === null) return () => value;
  const entries = Object.entries(value as { readonly [name: string]: Value });
  const original = Object.fromEntries(entries);
  // The recursion covers tables of tables, such as `messages[from][to]`.
  const tables = entries
    .filter(([, entry]) => isTable(entry))
    .map(([name, entry]) => ({ name, copy: copier(entry) }));
  return () => {
    const made = { ...original };
    for (const { name, copy } of tables) made[name] = copy();
    return made;
  };
}

/** Whether a value is a table of identities. A variable that is one is split into its entries. */
export function isTable(value: unknown): value is { readonly [identity: string]: Value } {
  if (!isRecord(value)) return false;
  const keys = Object.keys(value);
  // An empty record would pass `every`, but it is an ordinary value.
  return keys.length > 0 && keys.every(isIdentity);
}

/** A text that two states share exactly when they are equal. Variables named in `without` are ignored. */
export function stateKey<State>(state: State, without: readonly string[] = []): string {
  const variables = state as { readonly [name: string]: Value };
  const names = Object.keys(variables).filter((name) => !without.includes(name));
  // The key has no names, so it relies on all states having their variables in the same order.
  return names.map((name) => canonical(variables[name] as Value)).join(";");
}
