import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HistoryBuilder, projectionsOf, specificationNamed } from "../../../../model/index.ts";
import { sized } from "../../../../model/testing/index.ts";
import { operationsOf } from "../operations.ts";
import { confirmImpossible } from "../verify.ts";
import { refuteFewestWrites } from "./fewest-writes.ts";
import { findContradiction } from "./index.ts";

const small = fc.nat(2);

/** In each move, one of four clients completes its call, or makes one. */
function histories(length: number, endings: readonly ("ok" | "info")[]) {
  const call = fc.tuple(
    fc.constantFrom("write", "read", "read", "cas"),
    small,
    small,
    fc.constantFrom(...endings),
  );
  return fc.array(fc.tuple(fc.nat(3), call), { minLength: length, maxLength: length }).map((moves) => {
    const history = new HistoryBuilder();
    const [open, processes] = [new Map(), [0, 1, 2, 3]];
    const complete = ([f, a, , ends], client) => {
      open.delete(client);
      if (ends === "ok") return history.ok(processes[client], f === "read" ? a : undefined);
      history.info(processes[client]);
      processes[client] += 4;
    };
    for (const [client, [f, a, b, ends]] of moves) {
      if (open.has(client)) complete(open.get(client), client);
      else {
        history.invoke(processes[client], f, { read: null, write: a, cas: [a, b] }[f]);
        open.set(client, [f, a, b, ends]);
      }
    }
    open.forEach(complete);
    return history.events;
  });
}

const types = ["zookeeper-register", "cas-register"];

function sweeps(recorded, type = "zookeeper-register") {
  const specification = specificationNamed(type, 0);
  const operations = specification.interpret?.(recorded) ?? recorded;
  const [fewest] = refuteFewestWrites(operations, projectionsOf(specification)[0]);
  return { specification, operations, fewest, first: findContradiction(specification, operations) };
}

/** The least number of operations that see a wrong value, among all orders that the guarantee allows. */
function fewestMisfits(mayBeStale, left, value, known = new Map()): number {
  if (left.length === 0) return 0;
  const isBlocked = (next) =>
    left.some(
      (other) =>
        other.return < next.call && (!mayBeStale || next.f !== "read" || other.process === next.process),
    );
  const costWith = (next) => {
    const [seen, after] =
      { read: [next.result, next.result], write: [value, next.argument] }[next.f] ?? next.argument;
    const rest = left.filter((other) => other !== next);
    return Number(value !== undefined && seen !== value) + fewestMisfits(mayBeStale, rest, after, known);
  };
  return known.getOrInsertComputed(`${left.map(({ call }) => call)} ${value}`, () =>
    Math.min(...left.filter((next) => !isBlocked(next)).map(costWith)),
  );
}

test.each(types)("the sweep needs as many unanswered writes as the best of all orders: %s", async (type) => {
  const counts = new Set();
  await fc.assert(
    fc.property(histories(40, ["ok"]), (events) => {
      // The sweep leaves out the reads before the first write of a process.
      const operations = operationsOf(events).filter((operation, at, all) =>
        all.slice(0, at + 1).some(({ f, process }) => f !== "read" && process === operation.process),
      );
      const spare = { process: "spare", f: "write", argument: 0, call: -1, return: Infinity };
      const suffice = (count) =>
        sweeps([...Array.from({ length: count }, () => spare), ...operations], type).fewest === undefined;
      const least = fewestMisfits(type === "zookeeper-register", operations, undefined);
      counts.add(least);
      expect([suffice(least), least > 0 && suffice(least - 1)]).toEqual([true, false]);
    }),
    { numRuns: sized(1000, 10_000), seed: 3 },
  );
  expect(counts.size).toBeGreaterThan(4);
});

test.each(types)("what the sweeps refute has no linearization: %s", async (type) => {
  const found = { fewest: 0, first: 0 };
  await fc.assert(
    fc.property(histories(16, ["ok", "ok", "info"]), (events) => {
      const { specification, operations, fewest, first } = sweeps(operationsOf(events), type);
      found.fewest += Number(fewest !== undefined);
      found.first += Number(first !== undefined);
      if (fewest ?? first) expect(confirmImpossible(operations, specification, Infinity)).toBe("impossible");
    }),
    { numRuns: sized(1500, 50_000), seed: 3 },
  );
  expect(Math.min(found.fewest, found.first)).toBeGreaterThan(100);
});

/** Calls such as "0 write 1", one after another. */
function sequential(calls: string, history = new HistoryBuilder()) {
  for (const [process, f, value] of calls.split("; ").map((call) => call.split(" ")))
    history
      .invoke(Number(process), f, f === "read" ? null : Number(value))
      .ok(Number(process), Number(value));
  return history;
}

test.each([
  ["0 write 1; 0 write 2; 1 read 1; 1 read 2", undefined],
  ["0 write 1; 0 write 2; 1 read 2; 1 read 1", [0, 2, 3]],
  ["0 write 1; 1 write 2; 1 read 1", [0, 1, 2]],
  ["0 write 1; 0 write 2; 0 write 1; 1 read 2; 1 read 1", undefined],
])("a read that goes back is shown with the call that its process had made: %s", (calls, involved) => {
  expect(sweeps(operationsOf(sequential(calls).events)).first?.involved).toEqual(involved);
});

test.each([
  [60, undefined],
  [59, { changes: 89 }],
])("30 rounds need 60 unanswered writes of one value, and %i give %j", (ones, count) => {
  const history = new HistoryBuilder();
  for (let process = 1; process <= 30 + ones; process++)
    history.invoke(process, "write", process <= 30 ? 2 : 1).info(process);
  for (let round = 0; round < 30; round++) sequential("0 write 0; 0 read 1; 0 read 2; 0 read 1", history);
  expect(sweeps(operationsOf(history.events)).first).toEqual(count && { involved: [208], count });
});

test("a state from the middle of a history may have explained a read already", () => {
  const { specification, operations } = sweeps(
    operationsOf(sequential("0 write 1; 0 write 2; 1 read 1").events),
  );
  const initial = operations
    .slice(0, 2)
    .reduce((state, call) => specification.step(state, call)[0], specification.initial);
  expect(findContradiction({ ...specification, initial }, operations.slice(2))).toBeUndefined();
});

test.each([20, 40])("the sweep gives up at %i concurrent writes", (clients) => {
  const history = new HistoryBuilder();
  for (let process = 0; process < clients; process++) history.invoke(process, "write", process);
  for (let process = 0; process < clients; process++) history.ok(process);
  expect(sweeps(operationsOf(sequential("0 read 99", history).events)).fewest).toBeUndefined();
});
