import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readJobCoverage } from "./job-coverage.ts";
import { earlierNightlyRuns } from "../summary/earlier-runs.ts";

test("the next night knows which methods a night of 23f93f1b has run", () => {
  const project = mkdtempSync(join(tmpdir(), "zabcheck-stored-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const archive = join(import.meta.dirname, "../../testing/stored-files/23f93f1b-coverage.tar.gz");
  execFileSync("tar", ["-xzf", archive, "-C", project]);
  const next = { name: "covered", directory: "", startedAt: "2999-01-01" };
  const nights = earlierNightlyRuns(join(project, "zabcheck-results"), next, expect.unreachable);

  const { jobs } = readJobCoverage(nights, expect.unreachable);

  expect(jobs).toMatchObject([{ recipe: { workload: "register", faults: "kill", seed: 1 }, holds: true }]);
  const [{ directory, summary }] = nights;
  const reached = readFileSync(join(directory, summary.code[0].folder, "reached.txt"), "utf8").split("\n");
  expect(reached).toHaveLength(1626);
  expect(reached.filter((method) => !jobs[0].reaches(method))).toEqual([]);
  expect(jobs[0].reaches("org/apache/zookeeper/server/NettyServerCnxnFactory.start()V")).toBe(false);
});
