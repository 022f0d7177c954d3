import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { sized } from "../../../../model/testing/index.ts";
import { linearizable } from "../linearizable.ts";
import { operationsOf } from "../operations.ts";
import { upTo } from "../oracle.ts";
import { searchPlainly } from "../testing/plain-search.ts";
import { drawFrom, draws, simulatedHistory, simulatedTypes } from "../testing/random-histories.ts";
import { refuteOrder } from "../testing/refute-order.ts";
import { MinimumTree } from "./minimum-tree.ts";
import { distinctPriorityQueue } from "./priority-queue.ts";
import { distinctStack } from "./stack.ts";
import { groupByValue } from "./values.ts";

describe.each([
  ["stack", distinctStack, "push", "pop"],
  ["priority-queue", distinctPriorityQueue, "insert", "delete-min"],
] as const)("%s", (name, algorithm, put, take) => {
  const type = simulatedTypes[name]!;
  const { specification } = type;

  test.each(
    [
      ["whole histories", 0, false],
      ["histories with timeouts", 15, false],
      ["the beginnings of histories", 0, true],
      ["the beginnings of histories with timeouts", 15, true],
    ].filter(([, unanswered, isCut]) => sized(unanswered > 0 && isCut, true)),
  )("agrees with the plain search on %s", async (_, unanswered, isCut) => {
    const counts = { holds: 0, violated: 0, undecided: 0 };
    const agrees = fc.property(draws, (draw) => {
      const shape = { processes: 1 + draw(5), operations: 4 + draw(9), unanswered, failed: 0 };
      const whole = operationsOf(simulatedHistory(type, shape, draw(3), draw));
      const operations = isCut ? upTo(whole, whole.length + draw(whole.length) + 0.5) : whole;
      const decision = algorithm.decide(operations, []);
      const contents = groupByValue(operations, put, take);
      // Two takes with one result, of which one is unanswered, are left to the search.
      if (contents === undefined) return;
      counts[decision?.verdict ?? "undecided"]++;
      const { outcome } = searchPlainly(operations, specification, Infinity);
      if (decision === undefined) {
        expect(contents).not.toMatchObject({ openTakes: [] });
      } else if (decision.verdict === "holds") {
        expect(outcome).toBe("holds");
        expect(refuteOrder(operations, decision.order, specification)).toBeUndefined();
      } else {
        expect(outcome).toBe("violated");
        const involved = operations.filter((_operation, index) => decision.involved!.includes(index));
        expect(searchPlainly(involved, specification, Infinity).outcome).toBe("violated");
      }
    });
    await fc.assert(agrees, { numRuns: 1500, seed: 1 });
    expect(counts.holds).toBeGreaterThan(500);
    expect(counts.violated).toBeGreaterThan(50);
    expect(counts.undecided).toBeLessThan(75);
  });
});

test("a stack of 1,000 operations and five clients needs no search", () => {
  const type = simulatedTypes["stack"]!;
  const shape = { processes: 5, operations: 1000, unanswered: 0, failed: 0 };
  const { objects } = linearizable(simulatedHistory(type, shape, 0, drawFrom(1)), type.specification);
  expect(objects).toMatchObject([{ verdict: "holds", algorithm: distinctStack.name }]);
});

test("a MinimumTree answers like a plain list", async () => {
  const small = fc.integer({ min: -3, max: 3 });
  const step = fc.tuple(fc.nat(12), fc.nat(12), fc.oneof(small, fc.constant(Infinity)), small);
  const agrees = fc.property(fc.array(small), fc.array(step), (initial, steps) => {
    const tree = new MinimumTree(initial);
    let numbers = initial;
    for (const [from, until, amount, limit] of steps) {
      const isInRange = (position: number): boolean => position >= from && position < until;
      const first = numbers.findIndex((number, position) => isInRange(position) && number <= limit);
      expect(tree.firstAtMost(from, until, limit) ?? -1).toBe(first);
      tree.add(from, until, amount);
      numbers = numbers.map((number, position) => (isInRange(position) ? number + amount : number));
    }
  });
  await fc.assert(agrees, { numRuns: 500, seed: 1 });
});
