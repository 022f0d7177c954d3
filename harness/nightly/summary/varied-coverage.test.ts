import { expect, test } from "vitest";
import type { JobResult } from "../../../results/nightly/index.ts";
import { runEvidence } from "../../analysis/run-evidence.ts";
import { settingsOf } from "../../run/drawn-settings.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { runJob } from "../plan/make-job.ts";
import { pairsOf } from "../plan/pairwise.ts";
import { notRun } from "../scheduler/job-result.ts";
import { coverageOf } from "./coverage.ts";

const job = runJob("api", parseRunSpec("api", { cluster: "docker", vary: true, faults: "kill", seed: 1 }));
const nothing = runEvidence({
  events: [],
  schedule: { faults: [], steps: [] },
  verdicts: [],
  logs: [],
  zeroMs: 0,
  stoppedNs: 0,
});

function neverWith(evidence: JobResult["evidence"]): readonly string[] {
  const result: JobResult = { ...notRun(job, ""), status: "done", evidence };
  return coverageOf([job], new Map([[job.id, result]]), []).never;
}

test("lists a purge until a server has logged one", () => {
  expect(neverWith(nothing)).toContain("a purge");
  expect(neverWith({ ...nothing, milestones: ["a purge"] })).not.toContain("a purge");
});

test("counts the pairs of a run's settings only if a server has restarted", () => {
  const kill = {
    id: 0,
    family: "kill",
    label: "",
    outcome: "applied",
    operationsInFlight: 0,
    watchesPending: 0,
    effects: { restarts: 1 },
  } as const;
  expect(neverWith(nothing).join()).toContain("120 of 120 pairs");
  expect(neverWith({ ...nothing, faults: [kill] }).join()).toContain(
    `${120 - pairsOf(settingsOf(1)).length} of 120 pairs`,
  );
});
