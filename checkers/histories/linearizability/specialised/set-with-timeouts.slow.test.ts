import { expect, test } from "vitest";
import { HistoryBuilder, setOfValues } from "../../../../model/index.ts";
import { linearizable } from "../linearizable.ts";
import { operationsOf } from "../operations.ts";
import { familyOf } from "../testing/families.ts";
import { isLinearizableSlowly } from "../testing/slow-twin.ts";
import { refuteOrder } from "../testing/refute-order.ts";
import { setWithTimeouts } from "./set-with-timeouts.ts";

test("each order that it finds is a linearization, by the verifier and by the slow twin", () => {
  let found = 0;
  for (const events of familyOf("any set", 2000, 6).histories) {
    const operations = operationsOf(events);
    const decision = setWithTimeouts.decide(operations, []);
    if (decision?.verdict !== "holds") continue;
    found++;
    expect(refuteOrder(operations, decision.order, setOfValues())).toBeUndefined();
    expect(isLinearizableSlowly(operations, setOfValues())).toBe(true);
  }
  expect(found).toBeGreaterThan(20);
});

test("only a late read shows which of many removals took effect", () => {
  const history = new HistoryBuilder();
  const elements = Array.from({ length: 300 }, (_, at) => at);
  for (const each of elements) history.invoke(0, "add", each).ok(0, each);
  for (const each of elements)
    history
      .invoke(each + 1, "remove", each)
      .info(each + 1)
      .invoke(0, "add", -1 - each)
      .ok(0, -1 - each);
  history
    .invoke(0, "read")
    .ok(0, [...elements.filter((each) => each % 3 === 0), ...elements.map((each) => -1 - each)]);
  expect(setWithTimeouts.decide(operationsOf(history.events), [])?.verdict).toBe("holds");
  expect(linearizable(history.events, setOfValues()).verdict).toBe("holds");
});
