import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { canonical, freeze, setOf, type Value } from "../../../../model/index.ts";
import { awkwardAtoms, valuesOf } from "../testing/random-values.ts";
import { IdTable, ValueStore } from "./value-store.ts";
import { makeValueLog } from "./value-log.ts";

const deaf = { onAdded() {}, onReordered() {} };

const value = valuesOf(
  [...awkwardAtoms, true, false, -1, 2 ** 28 - 1, 2 ** 28, -(2 ** 28) - 1, 2 ** 40, "", "0", "\ud800", "🦓"],
  ["x", "0", "__proto__"],
);

it("numbers values as a list of their texts would, whichever worker meets them", async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(1), value), { minLength: 40, maxLength: 80 }), (met) => {
      const log = makeValueLog();
      const stores = [0, 1, 2].map(() => new ValueStore(log, 1, true, deaf));
      const texts = [...new Set(met.map(([, each]) => canonical(each)))];
      for (const [worker, each] of met)
        expect(stores[worker]!.id(0, each)).toBe(texts.indexOf(canonical(each)));
      for (const store of stores) {
        store.catchUp();
        expect(Array.from({ length: store.count(0) }, (_, id) => canonical(store.value(0, id)))).toEqual(
          texts,
        );
      }
    }),
  );
});

it("compares both halves of a hash", () => {
  const table = new IdTable();
  table.add({ lo: 0, hi: 0 });
  const hashes = [
    { lo: 0, hi: 0 },
    { lo: 0, hi: 1 },
    { lo: 2 ** 20, hi: 0 },
  ];
  expect(hashes.map((hash) => table.find(hash))).toEqual([0, undefined, undefined]);
});

it("gives another worker frozen values with separate parts, whose fields keep their order", () => {
  const log = makeValueLog();
  const [one, other] = [0, 1].map(() => new ValueStore(log, 1, true, deaf)) as [ValueStore, ValueStore];
  one.id(0, [
    { a: 0, b: 0 },
    { a: 0, b: 0 },
    { b: 0, a: 0 },
  ]);
  other.catchUp();
  const parts = other.value(0, 0) as readonly object[];
  expect(new Set(parts).size).toBe(3);
  expect(parts.map((part) => Object.keys(part).join())).toEqual(["a,b", "a,b", "b,a"]);
  expect([parts, ...parts].every(Object.isFrozen)).toBe(true);
});

it("notices a value that another worker adds just before the lock is taken", () => {
  const log = makeValueLog();
  const [one, other] = [0, 1].map(() => new ValueStore(log, 1, true, deaf)) as [ValueStore, ValueStore];
  vi.spyOn(one, "catchUp").mockImplementationOnce(() => void other.id(0, 7));
  expect([one.id(0, 8), one.id(0, 7)]).toEqual([1, 0]);
});

it.each(["the same worker", "another worker"])(
  "says when %s merges values whose fields have different orders",
  (who) => {
    const log = makeValueLog();
    const onReordered = vi.fn();
    const one = new ValueStore(log, 1, true, { ...deaf, onReordered });
    const first = who === "the same worker" ? one : new ValueStore(log, 1, true, deaf);
    const [ab, ba] = [
      { a: 0, b: 0 },
      { b: 0, a: 0 },
    ];
    first.id(0, [setOf([ab, ba])]);
    one.id(0, [setOf([{ ...ab }, { ...ba }])]);
    one.id(0, [ba]);
    expect(onReordered).not.toHaveBeenCalled();
    one.id(0, [setOf([ba, ab])]);
    expect(onReordered).toHaveBeenCalledWith([
      ["b", "a"],
      ["a", "b"],
    ]);
  },
);

it("does not walk all paths through an element whose halves are one object", () => {
  const store = new ValueStore(makeValueLog(), 1, false, deaf);
  const doubled = (levels: number): Value => {
    const half = levels === 0 ? 0 : freeze(doubled(levels - 1));
    return [half, half];
  };
  expect([store.id(0, [0, doubled(60)]), store.id(0, [1, doubled(60)])]).toEqual([0, 1]);
});
