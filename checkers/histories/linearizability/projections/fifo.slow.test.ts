import { expect, test } from "vitest";
import { fifoQueue, HistoryBuilder, type Json, projectionsOf } from "../../../../model/index.ts";
import { sized } from "../../../../model/testing/index.ts";
import { linearizable } from "../linearizable.ts";
import { operationsOf, type TimedOperation } from "../operations.ts";
import { upTo } from "../oracle.ts";
import { type Draw, drawFrom, simulatedHistory } from "../testing/random-histories.ts";
import { repeatingTypes } from "../testing/repeating-types.ts";
import { confirmImpossible } from "../verify.ts";
import type { Contradiction } from "./contradiction.ts";
import { refuteFifo } from "./fifo.ts";

function refute(operations: readonly TimedOperation[], values: readonly Json[]): Contradiction | undefined {
  const queue = fifoQueue(values);
  const fifo = projectionsOf(queue).find((projection) => projection.kind === "fifo")!;
  return refuteFifo(operations, fifo, queue.initial);
}

/** Each unanswered call has taken effect, so few of them are spare. */
function randomQueue(
  draw: Draw,
  processes: number,
  length: number,
  broken: number,
): { readonly operations: readonly TimedOperation[]; readonly initial: readonly Json[] } {
  const values = 2 + draw(4);
  const initial = Array.from({ length: draw(4) }, () => draw(values));
  const type = { ...repeatingTypes(values)["queue"]!, specification: fifoQueue(initial) as never };
  const shape = { processes, operations: length, unanswered: 0, failed: 0 };
  const unanswered = draw(4) * 5;
  const operations = operationsOf(simulatedHistory(type, shape, broken, draw)).map((operation) =>
    draw(100) < unanswered ? { ...operation, result: undefined, return: Infinity } : operation,
  );
  return { operations, initial };
}

test("a queue has no linearization up to the dequeue that the sweep names", () => {
  const seeds = sized(1000, 100_000);
  let found = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const draw = drawFrom(seed);
    const { operations, initial } = randomQueue(draw, 1 + draw(4), 1 + draw(12), draw(8));
    const contradiction = refute(operations, initial);
    if (contradiction === undefined) continue;
    found++;
    const prefix = upTo(operations, operations[contradiction.involved[0]!]!.return);
    expect(confirmImpossible(prefix, fifoQueue(initial), Infinity), `seed ${seed}`).toBe("impossible");
  }
  expect(found).toBeGreaterThan(seeds / 10);
});

test.each([2, 5, 12, 60])("the sweep refutes no correct queue with up to %i processes", (processes) => {
  for (let seed = 1; seed <= sized(100, 5000); seed++) {
    const draw = drawFrom(seed);
    const { operations, initial } = randomQueue(draw, 1 + draw(processes), 150, 0);
    expect(refute(operations, initial), `seed ${seed}`).toBeUndefined();
  }
});

/** One call after the other: `+1` enqueues 1, `-1` dequeues it, and `-` finds nothing. With `?`, it has no response. */
function sequential(calls: readonly string[]): HistoryBuilder {
  const history = new HistoryBuilder();
  for (const [process, call] of calls.entries()) {
    const value = /\d/.test(call) ? Number(call[1]) : null;
    if (call.startsWith("+")) history.invoke(process, "enqueue", value);
    else history.invoke(process, "dequeue");
    if (call.endsWith("?")) history.info(process);
    else history.ok(process, value);
  }
  return history;
}

test.each([
  ["+1 +2 -? -2", undefined],
  ["+1 +2 -2 -?", { enqueues: 0, dequeues: 0 }],
  ["-? +1 +2 -2 +1 +2 -2", { enqueues: 0, dequeues: 1 }],
  ["+2? +1 +2 -2 -1 -2", undefined],
  ["+1 +2 +2? -2 -1", { enqueues: 1, dequeues: 0 }],
  ["+2? +1 +2 -2 -1 -2 +1 +2 -2", { enqueues: 1, dequeues: 0 }],
  ["+1 -? - +1 -1", undefined],
  ["-? +1 +2 -2 +1 - +1 -1", { enqueues: 0, dequeues: 1 }],
  ["-1 +1", { enqueues: 0, dequeues: 0 }],
])("an unanswered call takes effect once, and after it began: %s gives %j", (calls, count) => {
  expect(refute(operationsOf(sequential(calls.split(" ")).events), [])?.count).toEqual(count);
});

test("a burst of unanswered dequeues explains a history, although unanswered enqueues get further at first", () => {
  const runs = { "+2?": 12, "-?": 12, "+3": 12, "+1": 20, "-1": 20, "-2": 12 };
  const calls = Object.entries(runs).flatMap(([call, count]) => Array<string>(count).fill(call));
  expect(refute(operationsOf(sequential(calls).events), [])).toBeUndefined();
});

test("each of 40 concurrent enqueues may have any place", () => {
  const values = [...Array(40).keys()];
  const history = new HistoryBuilder();
  for (const value of values) history.invoke(value, "enqueue", value);
  for (const value of values) history.ok(value);
  for (const value of values) history.invoke(0, "dequeue").ok(0, value);
  expect(refute(operationsOf(history.events), [])).toBeUndefined();
});

test("a long queue that turns into a stack is explained by its unanswered calls", () => {
  const draw = drawFrom(1);
  const held: number[] = [];
  const calls = Array.from({ length: 21_000 }, (_, at) => {
    const end = draw(50) === 0 ? "?" : "";
    if (held.length < 20 || draw(2) === 0) return `+${held[held.push(draw(3)) - 1]}${end}`;
    return `-${at < 10_000 ? held.shift() : held.pop()}${end}`;
  });
  const { findings } = linearizable(sequential(calls).events, fifoQueue());
  const count = { enqueues: expect.any(Number), dequeues: expect.any(Number) };
  expect(findings).toMatchObject([{ details: { count } }]);
});
