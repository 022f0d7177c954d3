import { expect, test } from "vitest";
import { assignRounds } from "./barrier-rounds.ts";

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
