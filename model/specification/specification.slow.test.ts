import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { sized } from "../testing/index.ts";
import { draft, stateKey, successors, take } from "./interpret.ts";
import { each, pairs, servers, table, type PerServer, type Server } from "./identity.ts";
import { forAll, evaluateInvariant, evaluateStepProperty, update, type Model, type Taken } from "./model.ts";
import { vocabulary } from "./vocabulary.ts";
import { disabled, vacuous } from "./returned.ts";
import { ModelError } from "./model-error.ts";
import { freeze } from "./freeze.ts";
import { at } from "./sequence.ts";
import { canonical, equal, FiniteSet, hashOf, setOf, type Value } from "./value.ts";

const set = servers(2, { symmetric: true });
const [s1, s2] = set.members as readonly [Server, Server];

const leaf: fc.Arbitrary<Value> = fc.oneof(
  fc.constant(null),
  fc.boolean(),
  fc.integer({ min: -2, max: 2 }),
  fc.constantFrom("", "a", 'b"', "[1]"),
  fc.constantFrom(s1, s2),
);
const { value } = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    leaf,
    fc.array(tie("value"), { maxLength: 3 }),
    fc.array(tie("value"), { maxLength: 3 }).map((elements) => new FiniteSet(elements)),
    fc.dictionary(fc.constantFrom("x", "y", "z"), tie("value"), { maxKeys: 3, noNullPrototype: true }),
    fc.record({ a: tie("value"), b: tie("value") }).map(({ a, b }) => ({ [s1]: a, [s2]: b }) as Value),
  ),
}));

/** Equal in content, the obvious way. */
function areAlike(one: Value, other: Value): boolean {
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null)
    return Object.is(one, other) || (one === 0 && other === 0);
  if (one instanceof FiniteSet || other instanceof FiniteSet) {
    if (!(one instanceof FiniteSet && other instanceof FiniteSet) || one.size !== other.size) return false;
    return [...one].every((a) => [...other].some((b) => areAlike(a, b)));
  }
  if (Array.isArray(one) !== Array.isArray(other)) return false;
  const [a, b] = [one, other] as unknown as Record<string | symbol, Value>[];
  const keys = Reflect.ownKeys(one).filter((key) => key !== "length");
  const others = Reflect.ownKeys(other).filter((key) => key !== "length");
  return (
    keys.length === others.length &&
    keys.every((key) => others.includes(key) && areAlike(a?.[key] as Value, b?.[key] as Value))
  );
}

function halvesOf(hashed: Value): readonly number[] {
  const { lo, hi } = hashOf(hashed);
  return [lo, hi];
}

describe("a value", () => {
  it("has the text of another exactly when they are equal", async () => {
    await fc.assert(
      fc.property(value, value, (one, other) => {
        expect(canonical(one) === canonical(other)).toBe(areAlike(one, other));
        expect(equal(one, other)).toBe(areAlike(one, other));
      }),
      { numRuns: 2000 },
    );
  });

  it("has the hash of another exactly when they have the same text", async () => {
    const awkward = [
      ...[-0, 0n, "0n", 0.5, NaN, Infinity, undefined],
      ...[new Set([1, 2]), new Set([2, 1]), new Map([[1, 2]])],
      2 ** 31,
      -(2 ** 31),
      2 ** 32,
      2 ** 32 - 1,
      "x",
      "\0",
      {},
      { "": 1 },
      { "x\0y": 1 },
      { x: "y" },
      { y: "x" },
      { x: "x" },
      { y: "y" },
    ];
    const some = [...(await fc.sample(value, { numRuns: sized(40, 200) })), ...awkward];
    const all = [
      ...some,
      ...some.flatMap((x) => some.flatMap((y): Value[] => [[x, y], setOf(x, y), { x, y }])),
    ];
    const pairs = all.map((each) => [canonical(each), halvesOf(each).join()] as const);
    const { size } = new Set(pairs.map((pair) => pair.join()));
    expect([0, 1].map((side) => new Set(pairs.map((pair) => pair[side])).size)).toEqual([size, size]);
  });

  it.each<[string, (n: number) => Value]>([
    ["records in lists", (n) => [n & 63, { x: (n >> 6) & 63, y: n >> 12 }]],
    ["lists of small numbers", (n) => Array.from(n.toString(3), Number)],
    ["lists of high bits", (n) => [(n & 1023) << 22, (n >> 10) << 22]],
  ])("has a hash whose halves collide as rarely as random numbers: %s", { tags: "soak" }, (_, valueOf) => {
    const hashes = Array.from({ length: 2 ** 19 }, (_, n) => halvesOf(valueOf(n)));
    expect(new Set(hashes.map((each) => each.join())).size).toBe(hashes.length);
    // 32 collisions are expected in each half.
    for (const half of [0, 1])
      expect(hashes.length - new Set(hashes.map((each) => each[half])).size).toBeLessThan(64);
  });

  it("keeps its text and its hash when it is frozen, and whatever the order of its fields", async () => {
    await fc.assert(
      fc.property(
        fc.dictionary(fc.constantFrom("x", "y", "z"), value, { noNullPrototype: true }),
        (record) => {
          const reversed = Object.fromEntries(Object.entries(record).toReversed());
          expect(canonical(reversed)).toBe(canonical(record));
          const before = canonical(record);
          const hash = halvesOf(reversed);
          expect(canonical(freeze(record))).toBe(before);
          expect(halvesOf(record)).toEqual(hash);
        },
      ),
    );
  });

  it.each([
    ["a symbol", Symbol("s")],
    ["a function", () => 1],
    ["an instance of a class", new Date(0)],
    ["a record with a reserved name", { "#id": 1 }],
  ])("is never %s", (_, wrong) => {
    expect(() => canonical([wrong] as unknown as Value)).toThrow(ModelError);
    expect(() => hashOf([wrong] as unknown as Value)).toThrow(ModelError);
    expect(() => setOf(wrong as Value)).toThrow(ModelError);
    expect(() => setOf<Value>().with([wrong as Value])).toThrow(ModelError);
  });
});

