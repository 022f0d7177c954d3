import assert from "node:assert/strict";
import { test } from "vitest";
import { operationsOf } from "../operations.ts";
import { familyOf } from "../testing/families.ts";
import { searchPlainly } from "../testing/plain-search.ts";
import { refuteOrder } from "../verify.ts";
import { growingList } from "./growing-list.ts";
import { growingSet } from "./growing-set.ts";
import { queueByDequeues } from "./queue-by-dequeues.ts";
import { distinctQueue } from "./queue.ts";
import { registerByCompletions } from "./register-by-completions.ts";
import { distinctRegister } from "./registers.ts";
import { distinctSet } from "./set.ts";
import { unwrittenValue } from "./unwritten.ts";

/*
 * Each algorithm alone. Behind `linearizable`, the search takes over if an algorithm gives up or returns a wrong order, so no
 * verdict would show that it is broken. The exact figures do: how many of 200 histories it accepts and refutes, and how many
 * operations its refutations name. After a deliberate change, copy the new figures.
 */
const table = [
  [distinctRegister, "distinct writes", 8, { holds: 184, violated: 16, named: 46 }],
  [distinctRegister, "distinct exchanges", 8, { holds: 180, violated: 20, named: 49 }],
  [distinctRegister, "any register", 3, { holds: 29, violated: 60, named: 67 }],
  [distinctRegister, "chains of exchanges", 4, { holds: 2, violated: 16, named: 23 }],
  [unwrittenValue, "any register", 4, { holds: 0, violated: 84, named: 84 }],
  [registerByCompletions, "repeated writes", 12, { holds: 179, violated: 21, named: 21 }],
  [registerByCompletions, "repeated exchanges", 14, { holds: 179, violated: 21, named: 21 }],
  [registerByCompletions, "chains of exchanges", 7, { holds: 18, violated: 182, named: 182 }],
  [registerByCompletions, "any register", 4, { holds: 39, violated: 97, named: 97 }],
  [distinctQueue, "distinct queue", 6, { holds: 155, violated: 45, named: 129 }],
  [distinctQueue, "distinct queue", 12, { holds: 152, violated: 48, named: 155 }],
  [distinctQueue, "any queue", 4, { holds: 32, violated: 94, named: 161 }],
  [distinctQueue, "drained queue", 3, { holds: 28, violated: 15, named: 25 }],
  [queueByDequeues, "repeating queue", 10, { holds: 155, violated: 45, named: 0 }],
  [queueByDequeues, "any queue", 5, { holds: 55, violated: 145, named: 0 }],
  [queueByDequeues, "drained queue", 6, { holds: 69, violated: 131, named: 0 }],
  [growingSet, "growing set", 9, { holds: 162, violated: 38, named: 141 }],
  [growingSet, "any growing set", 4, { holds: 48, violated: 152, named: 338 }],
  [growingSet, "any set", 3, { holds: 40, violated: 63, named: 115 }],
  [distinctSet, "one element", 3, { holds: 39, violated: 50, named: 58 }],
  [distinctSet, "one element", 5, { holds: 7, violated: 35, named: 56 }],
  [distinctSet, "any set", 4, { holds: 0, violated: 88, named: 101 }],
  [growingList, "list", 8, { holds: 171, violated: 29, named: 0 }],
  [growingList, "any list", 5, { holds: 101, violated: 99, named: 42 }],
] as const;

for (const [algorithm, family, size, expected] of table) {
  const { specification, histories } = familyOf(family, 200, size);
  const outcomes: string[] = [];
  test(`${algorithm.name} agrees with the plain search: ${family}, ${size} operations`, () => {
    const figures = { holds: 0, violated: 0, named: 0 };
    for (const [at, events] of histories.entries()) {
      const calls = operationsOf(events);
      const operations = specification.interpret?.(calls) ?? calls;
      const decision = algorithm.decide(operations, specification.begins ?? specification.initial);
      if (decision === undefined) continue;
      figures[decision.verdict]++;
      if (decision.verdict === "holds") {
        assert.equal(refuteOrder(operations, decision.order, specification), undefined, `history ${at}`);
        continue;
      }
      outcomes[at] ??= searchPlainly(operations, specification, Infinity).outcome;
      assert.equal(outcomes[at], "violated", `history ${at}`);
      const named = new Set(decision.unexplained === undefined ? decision.involved : [decision.unexplained]);
      assert.ok([...named].every((index) => index in operations));
      figures.named += named.size;
    }
    assert.deepEqual(figures, expected);
  });
}
