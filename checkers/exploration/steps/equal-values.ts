import {
  canonical,
  FiniteSet,
  ModelError,
  parameterFunctions,
  parameterLists,
  stateKey,
  take,
  type Model,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import { encodeValue } from "../states/value-codec.ts";
import { attempt } from "./attempt.ts";

export const comparesByIdentity =
  "compares lists, records or sets with ===, includes or indexOf: compare their contents with equal(a, b) from zabcheck/model";

/**
 * Checks for one state that no action or condition depends on whether equal values are one object. It calls each of them
 * twice: with all equal values shared, and with none. Throws ModelError if the results differ.
 */
export function checkEqualValues(model: Model<unknown>, state: unknown): void {
  const copiers = [sharing(), (value: Value): Value => copied(value, (part) => part)];
  const states = copiers.map((copy) => copy(state as Value) as Now<unknown>);
  const check = (
    name: string,
    author: unknown,
    result: (now: Now<unknown>, parameters: readonly Value[]) => unknown,
    parameters?: readonly Value[],
  ): void => {
    const compare = (): void => {
      const [shared, separate] = copiers.map((copy, i) => result(states[i]!, parameters?.map(copy) ?? []));
      if (shared !== separate) throw new ModelError(comparesByIdentity);
    };
    attempt(name, author, compare, parameters);
  };
  for (const action of model.actions) {
    const lists = (now: Now<unknown>): string => canonical(parameterLists(action, now));
    if (parameterFunctions(action) !== undefined)
      check(`the parameters of ${action.name}`, action.effect, lists);
    const successor = (now: Now<unknown>, parameters: readonly Value[]): string | undefined => {
      const next = take(action, now, parameters);
      return next === undefined ? undefined : stateKey(next);
    };
    for (const list of parameterLists(action, state as Now<unknown>))
      check(action.name, action.effect, successor, list);
  }
  for (const { name, holds, parameters } of model.invariants ?? []) {
    for (const list of parameters) check(name, holds, (now, given) => holds(now, ...given) !== false, list);
  }
  if (model.constraint !== undefined) check("the constraint", model.constraint, model.constraint);
}

/** Copies values so that parts with the same contents, and the same order of fields, are one object. */
function sharing(): (value: Value) => Value {
  const known = new Map<string, Value>();
  const first = (part: Value): Value => {
    const text = JSON.stringify(encodeValue(part));
    if (!known.has(text)) known.set(text, part);
    return known.get(text)!;
  };
  return (value) => copied(value, first);
}

/** A deep copy. `choose` may replace each copied list, record or set. */
function copied(value: Value, choose: (part: Value) => Value): Value {
  if (typeof value !== "object" || value === null) return value;
  const copy = (part: Value): Value => copied(part, choose);
  if (value instanceof FiniteSet) return choose(value.map(copy));
  if (Array.isArray(value)) return choose(value.map(copy));
  return choose(Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copy(field)])));
}
