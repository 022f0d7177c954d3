import * as fc from "fast-check";
import { FiniteSet, type Value } from "../../../../model/index.ts";

/** Atoms that JSON or `===` would lose or confuse. */
export const awkwardAtoms: readonly Value[] = [
  undefined,
  null,
  0,
  -0,
  0n,
  "0n",
  -(2n ** 70n),
  0.5,
  2 ** 60,
  1e300,
  NaN,
  "NaN",
  Infinity,
  -Infinity,
];

/** Nested lists, sets, maps and records that consist of these atoms and field names. */
export function valuesOf(atoms: readonly Value[], names: readonly string[]): fc.Arbitrary<Value> {
  return fc.letrec<{ value: Value }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(...atoms),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.array(tie("value"), { maxLength: 3 }).map((elements) => new FiniteSet(elements)),
      fc.array(fc.constantFrom(...atoms), { maxLength: 3 }).map((elements) => new Set(elements)),
      fc
        .array(fc.tuple(fc.constantFrom(...atoms), tie("value")), { maxLength: 3 })
        .map((entries) => new Map(entries)),
      fc.dictionary(fc.constantFrom(...names), tie("value"), { maxKeys: 3 }),
    ),
  })).value;
}
