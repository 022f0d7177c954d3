import assert from "node:assert/strict";
import { test } from "vitest";
import { ObjectCheck } from "./object-check.ts";
import { operationsOf } from "./operations.ts";
import { familyOf } from "./testing/families.ts";

/*
 * Most rules of the search only save work, so no verdict shows that one is broken. The exact number of configurations does,
 * like the number of states of a model. After a deliberate change, copy the new figures.
 */
const table = [
  // family, histories, operations, processes
  ["any register", 40, 6, 5, { holds: 6, configurations: 81 }],
  ["repeated writes", 20, 25, 6, { holds: 16, configurations: 308 }],
  ["repeated exchanges", 20, 30, 6, { holds: 17, configurations: 435 }],
  ["distinct exchanges", 10, 30, 8, { holds: 7, configurations: 181 }],
  ["chains of exchanges", 20, 20, 10, { holds: 2, configurations: 366 }],
  ["kv", 15, 16, 5, { holds: 12, configurations: 279 }],
  ["counter", 15, 16, 5, { holds: 13, configurations: 164 }],
  ["bag", 30, 8, 5, { holds: 10, configurations: 368 }],
  ["repeating queue", 10, 10, 5, { holds: 7, configurations: 218 }],
  ["repeated exchanges", 6, 200, 6, { holds: 6, configurations: 1406 }],
  ["repeated writes", 3, 70, 60, { holds: 3, configurations: 223 }],
  ["distinct writes", 4, 150, 10, { holds: 1, configurations: 277 }],
  ["chains of exchanges", 4, 120, 24, { holds: 0, configurations: 10421 }],
  ["repeated exchanges", 6, 400, 12, { holds: 6, configurations: 3799 }],
  ["counter", 4, 60, 45, { holds: 4, configurations: 680 }],
  ["any register", 6, 80, 20, { holds: 0, configurations: 980 }],
] as const;

for (const [family, count, size, processes, expected] of table) {
  const { specification, histories } = familyOf(family, count, size, processes);
  test(`the search does no more work than before: ${family}, ${size} operations`, () => {
    const figures = { holds: 0, configurations: 0 };
    for (const events of histories) {
      const check = new ObjectCheck(operationsOf(events), specification, false);
      const { verdict, configurations } = check.run({ deadline: Infinity, bytesMax: 2 ** 24 });
      assert.match(verdict, /holds|violated/);
      if (verdict === "holds") figures.holds++;
      figures.configurations += configurations;
    }
    assert.deepEqual(figures, expected);
  });
}
