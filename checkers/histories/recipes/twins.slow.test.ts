import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Event, type Json, fieldsOf, pairOperations } from "../../../model/index.ts";
import { fifoQueue, recipeLock, uniqueIds } from "../../../model/sequential/index.ts";
import { sized } from "../../../model/testing/index.ts";
import { outcomeOf } from "../../verdicts/verdict.ts";
import { operationsOf } from "../linearizability/index.ts";
import { confirmImpossible } from "../linearizability/testing/index.ts";
import { checkQueue } from "./queue.ts";
import { endings, histories, outcome } from "./testing/histories.ts";
import { type Played, played, playedLocks } from "./testing/played.ts";
import { checkAs } from "./testing/recorded.ts";
import { checkUniqueIds } from "./unique-ids.ts";

/*
 * Compares the checks of locks, queues and ids with a search that tries every order of their specifications' calls.
 * Barriers and groups are in simulated.slow.test.ts.
 */

const numRuns = sized(1500, 100_000);

function hasOrder(calls, specification): boolean {
  const result = confirmImpossible(calls, specification, Infinity);
  return result === "possible";
}

/** No disagreement is allowed, and both verdicts must be common. A history of a correct recipe must hold. */
async function compare(inputs: fc.Arbitrary<Partial<Played>>, check, isRight): Promise<void> {
  const counts = { holds: 0, violated: 0, unknown: 0 };
  await fc.assert(
    fc.property(inputs, ({ events, isSound }) => {
      const verdicts = check(events);
      const verdict = verdicts.every((each) => each.verdict === "holds") ? "holds" : outcomeOf(verdicts);
      counts[verdict]++;
      if (isSound) expect(verdict).toBe("holds");
      expect(verdict === "holds").toBe(isRight(events));
    }),
    { numRuns, seed: 3 },
  );
  if (numRuns > 10_000) console.log(expect.getState().currentTestName, counts);
  expect(Math.min(counts.holds, counts.violated)).toBeGreaterThan(numRuns / 20);
  expect(counts.unknown).toBeLessThan(numRuns / 1000);
}

test("locks", async () => {
  /** A loss, like a release that is not answered, need not happen. */
  function lockCalls(events: readonly Event[]) {
    const operations = operationsOf(events).filter(({ result }) => result !== false);
    return operations.flatMap((operation) => {
      const [f, mode] = operation.f.split("-");
      const argument = { ...fieldsOf(operation.argument), shared: mode === "read" };
      const isLoss = ({ f, value, index }) =>
        f === "lost" && value.process === operation.process && index > operation.return;
      const loss = f === "acquire" ? events.find(isLoss) : undefined;
      const isNext = ({ process, call }) => process === operation.process && call > operation.return;
      const isLost = loss !== undefined && loss.index < (operations.find(isNext)?.call ?? Infinity);
      const release = { f: "release", argument, call: loss?.index, return: Infinity };
      return [{ ...operation, f, argument }, ...(isLost ? [release] : [])];
    });
  }
  const checkLocks = (events: readonly Event[]) =>
    checkAs("lock", events, {
      key: events.some(({ type }) => type === "invoke") ? ":lock" : "none",
      refusals: [false],
    });
  await compare(played(fc.constant(playedLocks), 3, 30), checkLocks, (events) =>
    hasOrder(lockCalls(events), recipeLock),
  );
});

test("queues", async () => {
  const moves = fc
    .tuple(fc.nat(2), fc.constantFrom("enqueue", "dequeue"), fc.constantFrom(1, 2, null), endings)
    .map(([process, f, value, ends]) =>
      f === "enqueue"
        ? { process, f, value: value ?? 1, ends }
        : { process, f, value: null, ends, response: value },
    );
  const isAnswered = (events) => events.some(({ type }) => type === "ok");
  const inputs = histories(moves, 8)
    .filter(isAnswered)
    .map((events) => ({ events }));
  await compare(inputs, checkQueue, (events) => hasOrder(operationsOf(events), fifoQueue()));
});

describe("ids", () => {
  const ids = fc.oneof(
    fc.integer({ min: -2, max: 12 }),
    fc.nat(12).map((number) => `id-${number}`),
  );
  const moves = fc
    .tuple(fc.nat(2), ids, endings)
    .map(([process, response, ends]) => ({ process, f: "generate", value: null, response, ends }));
  const inputs = histories(moves, 6).map((events) => ({ events }));

  test("that are unique", async () => {
    await compare(inputs, checkUniqueIds, (events) => hasOrder(operationsOf(events), uniqueIds()));
  });

  test("that increase, by comparing every pair", async () => {
    const numberOf = ({ completion }) => Number(String(completion.value).replace("id-", ""));
    await compare(
      inputs,
      (events) => checkUniqueIds(events, { increasing: true }).slice(1),
      (events) => {
        const given = pairOperations(events).filter(({ completion }) => completion?.type === "ok");
        return given.every((a) =>
          given.every((b) => a.completion.index > b.invocation.index || numberOf(a) < numberOf(b)),
        );
      },
    );
  });

  test("beyond the safe integers keep their order, and those without one are refused", () => {
    const give = (...responses: Json[]): Event[] =>
      responses.flatMap((value, at) => [
        { index: 2 * at, time: 2 * at, process: 0, type: "invoke", f: "generate", value: null },
        { index: 2 * at + 1, time: 2 * at + 1, process: 0, type: "ok", f: "generate", value },
      ]);
    const evaluate = (...responses: Json[]): string =>
      outcome(checkUniqueIds(give(...responses), { increasing: true }), "increasing-ids");
    expect(evaluate("n-9007199254740993", "n-9007199254740994")).toBe("holds");
    expect(evaluate("n-9007199254740994", "n-9007199254740993")).toBe("violated");
    expect(() => evaluate("one")).toThrow("event 1: the id");
    expect(() => evaluate(1.5)).toThrow("event 1: the id");
  });
});
