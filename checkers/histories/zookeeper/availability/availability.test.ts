import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ScriptedHistory } from "../testing/scripts/scripted-history.ts";
import { checkAvailability, recoveriesIn, timeoutsIn } from "./availability.ts";
import { partsWithin } from "./spans.ts";

// ../testing/rules/availability.txt has the rules.

/** s1 is killed, and answers again this long after it listens. */
function restart(afterMs: number): readonly string[] {
  return [
    "inject kill s1",
    "down s1",
    "refuses s1",
    "undo kill s1",
    "listens s1",
    `wait ${afterMs - 3}`,
    "refuses s1",
    "c1 setData /a x",
  ];
}

test("a recovery lasts from when the server listens until it answers, and the verdict sums them up", () => {
  const slowWrite = ["c1 setData /a y -> pending", "wait 2000", "c1 receives"];
  const steps = ["timeouts", "c1 create /a", ...slowWrite, ...[300, 1200, 700].flatMap(restart)];
  const { events } = new ScriptedHistory(steps);
  const timeouts = timeoutsIn(events)!;
  expect(recoveriesIn(events, timeouts)).toEqual([300, 1200, 700].map((ms) => ({ ms, boundMs: 5000 })));
  expect(checkAvailability(events, timeouts).detail).toContain(
    "3 recoveries: median 0.7 s, longest 1.2 s (bound 5.0 s)",
  );
});

test("an outage beyond its bound is among the recoveries, even if it never ends", () => {
  const { events } = new ScriptedHistory(["timeouts", "c1 create /a -> pending", "wait 8999", "alone"]);
  expect(recoveriesIn(events, timeoutsIn(events)!)).toEqual([{ ms: 9000, boundMs: 5000 }]);
});

test("the search for parts within a span finds what a look at each finds", async () => {
  const times = fc.uniqueArray(fc.nat(40));
  await fc.assert(
    fc.property(times, fc.nat(40), fc.integer({ min: 1, max: 40 }), (unsorted, fromNs, lengthNs) => {
      const ends = unsorted.toSorted((a, b) => a - b);
      const spans = ends.slice(1).map((untilNs, at) => ({ fromNs: ends[at]!, untilNs }));
      const untilNs = fromNs + lengthNs;
      const expected = spans
        .map((span) => ({ fromNs: Math.max(fromNs, span.fromNs), untilNs: Math.min(untilNs, span.untilNs) }))
        .filter((part) => part.fromNs < part.untilNs);
      expect(partsWithin(spans, { fromNs, untilNs })).toEqual(expected);
    }),
  );
});
