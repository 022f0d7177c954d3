import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Json } from "../json.ts";
import { specificationNamed, stack } from "./data-types/index.ts";
import { mutableObjectOf } from "./in-place.ts";
import type { Call } from "./specification.ts";

type Twin = (values: readonly number[], value: number) => readonly [next: readonly number[], result: Json];

const ascending = (values: readonly number[]): number[] => values.toSorted((a, b) => a - b);
const append: Twin = (values, value) => [[...values, value], value];
const takeFirst: Twin = (values) => [values.slice(1), values[0] ?? null];
const read: Twin = (values) => [values, values];

/** What each operation does to a plain list. */
const twins: { readonly [type: string]: { readonly [f: string]: Twin } } = {
  set: {
    add: (values, value) => [[...new Set([...values, value])], !values.includes(value)],
    remove: (values, value) => [values.filter((other) => other !== value), values.includes(value)],
    contains: (values, value) => [values, values.includes(value)],
    read,
  },
  stack: { push: append, pop: (values) => [values.slice(0, -1), values.at(-1) ?? null] },
  queue: { enqueue: append, dequeue: takeFirst },
  "priority-queue": { insert: append, "delete-min": (values, value) => takeFirst(ascending(values), value) },
  "append-list": { append, read },
};

/** Results that differ from the right one. */
function wrongResults(result: Json): readonly Json[] {
  if (typeof result === "boolean") return [!result];
  if (!Array.isArray(result)) return [99, JSON.stringify(result)];
  const [first] = result as readonly Json[];
  const longer = [...result, first ?? 0];
  return result.length < 2 ? [longer] : [longer, result.slice(1), [...result.slice(0, -1), "x"]];
}

test.each(Object.entries(twins))(
  "a %s behaves like a plain list, in place and by steps",
  async (name, twin) => {
    const specification = specificationNamed(name);
    const calls = fc.array(fc.tuple(fc.constantFrom(...Object.keys(twin)), fc.nat(12)), { size: "medium" });
    const agrees = fc.property(calls, (steps) => {
      const object = mutableObjectOf(specification)!;
      let values: readonly number[] = [];
      let state = specification.initial;
      for (const [f, argument] of steps) {
        const [next, result] = twin[f]!(values, argument);
        const call: Call = { f, argument, result };
        for (const wrong of specification.effect?.(call) === undefined ? wrongResults(result) : [])
          expect(specification.step(state, { ...call, result: wrong })).toEqual([]);

        const before = { snapshot: object.snapshot(), key: specification.key(state) };
        expect(object.apply(call)).toBe(true);
        expect(specification.key(before.snapshot)).toBe(before.key);
        expect(specification.step(state, call)).toEqual([object.snapshot()]);
        [values, state] = [next, object.snapshot()];
      }
    });
    await fc.assert(agrees, { numRuns: 30, seed: 1 });
  },
);

test("a read of a set must not show one element twice instead of another", () => {
  const set = specificationNamed("set", [1, 2]);
  expect(set.step(set.initial, { f: "read", argument: null, result: [1, 1] })).toEqual([]);
});

test("a copy of a specification with a step of its own is not changed in place", () => {
  expect(mutableObjectOf({ ...stack(), step: () => [] })).toBeUndefined();
});
