import { expect, it } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { explorationHeadline, headlineOf } from "./first-sentence.ts";

const holds: Verdict = { name: "session-order", verdict: "holds", detail: "5 pairs" };
const unknown: Verdict = { name: "recovery", verdict: "unknown", detail: "no fault was applied" };
const defect: Verdict = { name: "ZOOKEEPER-4882", verdict: "known-defect", detail: "s1: a hole" };
const violated: Verdict = {
  name: "acknowledged-writes",
  verdict: "violated",
  detail: "1 of 9 writes",
  violation: { summary: "1 acknowledged write was lost", events: [] },
};

it("begins with the worst verdict, whatever their order", () => {
  expect(headlineOf([holds, unknown, defect, violated])).toBe("1 acknowledged write was lost");
  expect(headlineOf([holds, unknown, defect])).toContain("known defect: s1: a hole");
  expect(headlineOf([holds, unknown])).toContain("Inconclusive (recovery): no fault was applied");
});

it("counts only properties that were tested", () => {
  expect(headlineOf([holds, { ...holds, vacuous: true }])).toContain("The one property");
  expect(headlineOf([{ ...holds, vacuous: true }])).toBe("No property was exercised.");
  expect(headlineOf([])).toBe("Nothing has been checked yet.");
});

it("begins with the cause, not with its consequences", () => {
  const caused: Verdict = {
    ...violated,
    name: "reads-from-snapshot",
    violation: { summary: "an old value was read", events: [] },
    sameCauseAs: "acknowledged-writes",
  };
  expect(headlineOf([caused, violated])).toBe("1 acknowledged write was lost");
});

it("says what an exploration found, and what was expected", () => {
  expect(explorationHeadline([holds, { ...holds, vacuous: true }])).toBe(
    "The only tested property holds within these bounds.",
  );
  expect(explorationHeadline([holds, { ...violated, meaning: "No write is lost." }])).toBe(
    "1 acknowledged write was lost. Expected: No write is lost.",
  );
});
