import { execFileSync } from "node:child_process";
import { explore } from "./explore.ts";
import { portNames, untuned } from "./testing/published/untuned.ts";

/*
 * Models that nobody tuned, with one worker and with two. Each measurement is a whole process, as it is for
 * users.
 */

function measure(port: string, workers: number): { readonly seconds: number; readonly said: string } {
  const began = performance.now();
  const said = execFileSync(process.execPath, [import.meta.filename, port, String(workers)], {
    encoding: "utf8",
  });
  return { seconds: (performance.now() - began) / 1000, said: said.trim() };
}

const [port, workers] = process.argv.slice(2);
if (port === undefined) {
  for (const name of portNames) {
    const [one, two] = [measure(name, 1), measure(name, 2)];
    console.log(`${name}: two workers are ${(one.seconds / two.seconds).toFixed(2)} times as fast as one`);
    for (const { seconds, said } of [one, two]) console.log(`  ${seconds.toFixed(1)} s, ${said}`);
  }
} else {
  const module = import.meta.resolve("./testing/published/untuned.ts");
  const { generated, distinct } = await explore(untuned, {
    audit: "sample",
    module,
    parameters: { port },
    workers: Number(workers),
    liveness: false,
  });
  console.log(`${generated} generated, ${distinct} distinct, ${process.resourceUsage().maxRSS >> 10} MiB`);
}
