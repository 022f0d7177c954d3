import { expect, test } from "vitest";
import { casRegister, HistoryBuilder, type Json, withUnknownValue } from "../../../model/index.ts";
import { linearizable } from "./linearizable.ts";
import { ObjectCheck } from "./object-check.ts";
import { operationsOf } from "./operations.ts";
import {
  drawFrom,
  randomHistory,
  type RandomType,
  randomTypes,
  simulatedHistory,
  simulatedTypes,
} from "./testing/random-histories.ts";
import { isLinearizableSlowly } from "./testing/slow-twin.ts";

const register = withUnknownValue(casRegister());

/** Calls one after the other. */
function evaluate(...calls: readonly (readonly [f: string, argument: Json, result: Json])[]): string {
  const history = new HistoryBuilder();
  for (const [f, argument, result] of calls) history.invoke(0, f, argument).ok(0, result);
  return linearizable(history.events, register).verdict;
}

// That happens to easy keys when the check continues with a hard one.
test.for([7, 8])("a check that has decided gives the same result again: second read %i", (second) => {
  const history = new HistoryBuilder();
  history.invoke(0, "read", null).ok(0, 7).invoke(0, "read", null).ok(0, second);
  const check = new ObjectCheck(operationsOf(history.events), register, true);
  const budget = { deadline: Infinity, bytesMax: Infinity };
  // Workers send their findings in this way.
  const first = structuredClone(check.run(budget));
  expect(check.run(budget)).toEqual(first);
});

test("a register of unknown value may answer the first read with anything, and then has to keep it", () => {
  expect(evaluate(["read", null, 7], ["read", null, 7])).toBe("holds");
  expect(evaluate(["read", null, 7], ["read", null, 8])).toBe("violated");
  expect(evaluate(["cas", [7, 8], true], ["read", null, 8])).toBe("holds");
  expect(evaluate(["cas", [7, 8], false], ["cas", [7, 8], true])).toBe("violated");
  expect(evaluate(["cas", [7, 8], true], ["read", null, 7])).toBe("violated");
  expect(evaluate(["write", 4, null], ["read", null, 1])).toBe("violated");
});

test("an excerpt is checked like a whole history that starts from its initial value", () => {
  const type = simulatedTypes["plain register"];
  if (type === undefined) throw new Error("no such type");
  const shape = { processes: 3, operations: 20, unanswered: 0, failed: 0 };
  for (let seed = 1; seed <= 50; seed++) {
    const events = simulatedHistory(type, shape, 0, drawFrom(seed));
    // If no operation is in progress, the rest is a history by itself.
    const open = new Set<number | string>();
    const cuts = events.flatMap(({ process, type }, at) => {
      if (type === "invoke") open.add(process);
      else open.delete(process);
      return open.size === 0 ? [at + 1] : [];
    });
    for (const cut of cuts) expect(linearizable(events.slice(cut), register).verdict).toBe("holds");
  }
});

test("a register of unknown value is linearizable if and only if it is from some initial value", () => {
  const found = { holds: 0, violated: 0 };
  for (let seed = 1; seed <= 1500; seed++) {
    const draw = drawFrom(seed);
    const shape = { processes: 1 + draw(4), operations: 2 + draw(5), unanswered: draw(2) * 20, failed: 0 };
    const events = randomHistory(randomTypes["cas-register"] as RandomType, shape, draw);
    const operations = operationsOf(events);
    const isPossible = [null, 0, 1, 2, 3].some((value) =>
      isLinearizableSlowly(operations, casRegister(value)),
    );
    const checked = linearizable(events, register);
    const { verdict } = checked;
    if (verdict === "unknown" && operations.every((operation) => operation.return === Infinity)) continue;
    expect(verdict, `seed ${seed}`).toBe(isPossible ? "holds" : "violated");
    found[isPossible ? "holds" : "violated"]++;
    if (!isPossible) expect(checked.objects[0]?.explanation?.confirmed).toBe("impossible");
  }
  expect(Math.min(found.holds, found.violated)).toBeGreaterThan(300);
});
