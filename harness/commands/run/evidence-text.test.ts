import { expect, test } from "vitest";
import { faultSentences } from "./evidence-text.ts";

test("the steps of a schedule are named by what they do", () => {
  const applied = { outcome: "applied", effects: { elections: 1 } };
  const faults = [
    { ...applied, family: "step", label: "freeze node leader" },
    { ...applied, family: "kill", label: "kill s1" },
  ];
  expect(faultSentences({ faults })).toEqual(["2 faults were injected (freeze, kill)."]);
});
