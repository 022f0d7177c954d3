import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test, afterEach, beforeEach } from "vitest";
import { RunDirectory } from "../../../results/index.ts";
import { nightFiles } from "../../../results/nights/index.ts";
import { formatStep, parseStep } from "../../faults/step-text.ts";
import { exitCodeOf } from "../../terminal/exit-codes.ts";
import { installed } from "../../testing/index.ts";
import { summarize } from "../commands/summarize.ts";
import type { Job } from "../plan/job.ts";
import { localExecutor } from "../scheduler/job-executor.ts";
import { outcomeOfJob, newestRun } from "../scheduler/job-result.ts";
import { runJobs } from "../scheduler/job-scheduler.ts";
import { type Night, openNight } from "../scheduler/night.ts";
import { writeSummary } from "../summary/write-summary.ts";
import { manifest } from "../testing/jobs.ts";
import { Hunt } from "./hunt.ts";
import { drawOrder } from "./message-orders.ts";
import { searchLevels, type SearchLevel } from "./search-levels.ts";

let results = "";
beforeEach(() => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-hunt-"));
});
afterEach(() => rmSync(results, { recursive: true }));

const readOnly: SearchLevel = {
  name: "read only",
  bounds: { readOnlyMode: true, transactions: 1, crashes: 1, departures: 0, epochs: 2 },
};
const oneWrite: SearchLevel = { name: "one write", bounds: { transactions: 1 } };

/** A night of the hunt. Its explorations are real, and `onServers` stands in for the runs on stock servers. */
async function hunted(
  levels: readonly SearchLevel[],
  onServers?: (job: Job, folder: string) => void,
): Promise<Night> {
  const written = { time: "1h", hunts: [{ release: "3.9.5", onServers: onServers !== undefined }] };
  const { night } = await openNight({ results, name: "hunt", written, seed: undefined, fresh: true });
  const hunt = new Hunt(night.plan.hunts[0]!, night, { results, note() {}, levels });
  const local = localExecutor({ directory: night.directory, command: [(await installed()).zabcheck] });
  const outcome = await runJobs({
    ...{
      night,
      state: undefined,
      budgetMs: 3_600_000,
      interruption: new AbortController().signal,
      backoffMs: 1,
      makeRoom() {},
    },
    capacity: { memoryBytes: 2 ** 33, processors: 2 },
    observer: { started() {}, postponed() {}, ended() {}, note() {} },
    // Time is up after two random orders.
    followUp: (done, leftMs) =>
      hunt.nextJobs(done, night.jobs.filter(({ id }) => id.includes("order")).length < 2 ? leftMs : 0),
    executor: {
      ...local,
      async perform(job, ...rest) {
        if (!job.usesDocker) return local.perform(job, ...rest);
        onServers?.(job, join(night.directory, nightFiles.runs, job.id));
        const code = exitCodeOf(newestRun(night.directory, job)?.manifest.outcome ?? "unknown");
        return outcomeOfJob(
          job,
          { code, signal: null, ending: "by itself", killed: false, ms: 1 },
          night.directory,
        );
      },
    },
  });
  writeSummary(night.directory, summarize(night, outcome, [], "hunt"));
  return night;
}

const report = ({ directory }: Night, name: string): string =>
  readFileSync(join(directory, "finds", "3.9.5", name, "report.md"), "utf8");

describe("a hunt", { timeout: 600_000 }, () => {
  test("reports what the model shows, and continues in the next night with that defect repaired", async () => {
    const text = report(await hunted([readOnly]), "read-only");
    expect(text).toContain("--set localSessionsEnabled=true");
    expect(text).toMatch(/^1\. .*s\d/m);
    const { jobs } = await hunted([readOnly, { ...readOnly, name: "again" }]);
    expect(jobs.map(({ id }) => id)).toEqual(["hunt-3.9.5-explore-again"]);
    expect(jobs[0]!.words.join(" ")).toMatch(/--with \S*read-only/);
  });

  test("has servers take the steps of a find, counts the runs that show it, and tries random orders", async () => {
    const night = await hunted([oneWrite], ({ id, words }, folder) => {
      expect(words.join(" ")).toContain(id.includes("confirm") ? "write at L" : "release all");
      const name = id.endsWith("ZOOKEEPER-1549-2")
        ? "final-agreement"
        : id.endsWith("priorities-1")
          ? "session-order"
          : undefined;
      const shown = {
        outcome: "violated",
        verdicts: [{ name: name ?? "", verdict: "violated", detail: "s3 differs" }],
      } as const;
      RunDirectory.create(folder, manifest(name === undefined ? {} : shown));
    });
    expect(report(night, "ZOOKEEPER-1549")).toMatch(/On unmodified servers: 1 of 3 runs[^]*s3 differs/);
    expect(report(night, "unexplained-session-order")).toContain("No known defect explains it");
  });

  test("explores the model alone if no server can start", async () => {
    const { jobs } = await hunted([readOnly, { ...readOnly, name: "again" }], () => {});
    expect(jobs.at(-1)?.id).toBe("hunt-3.9.5-explore-again");
    expect(jobs.filter(({ id }) => id.includes("order")).length).toBeLessThanOrEqual(1);
  });
});

test.each(["delays", "priorities"] as const)("orders drawn by %s are reproducible schedules", (strategy) => {
  for (let seed = 1; seed <= 200; seed++) {
    const steps = drawOrder(strategy, seed);
    expect(steps.map(formatStep).map(parseStep)).toEqual(steps);
    expect(drawOrder(strategy, seed)).toEqual(steps);
  }
});

test("every exploration of a hunt has a unique name", () => {
  expect(new Set(searchLevels.map(({ name }) => name)).size).toBe(searchLevels.length);
});
