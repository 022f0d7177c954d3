import { expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import type { RunResult } from "../run/run-kind.ts";
import { findServerReproduction } from "./reproductions.ts";
import { endingOf } from "./run-side.ts";

/** A violated check with one finding for each cause. */
function violatedBy(...causes: readonly string[]): Verdict {
  const finding = { kind: "stale-acl", severity: "violation", blame: { oneOf: [] }, events: [] } as const;
  const findings = causes.map((cause) => ({ ...finding, summary: "", causes: [cause] }));
  const [causedBy] = causes;
  return { name: "multi", verdict: "violated", detail: "", findings, ...(causedBy && { causedBy }) };
}

const cutoff: Verdict = { name: "checked-to-end", verdict: "unknown", detail: "" };

// Stock 3.9.3 lacks lost-child, but often meets stale-acl in the same steps.
test.each<[string, string, Verdict[]]>([
  ["no violation", "no symptom", [cutoff]],
  ["another known defect", "no symptom", [violatedBy("stale-acl")]],
  ["another known defect that ends the check", "other violation", [violatedBy("kept-ack"), cutoff]],
  ["another known defect, and this one", "other violation", [violatedBy("stale-acl", "lost-child")]],
  ["another known defect, and a new violation", "other violation", [violatedBy("stale-acl"), violatedBy()]],
])("on a release without the defect, a run with %s ends with %s", (_, kind, verdicts) => {
  const run = { directory: "without-logs", manifest: { verdicts } } as unknown as RunResult;
  const side = { on: "3.9.3", isAffected: false, isControl: false };
  expect(endingOf(run, findServerReproduction("lost-child"), side)).toEqual({ kind });
});
