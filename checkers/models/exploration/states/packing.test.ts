import * as fc from "fast-check";
import { expect, it } from "vitest";
import { servers, table, type Model } from "../../../../model/index.ts";
import { Packing, firstPacking, layoutOf, widenFields, widestPacking } from "./layout.ts";

const set = servers(3, { symmetric: true });
const layout = layoutOf({
  name: "packed",
  parameters: {},
  identities: [set as unknown as Model<unknown>["identities"][number]],
  initial: [
    {
      role: table(set, () => 0),
      channel: table(set, () => table(set, () => 0)),
      clock: 0,
    },
  ],
  actions: [],
} as Model<unknown>);
const components = layout.components.length;

/** Bits of each variable's fields, and ids that fit. */
const packed = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 3, maxLength: 3 }).chain((bits) =>
  fc.record({
    bits: fc.constant(bits),
    ids: fc.tuple(
      ...layout.components.map(({ variable }) => fc.integer({ min: 0, max: 2 ** bits[variable.index]! - 1 })),
    ),
  }),
);

it("unpacks what was packed, whatever is around it", async () => {
  await fc.assert(
    fc.property(packed, fc.integer({ min: 0, max: 5 }), ({ bits, ids }, at) => {
      const packing = new Packing(layout, bits);
      const row = new Int32Array(at + packing.wordCount + 3).fill(-1);
      packing.pack(Int32Array.from(ids), row, at);
      const unpacked = new Int32Array(components);
      packing.unpack(row, at, unpacked);
      expect([...unpacked]).toEqual(ids);
      expect(ids.map((_, component) => packing.idAt(component, row, at))).toEqual(ids);
      expect([...row.subarray(0, at), ...row.subarray(at + packing.wordCount)]).toEqual(
        Array.from({ length: at + 3 }, () => -1),
      );
    }),
  );
});

it("gives each component bits of its own", async () => {
  await fc.assert(
    fc.property(packed, ({ bits }) => {
      const packing = new Packing(layout, bits);
      const used = new Int32Array(packing.wordCount);
      for (const { index, variable } of layout.components) {
        const word = packing.wordIndex[index]!;
        expect(used[word]! & packing.fieldMask(index)).toBe(0);
        used[word]! |= packing.fieldMask(index);
        expect(packing.fits(index, 2 ** bits[variable.index]! - 1)).toBe(true);
        expect(packing.fits(index, 2 ** bits[variable.index]!)).toBe(false);
      }
    }),
  );
});

it("gets wider when a variable has more values, and never narrower", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 1, max: 100_000 }), { minLength: 3, maxLength: 3 }),
      fc.array(fc.integer({ min: 0, max: 1_000_000 }), { minLength: 3, maxLength: 3 }),
      (counts, more) => {
        const before = firstPacking(counts);
        const grown = counts.map((count, variable) => count + more[variable]!);
        const after = widenFields(before, grown);
        for (const [variable, width] of after.entries()) {
          expect(width).toBeGreaterThanOrEqual(before[variable]!);
          expect(2 ** width).toBeGreaterThanOrEqual(grown[variable]!);
        }
      },
    ),
  );
});

it("has a word for each component if it must never get too narrow", () => {
  expect(widestPacking(layout).wordCount).toBe(components);
});
