import { expect, test } from "vitest";
import { formatProgramStep, parseProgramStep } from "../../schedules/program-steps.ts";
import { hasStep, plans, scenariosFor } from "./plans.ts";

test.each(Object.entries(plans))("each scenario of %s has only its steps", (_, plan) => {
  for (const { scenario, steps } of scenariosFor(plan, 3)) {
    expect(
      steps.filter((step) => !hasStep(plan, step)),
      scenario,
    ).toEqual([]);
    expect(steps.map(formatProgramStep).map(parseProgramStep)).toEqual(steps);
  }
});

test.each([
  ["lock", "c0 reads"],
  ["lock", "all catch up"],
  ["membership", "all take turns"],
  ["membership", "c0 writes"],
  ["configuration", "c0 joins"],
  ["configuration", "c1 writes"],
] as const)("%s has no step '%s'", (name, text) => {
  expect(hasStep(plans[name], parseProgramStep(text)!)).toBe(false);
});