describe("a finite set", () => {
  it.each([3, 300])("of %i lists has exactly these", (size) => {
    const even = new FiniteSet(Array.from({ length: size }, (_, n) => [2 * n]));
    for (let n = 0; n < 2 * size; n++) expect(even.has([n])).toBe(n % 2 === 0);
    expect(even.has(undefined as never)).toBe(false);
  });

  it("tells elements apart whose hashes agree in one half", () => {
    const byHalf = new Map<number, number>();
    let n = 0;
    for (; !byHalf.has(hashOf([n]).lo); n++) byHalf.set(hashOf([n]).lo, n);
    expect(setOf([byHalf.get(hashOf([n]).lo)!]).has([n])).toBe(false);
  });

  it("behaves like a set of texts", async () => {
    await fc.assert(
      fc.property(
        fc.array(value, { maxLength: 6 }),
        fc.array(value, { maxLength: 4 }),
        value,
        (a, b, probe) => {
          const texts = new Set(a.map(canonical));
          const one = new FiniteSet(a);
          const textsOf = (those: Iterable<Value>): string[] => [...those].map(canonical).sort();
          expect(one.size).toBe(texts.size);
          expect(textsOf(one)).toEqual([...texts].sort());
          expect(one.has(probe)).toBe(texts.has(canonical(probe)));
          const union = new Set([...texts, ...b.map(canonical)]);
          expect(textsOf(one.with(...b))).toEqual([...union].sort());
          expect(canonical(one.union(b))).toBe(canonical(new FiniteSet([...a, ...b])));
          const rest = [...texts].filter((text) => !b.map(canonical).includes(text));
          expect(textsOf(one.without(...b))).toEqual(rest.sort());
          const other = new FiniteSet(b);
          expect(textsOf(one.difference(other))).toEqual(rest.sort());
          expect(textsOf(one.intersection(other))).toEqual(
            [...texts].filter((text) => !rest.includes(text)).sort(),
          );
          expect(one.isSubsetOf(other)).toBe(rest.length === 0);
          expect(one.isSubsetOf(one.union(other))).toBe(true);
          const isFlat = (each: Value): boolean => typeof each !== "object";
          expect(canonical(one.filter(isFlat))).toBe(canonical(new FiniteSet(a.filter(isFlat))));
          expect(canonical(one.map((each) => [each]))).toBe(
            canonical(new FiniteSet(a.map((each) => [each]))),
          );
          expect(one.find(isFlat)).toBe([...one].find(isFlat));
          expect([one.some(isFlat), one.every(isFlat)]).toEqual([a.some(isFlat), a.every(isFlat)]);
        },
      ),
      { numRuns: 500 },
    );
  });

  it("is iterated in an order that depends on its content alone", async () => {
    await fc.assert(
      fc.property(fc.array(value, { maxLength: 6 }), (elements) => {
        const backwards = new FiniteSet(elements.toReversed());
        expect([...new FiniteSet(elements)].map(canonical)).toEqual([...backwards].map(canonical));
      }),
    );
  });

  it("orders any values in one way: each part of a sorted list is sorted", async () => {
    await fc.assert(
      fc.property(fc.array(value, { minLength: 10, maxLength: 30 }), (elements) => {
        const sorted = [...new FiniteSet(elements)];
        for (const [i, first] of sorted.entries()) {
          for (const later of sorted.slice(i + 1)) expect([...setOf(later, first)][0]).toBe(first);
        }
      }),
    );
  });

  it("orders numbers by size, and records by their fields in alphabetical order", () => {
    expect([...setOf(10, -1, 2)]).toEqual([-1, 2, 10]);
    expect([...setOf({ b: 0, a: 1 }, { b: 1, a: 0 })].map(({ a }) => a)).toEqual([0, 1]);
  });

  it("has each of its subsets once", async () => {
    await fc.assert(
      fc.property(fc.array(value, { maxLength: 5 }), (elements) => {
        const lists = elements.reduce<Value[][]>(
          (all, x) => all.flatMap((list) => [list, [...list, x]]),
          [[]],
        );
        const expected = new FiniteSet(lists.map((list) => new FiniteSet(list)));
        expect(canonical(new FiniteSet(elements).subsets())).toBe(canonical(expected));
      }),
    );
  });

  it("returns itself if nothing changes", () => {
    const one = setOf<number>(1, 2);
    expect(one.with(2)).toBe(one);
    expect(one.without(3)).toBe(one);
  });
});

