import assert from "node:assert";
import { inspect, isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { canonical, equal, refinement, setOf, type Model, type Value } from "../../../model/index.ts";
import { explore } from "./explore.ts";
import { describePath } from "./findings/described-path.ts";
import { replay, traceOf, type Trace } from "./findings/trace.ts";
import { decodeValue, encodeValue, type EncodedValue } from "./states/value-codec.ts";
import { searchPlainly } from "./testing/plain-search.ts";
import { awkwardAtoms, valuesOf } from "./testing/random-values.ts";
import { evaluate } from "./testing/source-models.ts";

/** A model with the variable `v`, one action for each of two servers `s`, and one invariant. */
function modelOf(initial: string, effect: string, holds: string = "true"): Model<unknown> {
  return evaluate(`
    const { action, invariant } = vocabulary();
    const S = servers(2, { symmetric: true });
    const [s1, s2] = S.members;
    return {
      name: "values", parameters: {}, identities: [S], initial: [{ v: ${initial} }],
      actions: [action("Act", each(S), (now, next, s) => { ${effect} })],
      invariants: [invariant("Fine", ({ v }) => ${holds})],
    };`);
}

describe.each(
  [
    ["the order of a Set", "new Set()", "next.v = new Set(now.v).add(s)", "[...v][1] !== s1"],
    ["the order of a Map", "new Map()", "next.v = new Map(now.v).set(s, [1n])", "[...v.keys()][1] !== s1"],
    ["a Map in place of a Set", "new Set()", "next.v = new Map()", "v instanceof Set"],
    ["the sign of zero", "[0]", "next.v = [-now.v[0]]", "1 / v[0] > 0"],
    ["NaN", "Infinity", "next.v = now.v - now.v", "!Number.isNaN(v)"],
    ["fractions", "1", "next.v = Math.max(0.1, now.v / 2)", "v > 0.2"],
    ["a bigint in place of a number", "1", "next.v = 1n", "v === 1"],
    ["an undefined variable", "null", "next.v = undefined; next.v = next.v", "v === null"],
    ["an undefined field", "{}", "next.v = { a: undefined }", "!('a' in v)"],
    ["a record that grows", "{ [s1]: 1 }", "next.v = { ...now.v, [s]: 1 }", "!v[s2]"],
    ["a table that shrinks", "table(S, () => 1)", "const { [s]: _, ...v } = now.v; next.v = v", "s1 in v"],
    ["a table that goes away", "table(S, () => 1)", "next.v = null", "v !== null"],
    ["rows that grow", "table(S, (s) => ({ [s]: 1 }))", "next.v[s] = table(S, () => 1)", "!v[s1][s2]"],
    ["a table that is asked for nobody", "table(S, () => null)", "next.v[s] = s", "!v[v[s1]]"],
  ].filter((_, at) => sized(at % 4 === 0, true)),
)("a model with %s", (_, initial, effect, holds) => {
  const plain = () =>
    searchPlainly(modelOf(initial, effect, holds), { deadlock: false, aliasing: false, statesMax: 99 })!;

  it("has the states of a plain search, and is accepted under symmetry", async () => {
    expect(await explore(modelOf(initial, effect))).toMatchObject(plain().counts);
    expect((await explore(modelOf(initial, effect), { symmetry: true })).ending).toBe("complete");
  });

  it("has a shortest counterexample, which can be shown, and replayed from JSON", async () => {
    const model = modelOf(initial, effect, holds);
    const path = (await explore(model)).counterexample!;
    expect(path.length).toBe(plain().shortest.get("Fine"));
    expect(path.steps.at(-1)!.changes).toHaveLength(1);
    expect(describePath(model, path).details.properties[0]!.values.at(-1)).toBe(false);
    const trace = JSON.parse(JSON.stringify(traceOf(model, null, path))) as Trace;
    const definition = {
      kind: "model",
      name: "values",
      summary: "",
      parameters: {},
      build: () => model,
    } as const;
    expect(replay(definition, trace).outcome).toBe("broken");
  });
});

it.each([
  ["new Set()", "next.v.add(s)", "in place: copy it first"],
  ["[new Map([[1, 1]])]", "try { next.v[0].clear(); } catch {}", "in place"],
  ["new Map([[1, []]])", "new Map(now.v).get(1).push(s)", "in place"],
  ["new Set()", "Set.prototype.add.call(next.v, s)", "in place"],
  ["Object.freeze(new Set())", "next.v.add(s)", "Object.freeze does not protect"],
  ["new Set()", "next.v = new Set([{ from: s }])", "use setOf"],
  ["new Set()", "next.v = new Set([now])", "use setOf"],
  ["new Map()", "next.v = new Map(); next.v.key = 1", "the property 'key'"],
  ["new Map()", "next.v = new (class Cache extends Map {})()", "an instance of Cache"],
  ["[undefined]", "next.v = Array(1)", "a list with holes"],
  ["{ [s1]: 1 }", "next.v[s] = 1", "assign { ...now.v, [key]: value }"],
])("refuses to go from %s by %s", async (initial, effect, message) => {
  await expect(explore(modelOf(initial, effect))).rejects.toThrow(message);
});

it("keeps every value in JSON", async () => {
  await fc.assert(
    fc.property(valuesOf([...awkwardAtoms, "<s1>"], ["x", "<s1>"]), (value) => {
      const stored = JSON.parse(JSON.stringify(encodeValue(value))) as EncodedValue;
      expect(canonical(decodeValue(stored))).toBe(canonical(value));
    }),
  );
});

it("has the same finite set for any order of its elements", async () => {
  await fc.assert(
    fc.property(fc.array(valuesOf(awkwardAtoms, ["x"])), (values) => {
      const set = setOf(...values);
      expect(equal(set, setOf<Value>().union(values.toReversed()))).toBe(true);
      expect(values.every((value) => set.has(value))).toBe(true);
    }),
  );
});

it("ignores the order of a Set and the sign of zero in equal, in finite sets and in a refinement", async () => {
  expect(equal([0, new Set([1, 2])], [-0, new Set([2, 1])])).toBe(true);
  expect(setOf([0, new Set([1, 2])]).has([-0, new Set([2, 1])])).toBe(true);
  const model = modelOf("new Set()", "next.v = new Set([s, ...now.v])");
  const abstract = modelOf("new Set()", "next.v = new Set([...now.v, s])");
  const refines = refinement("Refines", { initial: model.initial, abstract, of: (now) => now });
  expect((await explore({ ...model, stepProperties: [refines] })).counterexample).toBeNull();
});

function isLooselyEqual(one: unknown, other: unknown): boolean {
  try {
    assert.deepEqual(one, other);
    return true;
  } catch {
    return false;
  }
}

it.each<[string, (one: unknown, other: unknown) => boolean]>([
  ["isDeepStrictEqual", isDeepStrictEqual],
  ["assert.deepEqual", isLooselyEqual],
  ["JSON.stringify", (one, other) => JSON.stringify(one) === JSON.stringify(other)],
  ["inspect", (one, other) => inspect(one, { depth: 9 }) === inspect(other, { depth: 9 })],
  ["join", (one, other) => Object.values(one as object).join() === Object.values(other as object).join()],
])("shows %s the contents of tables and finite sets, and no caches", async (_, isSame) => {
  const model = modelOf("table(S, () => setOf([0]))", "if (now.v[s].has([0])) next.v[s] = setOf([1])");
  const last = { "<s1>": setOf([1]), "<s2>": setOf([1]) };
  const holds = (now: unknown): boolean => !isSame((now as { v: unknown }).v, last);
  const { counterexample } = await explore({
    ...model,
    invariants: [{ name: "NotLast", parameters: [[]], holds }],
  });
  expect(counterexample?.length).toBe(3);
});
