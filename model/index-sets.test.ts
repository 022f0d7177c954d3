import * as fc from "fast-check";
import { expect, test } from "vitest";
import { IndexSets } from "./index-sets.ts";

test.each([1, 30, 31, 500])(
  "sets of integers below %i have equal numbers exactly if they are equal",
  async (bound) => {
    const index = fc.constantFrom(0, 29, 30, 59, 60, 240, 499).map((each) => each % bound);
    const agrees = fc.property(fc.array(fc.uniqueArray(index), { size: "medium" }), (changes) => {
      const sets = new IndexSets(bound);
      const numbers = new Map([["", IndexSets.empty]]);
      const plain = new Set<number>();
      let set = IndexSets.empty;
      for (const indexes of changes) {
        set = sets.toggled(set, indexes);
        for (const each of indexes) if (!plain.delete(each)) plain.add(each);
        for (const each of indexes) expect(sets.has(set, each)).toBe(plain.has(each));

        const key = [...plain].sort((a, b) => a - b).join();
        expect(numbers.get(key) ?? set).toBe(set);
        numbers.set(key, set);
      }
      expect(new Set(numbers.values()).size).toBe(numbers.size);
    });
    await fc.assert(agrees, { numRuns: 50, seed: 1 });
  },
);
