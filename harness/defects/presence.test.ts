import { expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import type { FindingKind, StoredFinding } from "../../model/index.ts";
import { type MeasuredPresence, presenceIn } from "./presence.ts";
import { findServerReproduction } from "./reproductions.ts";

type Run = readonly Verdict[];

const clean: Run = [{ name: "run-coverage", verdict: "holds", detail: "" }];
const unfired: Run = [{ name: "run-coverage", verdict: "unknown", detail: "Step 3 never took effect." }];

function finds(kind: FindingKind, more: Partial<StoredFinding> = {}): Run {
  const finding: StoredFinding = {
    kind,
    severity: "violation",
    blame: { oneOf: [] },
    events: [],
    summary: kind,
    ...more,
  };
  return [...clean, { name: kind, verdict: "violated", detail: kind, findings: [finding] }];
}

function meets(severity: StoredFinding["severity"]): Run {
  const [, found] = finds("serves-too-early", { severity, causes: ["ZOOKEEPER-3023"] });
  return [...clean, { ...found!, verdict: "known-defect" }];
}

function measure(name: string, runs: readonly Run[]): MeasuredPresence {
  return presenceIn(
    findServerReproduction(name),
    runs.map((verdicts) => ({ directory: "without-logs", verdicts })),
    2,
  );
}

test.each<[string, string, string, Run[]]>([
  [
    "present",
    "its symptom in one run, without the line that reports quote",
    "kept-ack",
    [clean, finds("lost-write")],
  ],
  ["present", "a version number that claims the fix", "4925", [finds("hole-in-log")]],
  ["absent", "enough clean runs", "kept-ack", [clean, unfired, clean]],
  ["absent", "a warning about another defect", "4646", [clean, meets("warning")]],
  ["undecided", "an anomaly of another defect", "4646", [clean, meets("anomaly")]],
  ["undecided", "too few clean runs", "kept-ack", [clean]],
  ["undecided", "a breakpoint that was not reached", "sync-disk-error", [unfired, unfired]],
  ["undecided", "runs without verdicts", "kept-ack", [[], []]],
  [
    "undecided",
    "a check that could not decide",
    "kept-ack",
    [clean, [...clean, { name: "disks", verdict: "unknown", detail: "" }]],
  ],
  ["undecided", "another violation", "kept-ack", [clean, finds("wrong-read"), clean]],
  [
    "undecided",
    "the symptom of another defect",
    "4925",
    [finds("hole-in-log", { causes: ["ZOOKEEPER-4882"] })],
  ],
  ["undecided", "a symptom that is a line in a log", "accepted-epoch", [clean, clean]],
  ["undecided", "a finding that only a log gives", "3023", [clean, clean]],
])("is %s after %s", (presence, _, name, runs) => {
  expect(measure(name, runs).presence).toBe(presence);
});

test("reports what else broke, and the step that was not reached", () => {
  expect(measure("kept-ack", [finds("wrong-read"), finds("lost-write")]).otherViolations).toMatchObject([
    { name: "wrong-read" },
  ]);
  expect(measure("kept-ack", [unfired]).reason).toContain("Step 3");
});
