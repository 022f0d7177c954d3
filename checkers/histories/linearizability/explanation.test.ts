import assert from "node:assert/strict";
import { expect, test, vi } from "vitest";
import { HistoryBuilder, casRegister, counter, fifoQueue } from "../../../model/index.ts";
import { linearizable } from "./linearizable.ts";
import { minimise } from "./minimise.ts";
import { isAnswered, operationsOf, type TimedOperation } from "./operations.ts";
import { upTo, Oracle } from "./oracle.ts";
import { calls, read } from "./testing/calls.ts";
import { familyOf } from "./testing/families.ts";
import { searchPlainly } from "./testing/plain-search.ts";
import { confirmImpossible } from "./verify.ts";

/** The figures add up the sizes of all explanations. After a deliberate change, copy the new ones. */
const table = [
  ["any register", 6, "search", { minimal: 21, from: 21, concurrent: 29, longest: 15 }],
  ["repeated exchanges", 16, "auto", { minimal: 8, from: 8, concurrent: 23, longest: 31 }],
  ["distinct writes", 14, "auto", { minimal: 12, from: 10, concurrent: 21, longest: 36 }],
  ["distinct queue", 6, "auto", { minimal: 10, from: 9, concurrent: 20, longest: 48 }],
  ["list", 8, "auto", { minimal: 12, from: 9, concurrent: 16, longest: 79 }],
  ["kv", 10, "search", { minimal: 5, from: 5, concurrent: 10, longest: 14 }],
  ["counter", 12, "search", { minimal: 3, from: 3, concurrent: 4, longest: 3 }],
  ["bag", 7, "search", { minimal: 26, from: 17, concurrent: 16, longest: 74 }],
] as const;

for (const [family, size, algorithm, expected] of table) {
  const { specification, histories } = familyOf(family, 20, size);
  const fails = (operations: readonly TimedOperation[]): boolean =>
    searchPlainly(operations, specification, Infinity).outcome === "violated";
  test(`an explanation has the first impossible completion, and operations that fail alone: ${family}`, () => {
    const figures = { minimal: 0, from: 0, concurrent: 0, longest: 0 };
    for (const events of histories) {
      const { explanation } = linearizable(events, specification, { algorithm }).objects[0]!;
      if (explanation === undefined) continue;
      const { earliest, minimal, isEarliest, isMinimal, confirmed } = explanation;
      const operations = operationsOf(events);
      assert.deepEqual([isEarliest, isMinimal, confirmed], [true, true, "impossible"]);
      assert.ok(fails(upTo(operations, earliest.return)) && !fails(upTo(operations, earliest.return - 0.5)));
      assert.deepEqual(
        minimal,
        minimal.toSorted((a, b) => a.call - b.call),
      );
      assert.ok(minimal.includes(earliest) && fails(minimal));
      assert.ok(!explanation.unanswered.some((each) => isAnswered(each) || minimal.includes(each)));
      assert.ok(fails([...minimal, ...explanation.unanswered].sort((a, b) => a.call - b.call)));
      for (const part of ["minimal", "from", "concurrent"] as const)
        figures[part] += explanation[part].length;
      for (const { order } of explanation.longest) figures.longest += order.length;
    }
    assert.deepEqual(figures, expected);
  });
}

/** The last read misses the second write, 12 reads later. */
function staleRead(): HistoryBuilder {
  const history = new HistoryBuilder();
  for (const value of [1, 2]) history.invoke(0, "write", value).ok(0);
  for (let reads = 0; reads < 12; reads++) history.invoke(1, "read").ok(1, 2);
  return history.invoke(2, "read").ok(2, 1);
}

test.each(["auto", "search"] as const)("without time, %s still names a stale read", (algorithm) => {
  const [object] = linearizable(staleRead().events, casRegister(), { algorithm, timeMs: 0 }).objects;
  expect(object!.explanation).toMatchObject({
    isEarliest: false,
    confirmed: "impossible",
    minimal: [{ argument: 1 }, { argument: 2 }, { process: 2 }],
  });
});

