import { expect, test, vi } from "vitest";
import { readManifest } from "../../results/index.ts";
import { noProgress } from "../io/terminal/progress.ts";
import { resultsFolder } from "../testing/results-folder.ts";
import { runOutputOf } from "./library.ts";
import { parseRunSpec } from "./parse-spec.ts";
import { type PreparedRun, prepareRun } from "./prepare.ts";
import { performRun } from "./run.ts";
import type { RunResult } from "./run-kind.ts";

function prepare(): Promise<PreparedRun> {
  return prepareRun(parseRunSpec("register", { time: "1s", seed: 1 }, String), noProgress);
}

function perform(run: PreparedRun): Promise<RunResult> {
  const { signal } = new AbortController();
  return performRun(run, { results: resultsFolder(), progress: noProgress, signal, report: false });
}

function failAfterStop({ cluster }: PreparedRun): void {
  const stop = cluster.stop.bind(cluster);
  cluster.stop = () => stop().then(() => Promise.reject(new Error("a server is left")));
}

test("the cluster has stopped before the check begins", async () => {
  const run = await prepare();
  const stop = vi.spyOn(run.cluster, "stop");
  const check = { name: "probe", run: vi.fn(() => []) };
  await perform({ ...run, workload: { ...run.workload, checks: [check] } });
  expect(stop).toHaveBeenCalledBefore(check.run);
});

test("failed cleanups are reported beside the verdict", async () => {
  const run = await prepare();
  failAfterStop(run);
  const end = (): Promise<void> => Promise.reject(new Error("a client is left"));
  const result = await perform({ ...run, clients: { ...run.clients, end } });
  const warnings = ["the cleanup failed: a client is left", "the cleanup failed: a server is left"];
  expect(runOutputOf(result)).toMatchObject({ verdict: "holds", warnings });
  expect(readManifest(result.directory)).toMatchObject({ outcome: "holds", warnings });
});

test("a failed cleanup does not hide why the run failed", async () => {
  const run = await prepare();
  failAfterStop(run);
  run.cluster.start = () => Promise.reject(new Error("no quorum"));
  await expect(perform(run)).rejects.toThrow("no quorum");
});
