import { describe, expect, onTestFinished, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { createDockerCluster } from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { largeTest } from "../../model/testing/index.ts";
import { passingRun } from "../testing/passing-run.ts";
import { drawEnsemble, drawSettings, settingNames, settingsOf } from "./drawn-settings.ts";

const docker = await dockerForTests();

/** Starts stock servers, and runs workloads as if somebody else had. Returns what each run has not checked. */
async function passOn(
  options: Partial<Parameters<typeof createDockerCluster>[0]>,
  ...workloads: readonly string[]
): Promise<readonly (string | undefined)[]> {
  const cluster = await createDockerCluster({ release: "3.10.0", servers: 3, ...options });
  onTestFinished(() => cluster.stop());
  await cluster.start();
  const connect = [...cluster.endpoints().values()].map(({ host, port }) => `${host}:${port}`).join(",");
  // That manager has a true defect, optimized-watches, which `api` meets.
  const excuse = options.drawn?.settings["watchManagerName"] === undefined ? [] : ["--known-defects", "pass"];
  const runs: (readonly Verdict[])[] = [];
  for (const workload of workloads)
    runs.push(await passingRun(1, workload, "--connect", connect, "--time", "5s", ...excuse));
  return runs.map((verdicts) => verdicts.find(({ name }) => name === "server-facts")?.detail);
}

/** A few seeds that between them draw every setting. */
function coveringSeeds(): readonly number[] {
  const candidates = Array.from({ length: 200 }, (_, seed) => seed);
  const missing = new Set(settingNames);
  const gain = (seed: number): number => settingsOf(seed).filter((name) => missing.has(name)).length;
  const seeds: number[] = [];
  while (missing.size > 0 && seeds.length < settingNames.length) {
    const best = candidates.reduce((one, other) => (gain(other) > gain(one) ? other : one));
    for (const name of settingsOf(best)) missing.delete(name);
    seeds.push(best);
  }
  expect(missing).toEqual(new Set());
  return seeds;
}

describe.skipIf(docker.reason !== undefined)(docker.title("--connect to healthy stock servers"), () => {
  test("finds out that sessions are local, and that ACLs are skipped", async () => {
    const settings = { localSessionsEnabled: true, localSessionsUpgradingEnabled: true, skipACL: "yes" };
    const [unchecked] = await passOn({ settings }, "api");
    expect(unchecked).toMatch(/permissions.*local on s1, s2, s3$/);
  });

  largeTest("checks everything with the default settings", async () => {
    expect(await passOn({}, "register", "api")).toEqual([undefined, undefined]);
  });

  for (const seed of coveringSeeds())
    largeTest(`holds with ${settingsOf(seed).join(", ")}`, async () => {
      await passOn({ observers: drawEnsemble(seed).observers, drawn: drawSettings(seed) }, "register", "api");
    });
});
