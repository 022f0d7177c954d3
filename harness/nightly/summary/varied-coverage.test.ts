import { expect, test } from "vitest";
import type { JobResult } from "../../../results/nightly/index.ts";
import { runEvidence } from "../../run/analysis/run-evidence.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { runJob } from "../plan/make-job.ts";
import { notRun } from "../scheduler/job-result.ts";
import { coverageOf } from "./coverage.ts";

const options = { cluster: "docker", vary: true, faults: "kill", dimensions: "netty", seed: 1 };
const job = runJob("api", parseRunSpec("api", options));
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

test("counts a run's dimensions only if a server has restarted", () => {
  const kill = {
    id: 0,
    family: "kill",
    label: "",
    outcome: "applied",
    operationsInFlight: 0,
    watchesPending: 0,
    effects: { restarts: 1 },
  } as const;
  expect(neverWith(nothing).join()).toMatch(/\bnetty\b/);
  expect(neverWith({ ...nothing, faults: [kill] }).join()).not.toContain("netty");
});
