// Runs the benchmarks whose paths contain the first argument, with the other arguments; all without any.
import { globSync } from "node:fs";
import { spawnSync } from "node:child_process";

const all = globSync("{model,checkers,clusters,results,harness}/**/*.bench.ts").sort();
const [wanted = "", ...words] = process.argv.slice(2);
const chosen = all.filter((path) => path.includes(wanted));
if (chosen.length === 0) {
  console.error(`no benchmark is named ${wanted}; there are:\n${all.join("\n")}`);
  process.exit(64);
}
for (const path of chosen) {
  console.log(`\n== ${path.replace(/\.ts$/, "")}`);
  const { status } = spawnSync(process.execPath, ["--expose-gc", path, ...words], { stdio: "inherit" });
  if (status !== 0) process.exitCode = 70;
}
