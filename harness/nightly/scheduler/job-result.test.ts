import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Verdict } from "../../../checkers/index.ts";
import { type StoredFinding, asIssue, serverDefect } from "../../../model/index.ts";
import { RunDirectory, type ReproductionManifest } from "../../../results/index.ts";
import { nightlyFiles } from "../../../results/nightly/index.ts";
import { jobsOf } from "../plan/jobs-of-plan.ts";
import { parsePlan } from "../plan/parse-plan.ts";
import { manifest } from "../testing/jobs.ts";
import { outcomeOfJob } from "./job-result.ts";

const nightlyRun = mkdtempSync(join(tmpdir(), "zabcheck-job-result-"));
afterAll(() => rmSync(nightlyRun, { recursive: true }));

test("a failing reproduction reports what it means for the harness, not what it shows about ZooKeeper", async () => {
  const [job] = jobsOf(await parsePlan({ reproductions: ["4925"] }, "plan.json"), 1);
  const results = join(nightlyRun, nightlyFiles.runs, job!.id);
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
  const { kind, result } = outcomeOfJob(job!, end as never, nightlyRun);
  expect(kind).toBe("ended");
  expect(result).toMatchObject({
    status: "done",
    verdict: "violated",
    failed: [{ title: "finds-4925", summary }],
  });
});

const issue = asIssue(serverDefect("ZOOKEEPER-4394")!);
const fresh: StoredFinding = {
  kind: "wrong-read",
  severity: "violation",
  blame: { all: ["s1"] },
  events: [],
  summary: "",
};
const known: StoredFinding = { ...fresh, causes: [issue.issue] };
const reads: Verdict = { name: "reads", verdict: "violated", detail: "" };
const explained: Verdict = { ...reads, findings: [known], causedBy: issue.issue, issues: [issue] };

test.each<readonly [string, readonly Verdict[], readonly string[]]>([
  [
    "names a known defect once",
    [explained, { ...explained, name: "writes" }],
    ["ZOOKEEPER-4394 known-defect"],
  ],
  [
    "fails for what only resembles one",
    [{ ...reads, findings: [fresh], resembles: [issue] }],
    ["wrong read violated"],
  ],
  [
    "fails for what it explains in part",
    [{ ...reads, findings: [known, fresh], issues: [issue] }],
    ["wrong read violated", "ZOOKEEPER-4394 known-defect"],
  ],
  ["fails for a cause that no finding has", [{ ...explained, findings: [] }], ["reads violated"]],
  [
    "keeps an open question",
    [{ ...explained, findings: [known, { ...fresh, severity: "undecided" }] }],
    ["wrong read unknown", "ZOOKEEPER-4394 known-defect"],
  ],
])("a job %s", async (title, verdicts, failed) => {
  const [job] = jobsOf(
    await parsePlan({ runs: [{ workloads: ["register"], faults: ["none"] }] }, "plan.json"),
    1,
  );
  const own = join(nightlyRun, title);
  RunDirectory.create(join(own, nightlyFiles.runs, job!.id), manifest({ outcome: "violated", verdicts }));
  const end = { code: 1, signal: null, ending: undefined, killed: false, ms: 1000 };
  const { result } = outcomeOfJob(job!, end as never, own);
  expect(result.failed.map(({ title, verdict }) => `${title} ${verdict}`)).toEqual(failed);
});
