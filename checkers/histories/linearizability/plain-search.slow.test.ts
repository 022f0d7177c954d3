import { expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { linearizable } from "./linearizable.ts";
import { operationsOf } from "./operations.ts";
import { searchPlainly } from "./testing/plain-search.ts";
import { drawFrom, simulatedHistory, type SimulatedType } from "./testing/random-histories.ts";
import { repeatingTypes } from "./testing/repeating-types.ts";

const names = Object.keys(repeatingTypes(1));
/** The number of pairs (operations, state) that Porcupine searches almost instantly. */
const quick = 20_000;

test.each(names)(
  "a %s whose values repeat is decided wherever the plain search is quick, with the same verdict",
  (name) => {
    const found = { holds: 0, violated: 0 };
    for (let seed = 1; seed <= 60; seed++) {
      if (seed > sized(15, 60) && found.holds > 10 && found.violated > 2) break;
      const draw = drawFrom(seed);
      const type = repeatingTypes(2 + draw(8))[name] as SimulatedType;
      const shape = {
        processes: [3, 8, 30][draw(3)]!,
        operations: 10 + draw(20),
        unanswered: draw(3) * 4,
        failed: 0,
      };
      const events = simulatedHistory(type, shape, draw(6), draw);
      const operations = operationsOf(events);
      const { outcome } = searchPlainly(operations, type.specification, quick);
      if (outcome === "unknown") continue;
      found[outcome]++;
      const { verdict } = linearizable(events, type.specification, {
        timeMs: 5_000,
        reading: { refusals: [] },
      });
      expect(verdict, `seed ${seed}`).toBe(outcome);
    }
    expect(found.holds).toBeGreaterThan(10);
    expect(found.violated).toBeGreaterThan(2);
  },
);

test.each(["queue", "growing set", "append-list"].filter((name) => sized(name === "queue", true)))(
  "a %s of 60 operations that all overlap is decided, although the plain search gives up",
  (name) => {
    let lost = 0;
    for (let seed = 1; seed <= 10; seed++) {
      const type = repeatingTypes(10)[name] as SimulatedType;
      const shape = { processes: 60, operations: 60, unanswered: 2, failed: 0 };
      const events = simulatedHistory(type, shape, 0, drawFrom(seed));
      const operations = operationsOf(events);
      // Three cases show that these histories are hard, and each one uses up the whole budget.
      if (lost < 3 && searchPlainly(operations, type.specification, quick).outcome === "unknown") lost++;
      const { verdict } = linearizable(events, type.specification, {
        timeMs: 5_000,
        reading: { refusals: [] },
      });
      expect(verdict, `seed ${seed}`).toBe("holds");
    }
    expect(lost).toBeGreaterThan(2);
  },
);
