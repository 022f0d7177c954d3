import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

/*
 * What a second thread gains on ZAB, for one and for six million states. It times the whole command, so it
 * needs two idle processors. ROUNDS sets the number of rounds; one takes about a minute.
 */

const cli = fileURLToPath(new URL("../../../dist/harness/cli.js", import.meta.url));
const sizes = [
  ["--transactions", "2"],
  ["--transactions", "3"],
];
const common = [
  "--unreduced",
  "--property",
  "Agreement,PrimaryIntegrity,Durability",
  "--no-keep",
  "--quiet",
  "--json",
];

function measure(
  bounds: readonly string[],
  threads: number,
): { readonly seconds: number; readonly distinct: number } {
  const startMs = performance.now();
  const words = [cli, "explore", "zab", ...bounds, ...common, "--processors", String(threads)];
  const { distinct } = JSON.parse(execFileSync(process.execPath, words).toString()) as { distinct: number };
  return { seconds: (performance.now() - startMs) / 1000, distinct };
}

for (let round = 0; round < Number(process.env["ROUNDS"] ?? 1); round++) {
  for (const bounds of sizes) {
    const one = measure(bounds, 1);
    const two = measure(bounds, 2);
    const times = `${one.seconds.toFixed(1)} s with one thread, ${two.seconds.toFixed(1)} s with two`;
    console.log(`${one.distinct} states: ${times}; ${(one.seconds / two.seconds).toFixed(2)} times as fast`);
  }
}
