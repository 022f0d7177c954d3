import * as fc from "fast-check";
import { expect, test } from "vitest";
import { assignRounds, inNoRound } from "./barrier-rounds.ts";

const stays = (...rows) =>
  rows.map(([outcome, from, until], process) => ({
    operation: { process, invocation: { index: from } },
    from,
    since: from,
    until,
    size: 2,
    outcome,
  }));

test("a refused arrival fills no round of one that begins after its end", () => {
  const arrivals = stays(["passed", 0, 9], ["not passed", 1, 2], ["passed", 3, 4], ["passed", 5, 6]);
  expect(assignRounds(arrivals).earlyPass).toMatchObject({ pass: arrivals[3], count: 1 });
  expect(assignRounds(arrivals).isUndecided).toBeUndefined();
});

test("a sweep that has left assignments out is undecided", () => {
  const arrivals = stays(["passed", 0, 3], ["not passed", 1, 2]);
  expect(assignRounds(arrivals)).toEqual({ lostCount: 0 });
  expect(assignRounds(arrivals, [1])).toMatchObject({ earlyPass: { pass: arrivals[0] }, isUndecided: true });
});

test("a sweep that has left groups out proves no early pass", () => {
  const exits = [
    [0, 3],
    [3, 3],
    [2, 2],
    [0, 0],
    [2, 2],
    [3, 3],
  ];
  const arrivals = stays(...exits.map((_, at) => ["passed", at, 10 + at])).map((one, at) => ({
    ...one,
    exit: exits[at],
  }));
  expect(assignRounds(arrivals)).toEqual({ lostCount: 0 });
  expect(assignRounds(arrivals, [1]).isUndecided).toBe(true);
});

test("a refused arrival is in no round if its retry must meet the only other one", () => {
  const arrivals = stays(["passed", 0, 4], ["not passed", 1, 3], ["passed", 3, 5]);
  expect(inNoRound(arrivals)).toEqual([arrivals[1]]);
  expect(inNoRound([...arrivals, ...stays(["passed", 4.5, 6])])).toEqual([]);
});

test.each([
  [49, 1],
  [50, 0],
])("beside %i full rounds at once, %i refused arrival is found to be in none", (roundCount, found) => {
  const passes = Array.from({ length: 2 * roundCount }, (_, at) => ["passed", at + 1, 200 + at]);
  expect(inNoRound(stays(["not passed", 0, 400], ...passes))).toHaveLength(found);
});

/** Whether all that have passed, and this one, can be dealt into pairs that overlap. */
function hasPairs(left, needed) {
  const first = left.find((one) => one.outcome === "passed" || one === needed);
  if (first === undefined) return true;
  const others = left.filter((one) => one !== first);
  const meets = (other) => first.from < other.until && other.from < first.until;
  return others.some((other, at) => meets(other) && hasPairs(others.toSpliced(at, 1), needed));
}

test("the arrivals in no round are those that no pairing has", async () => {
  const rows = fc.array(fc.tuple(fc.constantFrom("passed", "not passed"), fc.nat(4)), { maxLength: 8 });
  let foundCount = 0;
  await fc.assert(
    fc.property(rows, (drawn) => {
      const arrivals = stays(
        ...drawn.map(([outcome, length], at) => [outcome, at, at + length + (at + 1) / 10]),
      );
      if (!hasPairs(arrivals)) return;
      const unpaired = arrivals.filter((one) => !hasPairs(arrivals, one));
      expect(inNoRound(arrivals)).toEqual(unpaired);
      foundCount += unpaired.length;
    }),
    { numRuns: 1000, seed: 3 },
  );
  expect(foundCount).toBeGreaterThan(50);
});
