import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { RunDirectory, readManifest } from "../../../results/index.ts";
import { nightFiles } from "../../../results/nights/index.ts";
import { jobsOf } from "../plan/jobs-of-plan.ts";
import { parsePlan } from "../plan/plan.ts";
import { dispositionOf } from "./job-result.ts";

const night = mkdtempSync(join(tmpdir(), "zabcheck-job-result-"));
afterAll(() => rmSync(night, { recursive: true }));

test("a failing exhibit reports what it means for the harness, not what it shows about ZooKeeper", async () => {
  const [job] = jobsOf(await parsePlan({ exhibits: ["4925"] }, "plan.json"), 1);
  const results = join(night, nightFiles.runs, job!.id);
  const summary = "The harness no longer finds ZOOKEEPER-4925 on 3.9.3: 0 of 3 runs showed it";
  const lost = { name: "finds-4925", verdict: "violated", detail: summary } as const;
  const verdicts = [{ ...lost, violation: { summary, events: [] } }];
  const startedAt = "2026-12-18T12:00:00.000Z";
  const record = await storeRecord(results, { name: "4925", command: "zabcheck museum 4925" }, startedAt, {
    verdicts,
    runs: [],
    isInterrupted: false,
  });
  // A run of the exhibit that ended later, and found what it should.
  RunDirectory.create(results, {
    ...readManifest(record),
    scenario: "register",
    startedAt: "2026-12-18T12:01:00.000Z",
    verdicts: [],
    outcome: "holds",
  });
  const end = { code: 1, signal: null, ending: undefined, killed: false, ms: 1000 };
  const { kind, result } = dispositionOf(job!, end as never, night);
  expect(kind).toBe("ended");
  expect(result).toMatchObject({
    status: "done",
    verdict: "violated",
    failed: [{ name: "finds-4925", summary }],
  });
});
