import { expect, test } from "vitest";
import { headFigures } from "../../../results/text/run-figures.ts";
import { faultSentences } from "./evidence-text.ts";

test("terminal and page name the steps of a schedule by what they do", () => {
  const applied = { outcome: "applied", effects: { elections: 1 } };
  const faults = [
    { ...applied, family: "step", label: "freeze node leader" },
    { ...applied, family: "kill", label: "kill s1" },
  ];
  expect(faultSentences({ faults })).toEqual(["2 faults were injected (freeze, kill)."]);
  expect(headFigures([], { spec: {}, evidence: { faults } })).toMatchObject([
    { note: "injected (freeze, kill)" },
  ]);
});
