import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HistoryBuilder } from "../../../model/index.ts";
import { checkBarriers } from "./barriers.ts";
import { numbered } from "./testing/rows.ts";

/** Each move takes its process one step further. An answer to `enter` may be a refusal. */
function played(size, moves) {
  const history = new HistoryBuilder();
  const [stays, current] = [[], new Map()];
  for (const [process, isRefused] of moves) {
    const now = history.events.length;
    const stay = current.get(process);
    if (stay === undefined || stay.next === "enter") {
      if (stay?.hasEntered === false) stay.until = now;
      stays.push({ from: now, until: Infinity, leaving: Infinity, left: Infinity, next: "entered" });
      current.set(process, stays.at(-1));
      history.invoke(process, "enter", { barrier: "b", size });
    } else if (stay.next === "entered") {
      Object.assign(stay, isRefused ? { next: "enter" } : { next: "leave", until: now });
      stay.hasEntered = !isRefused;
      history.ok(process, !isRefused);
    } else if (stay.next === "leave") {
      Object.assign(stay, { next: "left", leaving: now });
      history.invoke(process, "leave");
    } else {
      Object.assign(stay, { next: "enter", left: now });
      history.ok(process, true);
    }
  }
  return { stays, events: history.events, verdict: checkBarriers(history.events)[0] };
}

const isInTime = (one, other) =>
  one.from < other.until && (!one.hasEntered || other.left === Infinity || one.leaving < other.left);

/** The slow twin: tries all rounds. */
function hasRounds(left, size, round = []) {
  if (round.length % size === 0) {
    const first = left.findIndex(({ hasEntered }) => hasEntered);
    return first === -1 || hasRounds(left.toSpliced(first, 1), size, [left[first]]);
  }
  const fits = (next) => round.every((other) => isInTime(next, other) && isInTime(other, next));
  return left.some((next, at) => fits(next) && hasRounds(left.toSpliced(at, 1), size, [...round, next]));
}

test.each([
  [2, 3],
  [2, 4],
  [3, 4],
])(
  "size %i, %i processes: holds if and only if entries and exits have the same rounds",
  async (size, count) => {
    const move = fc.tuple(fc.nat(count - 1), fc.constantFrom(false, false, false, true));
    const seen = { holds: 0, mixedRounds: 0 };
    await fc.assert(
      fc.property(fc.array(move, { minLength: 8, maxLength: 22 }), (moves) => {
        // All begin together, or nearly every history would fail at its first entry.
        const beginnings = Array.from({ length: count }, (_, process) => [process]);
        const { stays, verdict } = played(size, [...beginnings, ...moves]);
        expect(verdict.verdict === "holds").toBe(hasRounds(stays, size));
        if (verdict.verdict === "holds") seen.holds++;
        if (verdict.findings?.some(({ details }) => details.there === undefined)) seen.mixedRounds++;
      }),
      { numRuns: 1200, seed: 3 },
    );
    expect(Math.min(seen.holds, seen.mixedRounds)).toBeGreaterThan(5);
  },
);

const steps = (processes) => [...processes.replaceAll(" ", "")].map((process) => [Number(process)]);

test("the first exit that no rounds allow is reported", () => {
  const { verdict } = played(2, steps("0101 2323 0202 1313"));
  expect(verdict).toMatchObject({ verdict: "violated", findings: [{ events: [8, 10, 12, 13] }] });
});

test.each([
  ["each process is a participant", [2, 3], [0, 2], "violated"],
  ["a whole round leaves", [2, 3], [2, 3], "holds"],
  ["a thread of a pool leaves without having entered", [2, 3], [0, 4], "holds"],
  ["a thread of a pool enters twice", [0, 2], [1, 2], "holds"],
])("two rounds are inside, and %s", (_, entering, leaving, verdict) => {
  const history = new HistoryBuilder();
  for (const [f, processes] of [
    ["enter", [0, 1]],
    ["enter", entering],
    ["leave", leaving],
  ]) {
    for (const process of processes) history.invoke(process, f, { barrier: "b", size: 2 });
    for (const process of processes) history.ok(process);
  }
  expect(checkBarriers(history.events)).toMatchObject([{ verdict }]);
});

test("a retry may have entered with the round of its first attempt", () => {
  const moves = [...steps("011"), [0, true], ...steps("0202 343 0101")];
  expect(played(2, moves).verdict).toMatchObject({
    verdict: "unknown",
    findings: [{ details: { there: undefined } }],
  });
});

test.each([
  [[1, 3], "holds"],
  [[1], "unknown"],
])("one of each round leaves early, and the sessions of %j have ended: %s", (ended, verdict) => {
  const { events } = played(2, steps("0101 2323 0202 1313"));
  const ends = ended.map((process) => ({
    process: "program-1",
    type: "info",
    f: "session-ended",
    value: `0x${process}`,
  }));
  const history = [...events.map((event) => ({ ...event, session: `0x${event.process}` })), ...ends];
  expect(checkBarriers(numbered([history]))).toMatchObject([{ verdict }]);
});
