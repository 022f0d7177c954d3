import { expect, test } from "vitest";
import { HistoryBuilder } from "../../../model/index.ts";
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
