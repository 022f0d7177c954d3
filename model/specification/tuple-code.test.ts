import fc from "fast-check";
import { expect, it } from "vitest";
import { freeze } from "./freeze.ts";
import { canonical, FiniteSet, hashOf, type Value } from "./value.ts";

/* Lists with and without a code meet in one set. */
const integer = fc.constantFrom(-513, -512, -511, -1, -0, 0, 1, 511, 512, 513, 2 ** 32);
const list = fc
  .tuple(fc.array(integer, { maxLength: 4 }), fc.boolean())
  .map(([made, isFrozen]): readonly number[] => (isFrozen ? freeze(made) : made));

function lexicographic(one: readonly number[], other: readonly number[]): number {
  const at = one.findIndex((element, i) => i < other.length && element !== other[i]);
  return at < 0 ? one.length - other.length : one[at]! - other[at]!;
}

it("does not change the order of a set, or what it contains", () => {
  fc.assert(
    fc.property(fc.array(list, { maxLength: 40 }), fc.array(list), (lists, probes) => {
      const set = new FiniteSet(lists);
      const texts = new Set(lists.toSorted(lexicographic).map(canonical));
      expect([...set].map(canonical)).toEqual([...texts]);
      for (const probe of [...probes, ...lists.map((each) => [...each])])
        expect(set.has(probe)).toBe(texts.has(canonical(probe)));
    }),
    { numRuns: 500 },
  );
});

it("gives different lists different hashes, and no list the hash of a number", () => {
  const values = [...fc.sample(list, 5000), 0, 2 ** 29];
  const hashes = values.map((each) => JSON.stringify(hashOf(each)));
  expect(new Set(hashes).size).toBe(new Set(values.map(canonical)).size);
});

it("does not confuse a code with the hash of another element", () => {
  for (let n = 0; n < 100; n++) {
    const { lo } = hashOf({ n });
    const withThatCode = [20, 10, 0].map((shift) => ((lo >> shift) & 1023) - 512);
    expect(new FiniteSet<Value>([{ n }]).has(withThatCode)).toBe(false);
  }
});
