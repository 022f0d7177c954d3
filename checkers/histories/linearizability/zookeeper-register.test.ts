import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HistoryBuilder, type Json, casRegister, specificationNamed } from "../../../model/index.ts";
import { linearizable } from "./linearizable.ts";
import { type TimedOperation, operationsOf } from "./operations.ts";
import { draws, randomHistory, randomTypes } from "./testing/random-histories.ts";

/**
 * The definition: some order keeps that of each process, and has each write after all that ended before the
 * write began.
 */
function hasOrder(left: readonly TimedOperation[], value: Json): boolean {
  if (left.every((operation) => operation.return === Infinity)) return true;
  return left.some((next) => {
    const isBlocked = left.some(
      (other) =>
        (other.process === next.process && other.call < next.call && other.return < Infinity) ||
        (next.f !== "read" && other.return < next.call),
    );
    return (
      !isBlocked &&
      casRegister()
        .step(value, next)
        .some((after) =>
          hasOrder(
            left.filter((other) => other !== next),
            after,
          ),
        )
    );
  });
}

/** A new process gets the number of one that has timed out. */
function withReusedNumbers(events) {
  const [numbers, free] = [new Map(), []];
  return events.map((event) => {
    const process = numbers.getOrInsertComputed(event.process, () => free.pop() ?? event.process);
    if (event.type === "info") free.push(process);
    return { ...event, process };
  });
}

test("agrees with a search through all orders", async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(draws, (draw) => {
      const shape = { processes: 3, operations: 7, unanswered: 15, failed: 5 };
      const drawn = randomHistory(randomTypes["cas-register"]!, shape, draw);
      const events = draw(2) === 0 ? drawn : withReusedNumbers(drawn);
      const { verdict } = linearizable(events, specificationNamed("zookeeper-register"));
      const isKept = hasOrder(
        operationsOf(events).filter(({ result }) => result !== false),
        null,
      );
      expect(verdict === "violated").toBe(!isKept);
      seen.add(`${verdict} ${linearizable(events, casRegister()).verdict}`);
    }),
    { numRuns: 1000 },
  );
  expect([...seen]).toEqual(expect.arrayContaining(["holds holds", "holds violated", "violated violated"]));
});

test("a stale read holds, and one that goes back is explained, on each independent key", () => {
  const history = new HistoryBuilder();
  const done = (process: number, f: string, value: number): unknown =>
    history.invoke(process, f, ["k", f === "read" ? null : value]).ok(process, ["k", value]);
  const checked = () =>
    linearizable(history.events, specificationNamed("zookeeper-register"), { independentKeys: true });
  for (const value of [1, 2, 3]) done(0, "write", value);
  done(1, "read", 2);
  expect(checked().verdict).toBe("holds");
  done(1, "read", 1);
  expect(checked().violation?.earliest).toMatchObject({ index: 9, f: "read" });
});

test.each([
  [[1], "holds"],
  [[1, 2], "holds"],
  [[2, 1], "violated"],
  [[null], "violated"],
])("a process writes 1, then 2 without a response, and reads %j: %s", (reads, verdict) => {
  const history = new HistoryBuilder().invoke(0, "write", 1).ok(0).invoke(0, "write", 2).info(0);
  for (const value of reads) history.invoke(0, "read").ok(0, value);
  expect(linearizable(history.events, specificationNamed("zookeeper-register")).verdict).toBe(verdict);
});

test("a cas shows independent keys, and they can be declared", () => {
  const history = new HistoryBuilder()
    .invoke(0, "write", [5, 3])
    .ok(0, [5, 3])
    .invoke(0, "cas", [5, [3, 4]])
    .ok(0, [5, [3, 4]]);
  expect(linearizable(history.events, casRegister(), { independentKeys: true }).verdict).toBe("holds");
  const plain = new HistoryBuilder().invoke(0, "write", 5).ok(0, 5);
  expect(() => linearizable(plain.events, casRegister(), { independentKeys: "always" })).toThrow(
    /expected \[key value\]/,
  );
});
