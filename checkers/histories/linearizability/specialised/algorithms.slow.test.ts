import assert from "node:assert/strict";
import { test } from "vitest";
import {
  HistoryBuilder,
  fifoQueue,
  setOfValues,
  appendList,
  type Json,
  type SequentialSpecification,
} from "../../../../model/index.ts";
import { operationsOf } from "../operations.ts";
import { upTo } from "../oracle.ts";
import { familyOf } from "../testing/families.ts";
import { searchPlainly } from "../testing/plain-search.ts";
import { refuteOrder } from "../testing/refute-order.ts";
import { growingList } from "./growing-list.ts";
import { growingSet } from "./growing-set.ts";
import { decideSpecialised } from "./index.ts";
import { queueByDequeues } from "./queue-by-dequeues.ts";
import { distinctQueue } from "./queue.ts";
import { registerByCompletions } from "./register-by-completions.ts";
import { layOutRegister } from "./register-layout.ts";
import { RegisterSearch } from "./register-search.ts";
import { distinctRegister } from "./registers.ts";
import { distinctSet } from "./set.ts";
import { unwrittenValue } from "./unwritten.ts";

/*
 * Each algorithm alone. Behind `linearizable`, the search takes over if an algorithm gives up or returns a
 * wrong order, so no verdict would show that it is broken. The exact figures do: how many of 200 histories it
 * accepts and refutes, and how many operations its refutations name. After a deliberate change, copy the new
 * figures.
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
  [distinctRegister, "lucky exchanges", 16, { holds: 124, violated: 76, named: 207 }],
  [distinctRegister, "lucky exchanges", 9, { holds: 150, violated: 50, named: 128 }],
  [distinctQueue, "swapped queue", 8, { holds: 168, violated: 32, named: 99 }],
  [distinctQueue, "swapped queue", 13, { holds: 155, violated: 45, named: 160 }],
  [queueByDequeues, "drained queue", 4, { holds: 111, violated: 89, named: 0 }],
  [growingList, "swapped list", 7, { holds: 145, violated: 55, named: 0 }],
  [distinctSet, "one element", 4, { holds: 21, violated: 40, named: 56 }],
  [distinctSet, "growing set", 4, { holds: 1, violated: 2, named: 3 }],
  [growingSet, "growing set", 6, { holds: 175, violated: 25, named: 69 }],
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

const registers = [
  // family, histories, operations, processes
  ["repeated writes", 30, 40, 8, { holds: 30, violated: 0, configurations: 780 }],
  ["repeated exchanges", 20, 80, 8, { holds: 14, violated: 5, configurations: 930 }],
  ["chains of exchanges", 60, 20, 9, { holds: 3, violated: 57, configurations: 660 }],
  ["many exchanges", 20, 60, 30, { holds: 0, violated: 16, configurations: 595 }],
  ["repeated writes", 8, 60, 50, { holds: 5, violated: 0, configurations: 161 }],
] as const;

for (const [family, count, size, processes, expected] of registers) {
  const { specification, histories } = familyOf(family, count, size, processes);
  test(`the search for registers does no more work than before: ${family}, ${size} operations`, () => {
    const figures = { holds: 0, violated: 0, configurations: 0 };
    for (const events of histories) {
      const layout = layOutRegister(operationsOf(events), specification.initial);
      if (layout === undefined) continue;
      const search = new RegisterSearch(layout);
      const outcome = search.run()?.outcome;
      if (outcome !== undefined) figures[outcome]++;
      figures.configurations += search.configurations;
    }
    assert.deepEqual(figures, expected);
  });
}

const beginnings = [
  ["distinct queue", 7, { "distinct-values queue": 133, "queue by dequeues": 15, sweeps: 2 }],
  ["swapped queue", 8, { "distinct-values queue": 149, "queue by dequeues": 1 }],
  [
    "any register",
    5,
    { "register by completions": 73, "distinct-values register": 25, "values from nowhere": 30, sweeps: 8 },
  ],

  ["swapped queue", 10, { "distinct-values queue": 145, "queue by dequeues": 5 }],
  ["any queue", 6, { "queue by dequeues": 54, sweeps: 40, "distinct-values queue": 56 }],
  ["lucky exchanges", 10, { "distinct-values register": 150 }],
  ["any growing set", 6, { "growing set": 150 }],
  ["one element", 5, { "set, added once": 14, sweeps: 33, "growing set": 39 }],
  ["any list", 6, { "growing list": 150 }],
] as const;

for (const [family, size, expected] of beginnings) {
  const { specification, histories } = familyOf(family, 150, size);
  test(`in the beginning of a history, open operations have their responses, but need not happen: ${family}, ${size}`, () => {
    const figures: Record<string, number> = {};
    for (const events of histories) {
      const operations = upTo(operationsOf(events), 1.25 * size);
      const { algorithm, decision } = decideSpecialised(specification, operations) ?? {};
      if (algorithm === undefined || decision === undefined) continue;
      assert.equal(decision.verdict, searchPlainly(operations, specification, Infinity).outcome);

      figures[algorithm.name] = (figures[algorithm.name] ?? 0) + 1;
    }
    assert.deepEqual(figures, expected);
  });
}

const [one, two] = [
  ["enqueue", 1, 1],
  ["enqueue", 2, 2],
] as const;

test.each<[string, unknown, readonly (readonly [string, Json, Json])[], string | undefined]>([
  ["a drain keeps its order", fifoQueue(), [one, two, ["drain", null, [2, 1]]], "violated"],
  [
    "a drain without an order is left to the search",
    fifoQueue(),
    [one, two, ["drain", null, { unordered: [2, 1] }]],
    undefined,
  ],
  ["so is a queue that begins with an element", fifoQueue([1]), [["dequeue", null, 1]], undefined],
  ["and a set that loses its first element", setOfValues([1]), [["remove", 1, true]], undefined],
  [
    "a set shows its first element",
    setOfValues([1]),
    [
      ["add", 2, true],
      ["read", null, [1, 2]],
    ],
    "holds",
  ],
  ["and does not lose it", setOfValues([1]), [["read", null, []]], "violated"],
  [
    "a list shows its first element",
    appendList([1]),
    [
      ["append", 2, 2],
      ["read", null, [1, 2]],
    ],
    "holds",
  ],
  [
    "and no other in its place",
    appendList([1]),
    [
      ["append", 2, 2],
      ["read", null, [2]],
    ],
    "violated",
  ],
])("%s", (_, type, calls, expected) => {
  const specification = type as SequentialSpecification<unknown>;
  const history = new HistoryBuilder();
  for (const [f, argument, result] of calls) history.invoke(0, f, argument).ok(0, result);
  const operations = operationsOf(history.events);
  assert.equal(
    decideSpecialised(specification, specification.interpret?.(operations) ?? operations)?.decision.verdict,
    expected,
  );
});

test("an unanswered dequeue may take the value that an open one will answer", () => {
  const history = new HistoryBuilder().invoke(0, "enqueue", 1).ok(0).invoke(1, "dequeue");
  history.invoke(0, "dequeue").ok(0, null).invoke(0, "dequeue").ok(0, 1);
  const beginning = upTo(operationsOf(history.events), 5.5);
  assert.equal(decideSpecialised(fifoQueue(), beginning)?.decision.verdict, "holds");
});
