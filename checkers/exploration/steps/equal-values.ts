import { Random } from "../../../model/random.ts";
import {
  canonical,
  FiniteSet,
  freeze,
  ModelError,
  parameterFunctions,
  parameterLists,
  stateKey,
  take,
  type Action,
  type Model,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import { encodeValue } from "../states/value-codec.ts";
import { attempt, dependsOnMore } from "./attempt.ts";

export const comparesByIdentity =
  "compares lists, records or sets with ===, includes or indexOf: compare their contents with equal(a, b) from zabcheck/model";

/** The size of the sample: states, calls in all, and parameter lists of one function in one state. */
const statesMax = 50;
const callsMax = 1000;
const listsMax = 30;
/** The sample cannot be interrupted, so it ends early if the model's functions are very slow. */
const timeMaxMs = 1000;
/** Copying a state counts as one call for this many characters of its text. */
const charactersPerCall = 100;
/** Results also differ if a function uses a clock or chance. This many further calls distinguish that case. */
const repetitions = 20;

/** A step that the sample has taken. */
export interface SampledStep {
  readonly action: Action<unknown>;
  readonly state: unknown;
  readonly parameters: readonly Value[];
}

type Lists = readonly (readonly Value[])[];
type Call<T> = (now: Now<unknown>, parameters: readonly Value[]) => T;

/**
 * Takes a sample of reachable steps. On the way it checks that no action or condition depends on whether equal values are one
 * object. The engine copies and shares values freely, so such a model would get wrong verdicts. Throws ModelError if it finds
 * one. Other errors of the model are left to the exploration, which can say more about them.
 */
export function sampleSteps(model: Model<unknown>, depthMax: number = Infinity): readonly SampledStep[] {
  const random = new Random(0);
  const sample = <T>(all: readonly T[]): readonly T[] =>
    all.length <= listsMax ? all : Array.from({ length: listsMax }, () => all[random.below(all.length)]!);
  const waiting = sample(model.initial).map((state) => ({ state, depth: 1 }));
  const steps: SampledStep[] = [];
  const seen = new Set<string>();
  const endAtMs = performance.now() + timeMaxMs;
  for (let calls = 0; waiting.length > 0 && seen.size < statesMax && calls < callsMax;) {
    if (performance.now() > endAtMs) break;
    // Prefers recent states, so that the sample reaches deep ones.
    const { state, depth } = waiting.splice(-1 - random.below(Math.min(waiting.length, listsMax)), 1)[0]!;
    const key = unlessFailing(() => stateKey(freeze(state as Value)));
    if (key === undefined || seen.has(key)) continue;
    seen.add(key);
    const copies = new StateCopies(state as Value, sample);
    if (copies.compareConditions(model) && depth < depthMax) {
      const next = model.actions.flatMap((action) => copies.successors(action));
      waiting.push(...next.map((each) => ({ state: each, depth: depth + 1 })));
    }
    steps.push(...copies.steps);
    calls += copies.calls + ((1 + copies.steps.length) * key.length) / charactersPerCall;
  }
  return steps;
}

/** Three versions of one state: the model's own, one that shares all equal parts, and one that shares none. */
class StateCopies {
  calls = 0;
  readonly steps: SampledStep[] = [];
  readonly #copiers = [
    (value: Value): Value => value,
    sharing(),
    (value: Value): Value => copied(value, (part) => part),
  ];
  readonly #states: readonly Value[];
  readonly #sample: (lists: Lists) => Lists;

  constructor(state: Value, sample: (lists: Lists) => Lists) {
    this.#states = this.#copiers.map((copy) => freeze(copy(state)));
    this.#sample = sample;
  }

  /** Compares the model's conditions. Returns false if the exploration would not continue from this state. */
  compareConditions(model: Model<unknown>): boolean {
    const { constraint, invariants = [], witnesses = [], recoverable = [], temporalProperties = [] } = model;
    const isTrue = (name: string, test: (...given: never[]) => unknown, lists: Lists = [[]]): boolean => {
      const call: Call<boolean> = (now, given) => test(...([now, ...given] as never[])) !== false;
      const results = this.#sample(lists).map((list) => this.#result(name, test, call, list, String));
      return results.every((result) => result === true);
    };
    if (!invariants.every(({ name, holds, parameters }) => isTrue(name, holds, parameters))) return false;
    if (constraint !== undefined && !isTrue("the constraint", constraint)) return false;
    for (const { name, seen } of witnesses) isTrue(name, seen);
    for (const property of [...recoverable, ...temporalProperties]) {
      const lists = "parameters" in property ? property.parameters : undefined;
      for (const test of [property.from, property.to])
        if (test !== undefined) isTrue(property.name, test, lists);
    }
    return true;
  }

  /** Compares an action's steps, and returns the states that they lead to. */
  successors(action: Action<unknown>): unknown[] {
    const { name, effect } = action;
    const [source] = parameterFunctions(action) ?? [];
    const textOf = source === undefined ? () => "" : canonical;
    const lists = this.#result(
      `the parameters of ${name}`,
      source,
      (now) => parameterLists(action, now),
      [],
      textOf,
    );
    return this.#sample(lists ?? []).flatMap((parameters) => {
      const next = this.#result(name, effect, (now, given) => take(action, now, given), parameters, stateKey);
      if (next !== undefined) this.steps.push({ action, state: this.#states[0], parameters });
      return next ?? [];
    });
  }

  /** The result for the model's own objects; undefined if the call fails. Throws ModelError if a copy gives another one. */
  #result<T>(
    name: string,
    author: unknown,
    call: Call<T | undefined>,
    parameters: readonly Value[],
    textOf: (result: T) => string,
  ): T | undefined {
    this.calls++;
    const run = (i: number): { readonly result: T; readonly text: string } | undefined =>
      unlessFailing(() => {
        const given = parameters.map((each) => freeze(this.#copiers[i]!(each)));
        const result = call(this.#states[i] as Now<unknown>, given);
        return result === undefined ? undefined : { result, text: textOf(result) };
      });
    const compare = (): T | undefined => {
      const own = run(0);
      if (run(1)?.text === own?.text && run(2)?.text === own?.text) return own?.result;
      const isRepeatable = Array.from({ length: repetitions }, () => run(0)?.text).every(
        (text) => text === own?.text,
      );
      throw new ModelError(isRepeatable ? comparesByIdentity : dependsOnMore);
    };
    return attempt(name, author, compare, parameters.length === 0 ? undefined : parameters);
  }
}

function unlessFailing<T>(run: () => T): T | undefined {
  try {
    return run();
  } catch {
    return undefined;
  }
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
