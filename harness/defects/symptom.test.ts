import { expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { hasSuspectViolation } from "./symptom.ts";

/** A violated check with one finding for each cause. */
function violatedBy(...causes: readonly string[]): Verdict {
  const finding = { kind: "stale-acl", severity: "violation", blame: { oneOf: [] }, events: [] } as const;
  const findings = causes.map((cause) => ({ ...finding, summary: "", causes: [cause] }));
  const [causedBy] = causes;
  return { name: "multi", verdict: "violated", detail: "", findings, ...(causedBy && { causedBy }) };
}

const cutoff: Verdict = { name: "checked-to-end", verdict: "unknown", detail: "" };

// Stock 3.9.3 lacks lost-child, but often meets stale-acl in the same steps.
test.each<[string, boolean, Verdict[]]>([
  ["no violation", false, [cutoff]],
  ["another known defect", false, [violatedBy("stale-acl")]],
  ["another known defect that ends the check", true, [violatedBy("kept-ack"), cutoff]],
  ["another known defect, and this one", true, [violatedBy("stale-acl", "lost-child")]],
  ["another known defect, and a new violation", true, [violatedBy("stale-acl"), violatedBy()]],
])("a run with %s is suspect: %s", (_, isSuspect, verdicts) => {
  expect(hasSuspectViolation(verdicts, "lost-child")).toBe(isSuspect);
});
