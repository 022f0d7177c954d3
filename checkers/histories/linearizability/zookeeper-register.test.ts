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
        (other.process === next.process && other.call < next.call) ||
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

test("agrees with a search through all orders", async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(draws, (draw) => {
      const events = randomHistory(
        randomTypes["cas-register"]!,
        { processes: 3, operations: 7, unanswered: 15, failed: 5 },
        draw,
      );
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
