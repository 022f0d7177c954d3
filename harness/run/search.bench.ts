import { mkdtempSync, rmSync } from "node:fs";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { readRunManifest } from "../../results/index.ts";
import { describeSearch } from "../../results/text/index.ts";
import { run } from "./library.ts";

/* The time of the whole plan for a quick program. Before the plan was finite, a search always took 80 s. */

const formerSeconds = 80;
const results = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));
const program = `${process.execPath} harness/programs/testing/turns.mjs`;

const startMs = performance.now();
const { verdict, directory } = await run({ workload: "leader-election", program, results });
const seconds = (performance.now() - startMs) / 1000;

console.log(`${verdict}: ${describeSearch(readRunManifest(directory).search!)}`);
console.log(
  `${seconds.toFixed(0)} s at a load of ${loadavg()[0]!.toFixed(1)}: ${(seconds / formerSeconds).toFixed(2)} times the former ${formerSeconds} s`,
);
rmSync(results, { recursive: true });
