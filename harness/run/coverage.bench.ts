import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { noProgress } from "../io/terminal/progress.ts";
import { parseRunSpec } from "./parse-spec.ts";
import { prepareRun } from "./prepare.ts";
import { performRun } from "./run.ts";
import type { RunOptions } from "./spec.ts";

/*
 * What JaCoCo costs a nightly run: the same runs in Docker with and without `coverage`, in turns. A minute is
 * one of the whole run, with its start and its checks. A search for failpoints starts the most JVMs, and
 * waits for each, so it pays the most.
 */

const rounds = 3;
const kinds = [
  { faults: "kill,partition", time: "30s" },
  { faults: "failpoints", time: "30s" },
];

const results = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));

async function run(options: RunOptions) {
  const spec = parseRunSpec("api", { ...options, cluster: "docker", patches: "all" });
  const environment = { results, progress: noProgress, signal: new AbortController().signal, report: false };
  return (await performRun(await prepareRun(spec, noProgress), environment)).manifest;
}

try {
  // This fills the caches.
  await run({ coverage: true, time: "1s" });
  for (const kind of kinds) {
    const plain = { operations: 0, faults: 0, minutes: 0 };
    const measured = { ...plain };
    for (let seed = 1; seed <= rounds; seed++) {
      for (const coverage of seed % 2 === 0 ? [true, false] : [false, true]) {
        const from = performance.now();
        const { operations, evidence } = await run({ ...kind, seed, coverage });
        const sum = coverage ? measured : plain;
        sum.minutes += (performance.now() - from) / 60_000;
        sum.operations += operations;
        sum.faults += evidence?.faults.filter(({ outcome }) => outcome === "applied").length ?? 0;
      }
    }
    for (const figure of ["operations", "faults"] as const) {
      const [without, withIt] = [plain, measured].map((sum) => sum[figure] / sum.minutes) as [number, number];
      const rates = `${withIt.toFixed(1)} with coverage, ${without.toFixed(1)} without`;
      console.log(`${kind.faults}, ${figure} per minute: ${rates}; ratio ${(withIt / without).toFixed(2)}`);
    }
  }
} finally {
  rmSync(results, { recursive: true, force: true });
}
