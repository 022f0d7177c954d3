import { expect, test } from "vitest";
import { decide } from "./decide.ts";

test.each([
  [[undefined], 1, false, { verdict: "holds", detail: "yes" }],
  [[], 0, false, { verdict: "holds", vacuous: true, detail: "never" }],
  [[], 0, true, { verdict: "unknown", detail: "never" }],
  [[undefined, "cut", "hidden"], 1, false, { verdict: "unknown", detail: "cut" }],
  [["cut"], 0, false, { verdict: "unknown", detail: "cut" }],
])("gaps %j, exercised %d times, required: %s", (gaps, exercised, isRequired, decision) => {
  expect(decide({ gaps, exercised, isRequired, ifExercised: "yes", ifNotExercised: "never" })).toEqual(
    decision,
  );
});
