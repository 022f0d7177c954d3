import { expect, test } from "vitest";
import { HistoryBuilder, register } from "../../../../model/index.ts";
import { linearizable } from "../linearizable.ts";
import { operationsOf } from "../operations.ts";
import { distinctRegister } from "./registers.ts";

test("rejects a value that only a cycle of unanswered cas operations can have written", () => {
  const history = new HistoryBuilder().invoke(0, "cas", [1, 2]).invoke(1, "cas", [2, 1]);
  history.invoke(2, "cas", [1, 3]).ok(2, true);
  expect(distinctRegister.decide(operationsOf(history.events), 0)).toEqual({
    verdict: "violated",
    involved: [0, 2, 1],
  });
});

test("accepts a read of false after a write whose completion repeats the value false", () => {
  const history = new HistoryBuilder();
  // A value is written twice, so the algorithm for distinct values does not apply.
  for (const value of [false, true, false]) history.invoke(0, "write", value).ok(0, value);
  history.invoke(0, "read").ok(0, false);
  expect(linearizable(history.events, register(), { reading: { refusals: [] } }).verdict).toBe("holds");
});
