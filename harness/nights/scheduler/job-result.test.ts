import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { asIssue, serverDefect } from "../../../model/index.ts";
import { RunDirectory, type ReproductionManifest } from "../../../results/index.ts";
import { nightFiles } from "../../../results/nights/index.ts";
import { jobsOf } from "../plan/jobs-of-plan.ts";
import { parsePlan } from "../plan/plan.ts";
import { manifest } from "../testing/jobs.ts";
import { outcomeOfJob } from "./job-result.ts";

const night = mkdtempSync(join(tmpdir(), "zabcheck-job-result-"));
afterAll(() => rmSync(night, { recursive: true }));

test("a failing reproduction reports what it means for the harness, not what it shows about ZooKeeper", async () => {
  const [job] = jobsOf(await parsePlan({ reproductions: ["4925"] }, "plan.json"), 1);
  const results = join(night, nightFiles.runs, job!.id);
  const summary = "The harness no longer finds ZOOKEEPER-4925 on 3.9.3: 0 of 3 runs showed it";
  const lost = { name: "finds-4925", verdict: "violated", detail: summary } as const;
  const verdicts = [{ ...lost, violation: { summary, events: [] } }];
  const startedAt = "2026-12-18T12:00:00.000Z";
  const { command, host, zabcheck } = manifest();
  RunDirectory.create<ReproductionManifest>(results, {
    ...{
      format: "zabcheck-run",
      formatVersion: 2,
      kind: "reproduction",
      scenario: "reproduce",
      command,
      host,
      zabcheck,
    },
    ...{
      defect: "ZOOKEEPER-4925",
      runs: [],
      startedAt,
      endedAt: startedAt,
      status: "complete",
      error: null,
      outcome: "violated",
      verdicts,
    },
  });
  // One of its runs, which began later.
  RunDirectory.create(results, manifest({ startedAt: "2026-12-18T12:01:00.000Z" }));
  const end = { code: 1, signal: null, ending: undefined, killed: false, ms: 1000 };
  const { kind, result } = outcomeOfJob(job!, end as never, night);
  expect(kind).toBe("ended");
  expect(result).toMatchObject({
    status: "done",
    verdict: "violated",
    failed: [{ name: "finds-4925", summary }],
  });
});

test("a job names a known defect once, whichever properties have met it", async () => {
  const [job] = jobsOf(
    await parsePlan({ runs: [{ workloads: ["register"], faults: ["none"] }] }, "plan.json"),
    1,
  );
  const issue = asIssue(serverDefect("ZOOKEEPER-4394")!);
  const verdicts = [
    { name: "zxid-order", verdict: "known-defect", detail: "it went back in its log", issues: [issue] },
    { name: "ZOOKEEPER-4394", verdict: "known-defect", detail: "it threw an exception" },
  ] as const;
  RunDirectory.create(join(night, nightFiles.runs, job!.id), manifest({ outcome: "known-defect", verdicts }));
  const end = { code: 3, signal: null, ending: undefined, killed: false, ms: 1000 };
  expect(outcomeOfJob(job!, end as never, night).result.failed.map(({ name }) => name)).toEqual([
    "ZOOKEEPER-4394",
  ]);
});
