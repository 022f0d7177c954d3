import fc from "fast-check";
import { FiniteSet, type Value } from "../../../model/index.ts";

/** Nested lists, sets and records that consist of these atoms and field names. */
export function valuesOf(atoms: readonly Value[], names: readonly string[]): fc.Arbitrary<Value> {
  return fc.letrec<{ value: Value }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(...atoms),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.array(tie("value"), { maxLength: 3 }).map((elements) => new FiniteSet(elements)),
      fc.dictionary(fc.constantFrom(...names), tie("value"), { maxKeys: 3 }),
    ),
  })).value;
}
