import { mkdtempSync, rmSync } from "node:fs";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { describeSearch } from "../../results/text/index.ts";
import { noProgress } from "../io/terminal/progress.ts";
import { prepareRun } from "./prepare.ts";
import { runOrSearch } from "./search.ts";
import { parseRunSpec } from "./parse-spec.ts";

/* The time of the whole plan for a quick program. Before the plan was finite, a search always took 80 s. */

const formerSeconds = 80;
const results = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));
const program = `${process.execPath} harness/workloads/programs/testing/turns.mjs`;

const startMs = performance.now();
const run = await prepareRun(parseRunSpec("leader-election", { program }, String), noProgress);
const { signal } = new AbortController();
const { manifest } = await runOrSearch(run, { results, progress: noProgress, signal, report: false });
const seconds = (performance.now() - startMs) / 1000;

console.log(`${manifest.outcome}: ${describeSearch(manifest.search!)}`);
console.log(
  `${seconds.toFixed(0)} s at a load of ${loadavg()[0]!.toFixed(1)}: ${(seconds / formerSeconds).toFixed(2)} times the former ${formerSeconds} s`,
);
rmSync(results, { recursive: true });
