import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type Event,
  HistoryBuilder,
  type SequentialSpecification,
  casRegister,
} from "../../../../model/index.ts";
import { withNullAtFirst, withUnknownValue } from "../../../../model/sequential/data-types/index.ts";
import { linearizable } from "../linearizable.ts";
import { operationsOf } from "../operations.ts";
import { upTo } from "../oracle.ts";
import { type CallsRow, calls, read, write } from "../testing/calls.ts";
import { draws, randomHistory, randomTypes } from "../testing/random-histories.ts";
import { confirmImpossible } from "../verify.ts";
import { findStaleRead } from "./stale-read.ts";

test.each<[string, CallsRow[], number[] | undefined]>([
  ["an overwritten value", [write(1), write(2), write(3), read(1)], [0, 1, 3]],
  ["the initial value", [write(1), read(null)], [0, 1]],
  ["the last write of the value", [write(1), write(2), write(1), write(3), read(1)], [2, 3, 4]],
  ["a cas that finds an old value", [write(1), write(2), ["cas", [1, 3], true]], [0, 1, 2]],
  ["a read as the barrier", [write(1), ["write", 2], read(2), read(1)], [0, 2, 3]],
  ["not after an unanswered write of the value", [["write", 1], write(2), read(1)], undefined],
  ["not after an unanswered barrier", [write(1), ["write", 2], read(1)], undefined],
  ["not after a refused cas", [write(1), ["cas", [3, 2], false], read(1)], undefined],
  ["not for a value from nowhere", [write(1), read(9)], undefined],
])("a stale read: %s", (_, rows, expected) => {
  expect(findStaleRead(casRegister(), operationsOf(calls(...rows).events))).toEqual(expected);
});

/** In each round, all clients read or write a few values at once. One read returns the very first value. */
function crowdedHistory(clients: number): readonly Event[] {
  const history = new HistoryBuilder().invoke(0, "write", 999).ok(0);
  for (let round = 0; round < 10; round++) {
    for (let client = 0; client < clients; client++)
      history.invoke(client, client % 2 === 0 ? "write" : "read", client % 2 === 0 ? client % 7 : null);
    for (let client = 0; client < clients; client++)
      history.ok(client, round === 7 && client === 1 ? 999 : (client - (client % 2)) % 7);
  }
  return history.events;
}

describe.each([
  ["a known value", casRegister()],
  ["an unknown value", withUnknownValue(casRegister())],
  ["0 or null", withNullAtFirst(casRegister(0))],
] as [string, SequentialSpecification<unknown>][])("a register that begins with %s", (_, specification) => {
  test.each([2, 20, 50, 500])("names the three operations among %i clients, without a search", (clients) => {
    const [object] = linearizable(crowdedHistory(clients), specification, { timeMs: 0 }).objects;
    expect(object!.explanation?.minimal).toMatchObject([{ argument: 999 }, { argument: 0 }, { result: 999 }]);
  });

  test("has no linearization up to a stale read, nor of the named operations alone", async () => {
    let found = 0;
    const property = fc.property(draws, (draw) => {
      const shape = { processes: 1 + draw(3), operations: 2 + draw(7), unanswered: draw(2) * 15, failed: 0 };
      const operations = operationsOf(randomHistory(randomTypes["cas-register"]!, shape, draw));
      const named = findStaleRead(specification, operations)?.map((index) => operations[index]!);
      if (named === undefined) return;
      found++;
      for (const part of [named, upTo(operations, named.at(-1)!.return)])
        expect(confirmImpossible(part, specification, Infinity)).toBe("impossible");
    });
    await fc.assert(property, { numRuns: 800 });
    expect(found).toBeGreaterThan(10);
  });
});
