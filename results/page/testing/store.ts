import type { RunManifest } from "../../store/manifest.ts";

/** The manifest of a small run, for tests that fill a store. */
export function manifestFor(change: Partial<RunManifest> = {}): RunManifest {
  return {
    format: "zabcheck-run",
    formatVersion: 3,
    kind: "run",
    zabcheck: "0.1.0",
    scenario: "register",
    seed: 1,
    cluster: { kind: "embedded", version: "embedded", servers: ["s1"], voters: ["s1"] },
    command: "zabcheck run register --seed 1",
    spec: { workload: "register" },
    durationMs: 5000,
    clients: 10,
    requestedFaults: [],
    schedule: [],
    host: { platform: "linux", release: "", architecture: "", processors: 1, memoryBytes: 1, node: "" },
    startedAt: "2026-01-02T00:00:00.000Z",
    endedAt: "2026-01-02T00:00:05.000Z",
    status: "complete",
    error: null,
    operations: 1,
    outcome: "holds",
    verdicts: [
      { name: "session-order", verdict: "holds", detail: "1 read" },
      { name: "staleness", verdict: "holds", detail: "1 read" },
    ],
    ...change,
  };
}
