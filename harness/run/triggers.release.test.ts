import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { performIn } from "../testing/trial.ts";

const docker = await dockerForTests();

const steps = [
  ["break at Learner.thereIsNoSuchMethod on A", "unfired"],
  ["break at SyncRequestProcessor.run before append on A", "applied"],
  ["hold thread NoSuchThread of B", "unfired"],
  ["hold thread CommitProcessor of B", "applied"],
  ["drop SNAP from L to A", "unfired"],
  ["cut at COMMIT from L to A", "applied"],
  ["slow-disk L by 50ms", "applied"],
] as const;

test.skipIf(docker.reason !== undefined)(
  docker.title("a run names the steps that never fired on real servers"),
  async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-triggers-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const schedule = [
      "wait until quiet",
      ...steps.map(([step]) => step),
      "write at L",
      "wait for COMMIT from L to A",
      "wait for break",
      "wait for answer 1",
      "continue",
      "kill B",
      "disk-error B",
      "end",
    ];
    const { manifest } = await performIn(results, "register", { cluster: "docker", time: "3m", schedule });
    expect(manifest.evidence?.faults.map(({ label, outcome }) => [label, outcome])).toEqual([
      ...steps,
      ["kill B", "applied"],
      ["disk-error B", "unfired"],
    ]);
    expect(manifest.verdicts.find(({ name }) => name === "run-coverage")).toMatchObject({
      verdict: "unknown",
      detail: expect.stringContaining("no thread reached Learner.thereIsNoSuchMethod"),
    });
  },
);
