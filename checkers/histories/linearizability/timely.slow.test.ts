import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HistoryBuilder, setOfValues } from "../../../model/index.ts";
import { sized } from "../../../model/testing/index.ts";
import { linearizable } from "./linearizable.ts";
import { operationsOf, type TimedOperation } from "./operations.ts";
import type { ProblemOperation } from "./problem.ts";
import { operationsAsRead } from "./testing/as-read.ts";
import { drawFrom, draws, randomHistory, randomTypes } from "./testing/random-histories.ts";
import { isLinearizableSlowly } from "./testing/slow-twin.ts";
import { specifications } from "./testing/twin-comparison.ts";
import { TimelyAttempt, withDeadlines } from "./timely.ts";
import { refuteOrder } from "./testing/refute-order.ts";

const unlimited = { deadline: Infinity, bytesMax: Infinity };

/** Each way to leave out some of the optional operations. */
function subsetsOf(operations: readonly ProblemOperation[]): readonly (readonly TimedOperation[])[] {
  let subsets: (readonly TimedOperation[])[] = [[]];
  for (const operation of operations) {
    const withIt = subsets.map((subset) => [...subset, operation]);
    subsets = operation.isOptional === true ? [...subsets, ...withIt] : withIt;
  }
  return subsets;
}

test("the attempt finds a linearization exactly if the slow twin finds one within the deadlines", async () => {
  const outcomes = { found: 0, none: 0 };
  const types = fc.constantFrom(...Object.keys(specifications));
  const property = fc.property(types, draws, (type, draw) => {
    const specification = specifications[type]!;
    const shape = { processes: 1 + draw(4), operations: 2 + draw(6), unanswered: 40, failed: 0 };
    const operations = operationsAsRead(randomHistory(randomTypes[type]!, shape, draw), specification);
    const grace = draw(3);
    const timely = withDeadlines(operations, specification, grace);
    if (!timely.some(({ isOptional }) => isOptional)) return;

    const { order, states } =
      new TimelyAttempt(operations, specification, [grace]).run(Infinity, unlimited) ?? {};
    const exists = subsetsOf(timely).some((subset) => isLinearizableSlowly(subset, specification));
    expect(order !== undefined).toBe(exists);
    outcomes[exists ? "found" : "none"]++;
    if (order === undefined) return;
    expect(refuteOrder(operations, order, specification, states)).toBeUndefined();
    expect(isLinearizableSlowly(operations, specification)).toBe(true);
  });
  await fc.assert(property, { numRuns: sized(600, 50_000) });
  expect(Math.min(outcomes.found, outcomes.none)).toBeGreaterThan(20);
});

test("a late effect needs a longer grace, and one after the longest is left to the general search", () => {
  const historyWith = (reads: number): HistoryBuilder => {
    const history = new HistoryBuilder().invoke(0, "add", 1).info(0);
    for (let read = 0; read < reads; read++) history.invoke(1, "read").ok(1, []);
    return history.invoke(1, "read").ok(1, [1]);
  };
  const attempt = (reads: number): readonly number[] | undefined =>
    new TimelyAttempt(operationsOf(historyWith(reads).events), setOfValues()).run(Infinity, unlimited)?.order;
  expect(attempt(256)).toHaveLength(258);
  expect(attempt(257)).toBeUndefined();
  expect(linearizable(historyWith(257).events, setOfValues()).verdict).toBe("holds");
});

test("a changing set with many timeouts is decided", () => {
  const draw = drawFrom(1);
  const specification = setOfValues();
  const history = new HistoryBuilder();
  const elements = new Set<number>();
  for (let process = 0; process < 3000; process++) {
    const f = ["add", "remove", "read"][draw(3)]!;
    const element = draw(20);
    history.invoke(process, f, f === "read" ? null : element);
    const timesOut = draw(10) === 0;
    if (!timesOut || draw(2) === 0) {
      if (f === "add") elements.add(element);
      if (f === "remove") elements.delete(element);
    }
    if (timesOut) history.info(process);
    else history.ok(process, f === "read" ? [...elements] : element);
  }
  const { dataType: _dataType, ...general } = specification;
  const decisions = [general, specification].map((each) => {
    const { verdict, objects } = linearizable(history.events, each, { timeMs: 20_000 });
    return [verdict, objects[0]?.algorithm];
  });
  expect(decisions).toEqual([
    ["holds", "search with timely effects"],
    ["holds", "set, timeouts by element"],
  ]);
});
