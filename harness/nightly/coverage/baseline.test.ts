import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Outcome } from "../../../checkers/index.ts";
import { type CodeCoverage, makeNightlyDirectory } from "../../../results/nightly/index.ts";
import { summarize } from "../../commands/nightly/summarize.ts";
import { notRun } from "../scheduler/job-result.ts";
import type { NightlyRun } from "../scheduler/nightly-file.ts";
import { retainCoverage } from "../scheduler/retention.ts";
import { earlierNightlyRuns } from "../summary/earlier-runs.ts";
import { job } from "../testing/jobs.ts";
import { buildToCompare } from "./baseline.ts";

let results = "";
beforeEach(() => (results = mkdtempSync(join(tmpdir(), "zabcheck-baseline-"))));
afterEach(() => rmSync(results, { recursive: true, force: true }));

const tonight = { name: "test", directory: "", startedAt: "2027-01-20T00:00:00.000Z" };

function jarsOf(folder: string, version: string): string {
  const jars = join(folder, "jars");
  mkdirSync(jars, { recursive: true });
  writeFileSync(join(jars, `zookeeper-${version}.jar`), "");
  return jars;
}

/** Stores a nightly run of that day, and returns the folder of its jars. */
function night(day: number, verdict: Outcome, version = "3.9.5"): string {
  const startedAt = new Date(Date.UTC(2027, 0, day)).toISOString();
  const directory = makeNightlyDirectory(results, "test", startedAt, 1);
  const only = job("only", []);
  const result = { ...notRun(only, ""), status: "done", verdict } as const;
  const nightlyRun = {
    name: "test",
    seed: 1,
    startedAt,
    plan: { runs: [] },
    jobs: [only],
  } as unknown as NightlyRun;
  const outcome = {
    ending: "finished",
    jobs: nightlyRun.jobs,
    results: new Map([[only.id, result]]),
    starts: new Map(),
  } as const;
  const comparison = { kind: "failed", reason: "" } as const;
  const folder = "coverage/build";
  const code: CodeCoverage = {
    where: "",
    jobs: 1,
    folder,
    hasHtml: false,
    packages: [],
    unreached: [],
    comparison,
  };
  const summary = {
    ...summarize(nightlyRun, outcome, { earlier: [], command: "", knownDefects: "report" }),
    code: [code],
  };
  writeFileSync(join(directory, "summary.json"), JSON.stringify(summary));
  return jarsOf(join(directory, folder), version);
}

function baselineOf(version: string, given?: string) {
  const build = { where: "mine", jars: jarsOf(join(results, version), version) };
  return buildToCompare(build, given, earlierNightlyRuns(results, tonight, expect.unreachable));
}

test("without an earlier night, a build is compared with the release that it names", () => {
  expect(baselineOf("3.9.5-acme")).toMatchObject({ release: "3.9.5" });
  expect(baselineOf("1.0")).toBeUndefined();
});

test("the last green build of the same line comes before that, and --baseline before all", () => {
  night(1, "holds");
  const jars = night(2, "known-defect");
  night(3, "violated");
  night(4, "unknown");
  night(5, "holds", "3.10.0");
  expect(baselineOf("3.9.6")).toEqual({ name: "the green night of 2027-01-02", jars });
  expect(baselineOf("3.9.6", "3.8.7")).toMatchObject({ release: "3.8.7" });
});

test("old coverage is deleted, except that of the last green night", () => {
  const all = [night(1, "holds"), night(2, "holds"), night(3, "violated"), night(19, "violated")];
  retainCoverage(results, tonight, { days: 10 });
  expect(all.map(existsSync)).toEqual([false, true, false, true]);
});
