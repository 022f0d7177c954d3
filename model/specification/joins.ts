/*
 * A reduction for a model with additions. The model says which of its steps may be *joined*: taken at once after
 * the step that has made them due. It also says which entries of a state can differ because of that.
 *
 * The variant's functions get views of the state that note what they read and write. If one reads such an entry,
 * or writes a variable of the model, it throws a *conflict*, and the search must start again without those
 * joins. So a search that ends has shown that the additions cannot tell. model/zab/README.md has the argument.
 */
import type { Identity } from "./identity.ts";
import { draft, isTable } from "./interpret.ts";
import type { Action, Joinable, Model, Now, Taken, Watch } from "./model.ts";
import { ModelError } from "./model-error.ts";
import { isTaken, disabled } from "./returned.ts";

/** The steps that a search may begin to join. */
export function possibleJoins({ joinable, added, stepProperties = [] }: Model<unknown>): readonly string[] {
  // A step property would miss the joined steps.
  if (joinable === undefined || added === undefined || stepProperties.length > 0) return [];
  const prevented = added.extended.flatMap(joinable.preventedBy);
  return joinable.steps.filter((step) => !prevented.includes(step));
}

/** The model in which these steps are joined to others. Its functions throw ModelError in a conflict. */
export function withJoins(model: Model<unknown>, steps: readonly string[]): Model<unknown> {
  const { joinable, added, constraint, invariants = [], witnesses = [] } = model;
  if (steps.length === 0 || joinable === undefined || added === undefined) return model;
  const watch = watching(joinable, steps, model.initial[0] as Table);
  const takeJoined = joinable.joining(steps);
  const joined = (action: Action<unknown>): Action<unknown> => {
    const effect = joinable.observers.includes(action.name) ? watch(action.effect, 2) : action.effect;
    return {
      ...action,
      effect(now, next, ...parameters) {
        if (!isTaken(effect(now, next, ...parameters))) return disabled;
        takeJoined(now, next, { action: action.name, parameters });
      },
    };
  };
  const limits = constraint === undefined ? "" : ", within the variant's constraint";
  return {
    ...model,
    parameters: { ...model.parameters, unreduced: false },
    reduction: `reduced where the additions cannot tell${limits}`,
    actions: added.actionsWith(watch).map(joined),
    invariants: invariants.map((each) =>
      added.properties.includes(each.name) ? { ...each, holds: watch(each.holds, 1) } : each,
    ),
    witnesses: witnesses.map((each) =>
      added.witnesses.includes(each.name) ? { ...each, seen: watch(each.seen, 1) } : each,
    ),
    ...(constraint && { constraint: watch(constraint, 1) }),
  };
}

/** The steps that are joined to the one that has led from `before` to `after`. */
export function joinedTo(
  { joinable }: Model<unknown>,
  steps: readonly string[],
  { before, after, taken }: { readonly before: unknown; readonly after: unknown; readonly taken: Taken },
): readonly Taken[] {
  return joinable?.joining(steps)(before as Now<unknown>, draft(after), taken) ?? [];
}

/** The steps of a conflict; undefined for another error. The search may have wrapped it several times. */
export function conflictIn(error: unknown): readonly string[] | undefined {
  if (!(error instanceof ModelError)) return undefined;
  const cause = error.cause as { readonly conflict?: readonly string[] } | undefined;
  return cause?.conflict ?? conflictIn(cause);
}

type Table = { [key: PropertyKey]: unknown };

function watching(joinable: Joinable<unknown>, steps: readonly string[], initial: Table): Watch {
  const shape = Object.fromEntries(joinable.variables.map((name) => [name, initial[name]]));
  return ((watched: (...given: unknown[]) => unknown, states: number) =>
    (...given: unknown[]): unknown => {
      let conflict: ModelError | undefined;
      const note: Note = (access, [variable, ...keys]) => {
        const affected =
          access === "write"
            ? steps
            : joinable
                .changing(given[0] as Now<unknown>, variable as string, keys as Identity[])
                .filter((step) => steps.includes(step));
        if (affected.length === 0) return;
        const message = `the additions could tell if these steps were joined: ${affected.join(", ")}`;
        throw (conflict = new ModelError(message, { cause: { conflict: affected } }));
      };
      const views = given.map((each, at) => (at < states ? viewOf(each as Table, shape, [], note) : each));
      const result = watched(...views);
      // The function may have caught it.
      if (conflict !== undefined) throw conflict;
      return result;
    }) as Watch;
}

type Note = (access: "read" | "write", path: readonly PropertyKey[]) => void;

/** Forwards all to a state or one of its tables, and notes each use of an entry that `shape` has. */
function viewOf(table: Table, shape: Table, path: readonly PropertyKey[], note: Note): Table {
  const get = (key: PropertyKey): unknown => {
    if (!Object.hasOwn(shape, key)) return table[key];
    if (isTable(shape[key])) return viewOf(table[key] as Table, shape[key], [...path, key], note);
    note("read", [...path, key]);
    return table[key];
  };
  const set = (key: PropertyKey, value: unknown): true => {
    if (Object.hasOwn(shape, key)) note("write", [...path, key]);
    table[key] = value;
    return true;
  };
  // The target is empty, because a proxy for a frozen state could not return views.
  return new Proxy<Table>(
    {},
    {
      get: (_, key) => get(key),
      set: (_, key, value) => set(key, value),
      has: (_, key) => key in table,
      ownKeys: () => Object.keys(table),
      getOwnPropertyDescriptor: (_, key) =>
        Object.hasOwn(table, key) ? { get: () => get(key), enumerable: true, configurable: true } : undefined,
      defineProperty: () => false,
      deleteProperty: () => false,
    },
  );
}
