import fc from "fast-check";
import { expect, test } from "vitest";
import { formatStep } from "../step-text.ts";
import { lostMinority } from "./lost-minority.ts";

test.each([
  [3, ["kill A", "partition A"]],
  [4, ["kill A", "partition A"]],
  [5, ["kill A", "kill B", "partition A", "partition B"]],
])("of %i voters, the smallest quorum stays, and only its leader returns", (voters, losses) => {
  fc.assert(
    fc.property(lostMinority.plans(voters, 0)!, (plan) => {
      const steps = lostMinority.steps(plan).map(formatStep);
      expect(steps.filter((step) => !step.startsWith("wait"))).toEqual([...losses, "kill L", "start L"]);
    }),
  );
});

test("two voters have no minority to lose", () => {
  expect(lostMinority.plans(2, 1)).toBeUndefined();
});