it("throws an error of the model if an index is out of range", () => {
  expect(at(["a", "b"], 2)).toBe("b");
  for (const position of [0, 3, 1.5]) expect(() => at(["a", "b"], position)).toThrow(ModelError);
});

it("is vacuous for all cases if none was exercised, and false if any is false", () => {
  expect(forAll([], () => true)).toBe(vacuous);
  expect(forAll([1, 2], () => vacuous)).toBe(vacuous);
  expect(forAll([1, 2], (n) => (n === 1 ? vacuous : true))).toBe(true);
  expect(forAll([1, 2, 3], (n) => n !== 2)).toBe(false);
});

interface Tokens {
  held: PerServer<boolean>;
  passed: number;
}
const { action, invariant, stepProperty } = vocabulary<Tokens>();
const tokens: Model<Tokens> = {
  name: "tokens",
  parameters: {},
  identities: [],
  initial: [{ held: table(set, (s) => s === s1), passed: 0 }],
  actions: [
    action("Pass", pairs(set), (now, next, i, j) => {
      if (!now.held[i] || now.passed > 0) return disabled;
      next.held[i] = false;
      next.held[j] = true;
      update(next, "passed", (passed) => passed + 1);
    }),
  ],
  invariants: [invariant("One", pairs(set), (now, i, j) => !(now.held[i] && now.held[j]))],
  stepProperties: [
    stepProperty("Told", each(set), (before, after, s, taken) =>
      before.held[s] === after.held[s] ? vacuous : taken.action === "Pass" && taken.parameters.includes(s),
    ),
  ],
};

describe("the plain meaning of a model", () => {
  const [initial] = tokens.initial as readonly [Tokens];

  it("has a successor for each parameter list that is enabled", () => {
    const steps = successors(tokens, initial);
    expect(steps.map(({ parameters }) => parameters)).toEqual([[s1, s2]]);
    expect(steps[0]?.state).toEqual({ held: { [s1]: false, [s2]: true }, passed: 1 });
    expect(successors(tokens, steps[0]?.state as Tokens)).toEqual([]);
  });

  it("treats an update like a read and a write", () => {
    const add = (passed: number, more: number): number => passed + more;
    const [pass] = [
      action("Pass", each(set), (now, next, i) => {
        if (!now.held[i]) return disabled;
        update(next, "passed", add, 2);
        return undefined;
      }),
    ];
    expect(take(pass as Model<Tokens>["actions"][0], initial, [s1])).toEqual({ ...initial, passed: 2 });
    expect(take(pass as Model<Tokens>["actions"][0], initial, [s2])).toBeUndefined();
  });

  it("leaves the state before unchanged, and freezes the state after", () => {
    const key = stateKey(initial);
    const [pass] = tokens.actions as [Model<Tokens>["actions"][0]];
    const after = take(pass, initial, [s1, s2]) as Tokens;
    expect(stateKey(initial)).toBe(key);
    expect(() => {
      after.passed = 7;
    }).toThrow(TypeError);
    expect(take(pass, initial, [s2, s1])).toBeUndefined();
  });

  it("checks quantified properties for all their parameter lists", () => {
    const [one] = tokens.invariants ?? [];
    const [told] = tokens.stepProperties ?? [];
    const after = successors(tokens, initial)[0]?.state as Tokens;
    expect(evaluateInvariant(one as never, initial as never)).toBe(true);
    const both = draft(initial);
    both.held[s2] = true;
    expect(evaluateInvariant(one as never, both as never)).toBe(false);
    const taken: Taken = { action: "Pass", parameters: [s1, s2] };
    expect(evaluateStepProperty(told as never, initial as never, after as never, taken)).toBe(true);
    expect(
      evaluateStepProperty(told as never, initial as never, after as never, { ...taken, action: "Drop" }),
    ).toBe(false);
    expect(evaluateStepProperty(told as never, initial as never, initial as never, taken)).toBe(vacuous);
  });
});
