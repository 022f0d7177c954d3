// Runs the compiled benchmarks whose paths contain the first argument, with the other arguments; all without any.
import { readdirSync } from "node:fs";
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const root = "dist-tools";
const all = readdirSync(root, { recursive: true })
  .map((path) => join(root, path))
  .filter((path) => path.endsWith(".bench.js"))
  .sort();
const [wanted = "", ...words] = process.argv.slice(2);
const chosen = all.filter((path) => path.slice(root.length).includes(wanted));
if (chosen.length === 0) {
  console.error(`no benchmark is named ${wanted}; there are:\n${all.join("\n")}`);
  process.exit(64);
}
for (const path of chosen) {
  console.log(`\n== ${path.slice(root.length + 1).replace(/\.js$/, "")}`);
  const { status } = spawnSync(process.execPath, ["--expose-gc", path, ...words], { stdio: "inherit" });
  if (status !== 0) process.exitCode = 70;
}
