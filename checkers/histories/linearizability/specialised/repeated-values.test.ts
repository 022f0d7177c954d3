import { expect, test } from "vitest";
import { operationsOf } from "../operations.ts";
import { drawFrom, simulatedHistory, type SimulatedType } from "../testing/random-histories.ts";
import { repeatingTypes } from "../testing/repeating-types.ts";
import { isLinearizableSlowly } from "../testing/slow-twin.ts";
import { refuteOrder } from "../testing/refute-order.ts";
import { decideSpecialised } from "./index.ts";

test.each(["queue", "growing set", "append-list"])(
  "a %s whose values repeat is decided without the general search, as the slow twin decides it",
  (name) => {
    const found = { holds: 0, violated: 0 };
    for (let seed = 1; seed <= 1500; seed++) {
      const draw = drawFrom(seed);
      const type = repeatingTypes(1 + draw(3))[name] as SimulatedType;
      const shape = {
        processes: 1 + draw(5),
        operations: 1 + draw(7),
        unanswered: draw(3) * 15,
        failed: 0,
      };
      const operations = operationsOf(simulatedHistory(type, shape, draw(6), draw));
      const isPossible = isLinearizableSlowly(operations, type.specification);
      const decision = decideSpecialised(type.specification, operations)?.decision;
      expect(decision?.verdict, `seed ${seed}`).toBe(isPossible ? "holds" : "violated");
      found[isPossible ? "holds" : "violated"]++;
      if (decision?.verdict === "holds")
        expect(refuteOrder(operations, decision.order, type.specification), `seed ${seed}`).toBeUndefined();
    }
    expect(found.holds).toBeGreaterThan(500);
    expect(found.violated).toBeGreaterThan(50);
  },
);