test("an explanation has the unanswered operations that decide it, and no others", () => {
  const history = new HistoryBuilder().invoke(1, "write", 4).invoke(2, "write", 2).invoke(3, "write", 7);
  history.invoke(0, "read").ok(0, 2).invoke(0, "read").ok(0, 4).invoke(0, "read").ok(0, 2);
  const { objects, violation, findings } = linearizable(history.events, casRegister());
  expect(objects[0]!.explanation!.unanswered.map(({ argument }) => argument)).toEqual([4, 2]);
  expect(violation!.events.map(({ index }) => index)).toEqual([0, 1, 3, 4, 5, 6, 7, 8]);
  expect(findings[0]!.events).toEqual([3, 4, 5, 6, 7, 8]);
});

const wrongCount = calls(["add", 1, 1], read(0.5), read(1)).events;

test("the time of a check limits its explanation, which then accuses nobody", () => {
  const { verdict, violation } = linearizable(wrongCount, counter(), { timeMs: 0 });
  expect(verdict).toBe("violated");
  expect(violation).toEqual({ summary: expect.stringContaining("ran out of time") as string, events: [] });
});

test("an explanation that is read much later still has its time", () => {
  const verdict = linearizable(wrongCount, counter());
  const laterMs = performance.now() + 1e9;
  using _clock = vi.spyOn(performance, "now").mockReturnValue(laterMs);
  expect(verdict.violation?.earliest).toMatchObject({ value: 0.5 });
});

test("without time, suspects do not count as a reduced violation", () => {
  expect(minimise(operationsOf(staleRead().events), 14, [5], new Oracle(casRegister(), 0))).toBeUndefined();
});

test.each<[string, number[], number, number[], boolean]>([
  ["the last operations that suffice", [], Infinity, [0, 13, 14], true],
  ["those that the algorithm suspects", [0, 5, 6, 14], Infinity, [0, 6, 14], true],
  ["others, if its suspects do not suffice", [5, 14], Infinity, [0, 13, 14], true],
])(
  "if the states in between are unknown, a violation is reduced to %s",
  (_, involved, deadline, kept, isMinimal) => {
    const oracle = new Oracle(casRegister(), deadline);
    oracle.statesByLevel = () => undefined;
    expect(minimise(operationsOf(staleRead().events), 14, involved, oracle)).toEqual({
      kept,
      isMinimal,
      from: [null],
      cut: -1,
    });
  },
);

test.each(["known", "unknown"])(
  "a violation is not called minimal if the oracle gives up on a question: states in between %s",
  (states) => {
    const oracle = new Oracle(casRegister(), Infinity);
    if (states === "unknown") oracle.statesByLevel = () => undefined;
    const failsFrom = oracle.failsFrom.bind(oracle);
    oracle.failsFrom = (operations, specification) =>
      operations.length === 1 ? undefined : failsFrom(operations, specification);
    // The second read fails alone, but that is the question without an answer.
    const { events } = new HistoryBuilder().invoke(0, "read").ok(0, null).invoke(0, "read").ok(0, 9);
    expect(minimise(operationsOf(events), 1, [], oracle)).toMatchObject({ kept: [0, 1], isMinimal: false });
  },
);

/** Seven concurrent calls, and then one whose response nothing explains. */
function crowd(put: string, take: string): readonly TimedOperation[] {
  const history = new HistoryBuilder();
  for (let process = 0; process < 7; process++) history.invoke(process, put, 2 ** process);
  for (let process = 0; process < 7; process++) history.ok(process);
  return operationsOf(history.invoke(0, take).ok(0, -1).events);
}

test("if the search has no time, a specialised algorithm orders what comes before the violation", () => {
  expect(
    new Oracle(fifoQueue(), 0)
      .longest(crowd("enqueue", "dequeue"), 7)
      .map(({ order }) => order.toSorted((a, b) => a - b)),
  ).toEqual([[0, 1, 2, 3, 4, 5, 6]]);
});

test("the verifier remembers dead ends, and gives up after its steps", () => {
  const outcomes = [100, 5000].map((steps) => confirmImpossible(crowd("add", "read"), counter(), steps));
  expect(outcomes).toEqual(["undecided", "impossible"]);
});

test("the verifier finds an order wherever the plain search does", () => {
  const { specification, histories } = familyOf("bag", 80, 6);
  for (const operations of histories.map((events) => operationsOf(events)))
    assert.equal(
      confirmImpossible(operations, specification, Infinity) === "possible",
      searchPlainly(operations, specification, Infinity).outcome === "holds",
    );
});
