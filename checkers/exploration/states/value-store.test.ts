import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { canonical, freeze, setOf, type Value } from "../../../model/index.ts";
import { valuesOf } from "../testing/random-values.ts";
import { IdTable } from "./id-table.ts";
import { makeValueLog } from "./value-log.ts";
import { sharedElementsMax, ValueStore } from "./value-store.ts";

const value = valuesOf(
  [null, true, false, 0, -1, 2 ** 28 - 1, 2 ** 28, -(2 ** 28) - 1, 2 ** 40, "", "0", "\ud800", "🦓"],
  ["x", "0", "__proto__"],
);

it("numbers values as a list of their texts would, whichever worker meets them", () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(1), value), { minLength: 40, maxLength: 80 }), (met) => {
      const log = makeValueLog();
      const stores = [0, 1, 2].map(() => new ValueStore(log, 1, true, () => {}));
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
  expect(hashes.map((hash) => table.find(hash))).toEqual([0, -1, -1]);
});

it("gives another worker frozen values with separate parts, whose fields keep their order", () => {
  const log = makeValueLog();
  const [one, other] = [0, 1].map(() => new ValueStore(log, 1, true, () => {})) as [ValueStore, ValueStore];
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
  const [one, other] = [0, 1].map(() => new ValueStore(log, 1, true, () => {})) as [ValueStore, ValueStore];
  vi.spyOn(one, "catchUp").mockImplementationOnce(() => void other.id(0, 7));
  expect([one.id(0, 8), one.id(0, 7)]).toEqual([1, 0]);
});

describe.each(["the same worker", "another worker"])("the elements of values, as %s gets them,", (who) => {
  /** A function that stores a value and returns what the store gives back. */
  function storing(): <T extends Value>(made: T) => T {
    const log = makeValueLog();
    const isShared = who === "another worker";
    const one = new ValueStore(log, 1, isShared, () => {});
    const other = isShared ? new ValueStore(log, 1, true, () => {}) : one;
    return <T extends Value>(made: T): T => {
      const id = one.id(0, made);
      other.catchUp();
      return other.value(0, id) as T;
    };
  }

  it("are shared with other values, and frozen", () => {
    const stored = storing();
    const [list, set] = [stored([{ to: 1 }]), stored(setOf({ to: 1 }, { to: 2 }))];
    expect(list[0]).toBe([...set][0]);
    expect([list, set, ...set].every(Object.isFrozen)).toBe(true);
  });

  it("keep the order of their fields", () => {
    const stored = storing();
    for (const [n, record] of [
      { a: 0, b: 0 },
      { b: 0, a: 0 },
    ].entries()) {
      for (const made of [
        [n, [setOf(record)]],
        [n, [[[[record]]]]],
      ])
        expect(JSON.stringify(stored(made))).toBe(JSON.stringify(made));
    }
  });

  it("are frozen even if they are lists", () => {
    expect(Object.isFrozen(storing()([[1]])[0])).toBe(true);
  });

  it("are not replaced in the model's own list", () => {
    const stored = storing();
    stored([{ to: 1 }]);
    const element = { to: 1 };
    const made = [0, element];
    stored(made);
    expect(made[1]).toBe(element);
  });

  it("are one object or two, as the model made them", () => {
    const stored = storing();
    stored([{ to: 1 }]);
    const one = { to: 1 };
    const list = stored([one, { to: 1 }, one]);
    expect(list.map((each) => each === list[0])).toEqual([true, false, true]);
  });

  it("do not change if the model changes an element that was replaced", () => {
    const stored = storing();
    stored([{ to: 1 }]);
    const made = { to: 1 };
    const list = stored([0, made]);
    made.to = 2;
    expect(list).toEqual([0, { to: 1 }]);
  });
});

it("does not replace a record by one with another prototype", () => {
  const store = new ValueStore(makeValueLog(), 1, false, () => {});
  store.id(0, [{}]);
  const [, bare] = store.value(0, store.id(0, [0, Object.create(null) as Value])) as [number, object];
  expect("constructor" in bare).toBe(false);
});

it("does not walk all paths through an element whose halves are one object", () => {
  const store = new ValueStore(makeValueLog(), 1, false, () => {});
  const doubled = (levels: number): Value => {
    const half = levels === 0 ? 0 : freeze(doubled(levels - 1));
    return [half, half];
  };
  expect([store.id(0, [0, doubled(60)]), store.id(0, [1, doubled(60)])]).toEqual([0, 1]);
});

it("does not refer to another worker's part whose fields have another order", () => {
  const log = makeValueLog();
  const [one, other] = [0, 1].map(() => new ValueStore(log, 1, true, () => {})) as [ValueStore, ValueStore];
  one.id(0, [{ a: 0, b: 0 }]);
  other.catchUp();
  const id = other.id(0, [0, { b: 0, a: 0 }]);
  one.catchUp();
  expect(JSON.stringify(one.value(0, id))).toBe('[0,{"b":0,"a":0}]');
});

it("does not share elements between variables", () => {
  const store = new ValueStore(makeValueLog(), 2, false, () => {});
  const [one, other] = [0, 1].map((kind) => (store.value(kind, store.id(kind, [{ to: 1 }])) as Value[])[0]);
  expect(one).not.toBe(other);
});

it("stops sharing the elements of a variable if they rarely repeat", () => {
  const store = new ValueStore(makeValueLog(), 1, false, () => {});
  for (let n = 0; n < 2 * sharedElementsMax; n++) store.id(0, [{ n }]);
  expect(store.counts).toEqual([2 * sharedElementsMax, sharedElementsMax]);
});
