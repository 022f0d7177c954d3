import { describe, expect, onTestFinished, test } from "vitest";
import { createDockerCluster } from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { largeTest } from "../../model/testing/index.ts";
import { readManifest } from "../../results/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";
import { passingRun } from "../testing/passing-run.ts";
import { resultsFolder } from "../testing/results-folder.ts";
import { drawEnsemble, drawSettings, settingNames, settingsOf } from "./drawn-settings.ts";

const docker = await dockerForTests();

/** Starts stock servers, and returns the options for a run that knows only their addresses. */
async function start(
  options: Partial<Parameters<typeof createDockerCluster>[0]>,
): Promise<readonly string[]> {
  const cluster = await createDockerCluster({ release: "3.10.0", servers: 3, ...options });
  onTestFinished(() => cluster.stop());
  await cluster.start();
  const addresses = [...cluster.endpoints().values()].map(({ host, port }) => `${host}:${port}`);
  return ["--connect", addresses.join(","), "--time", "5s"];
}

/** Expects a pass, and returns what the run has not checked. */
async function pass(workload: string, options: readonly string[]): Promise<string | undefined> {
  const verdicts = await passingRun(1, workload, ...options);
  return verdicts.find(({ name }) => name === "server-facts")?.detail;
}

/** The known defects that a run blames, with undefined for each finding without one. */
async function causesFound(workload: string, options: readonly string[]): Promise<readonly unknown[]> {
  const { zabcheck } = await installed();
  const words = ["run", workload, ...options, "--seed", "1", "--results", resultsFolder(), "--json"];
  const { stdout } = await startProcess(zabcheck, words).ended;
  const { verdicts } = readManifest((JSON.parse(stdout) as { directory: string }).directory);
  return verdicts.flatMap(({ findings = [] }) => findings.map(({ causes }) => causes?.join()));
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
    expect(await pass("api", await start({ settings }))).toMatch(/permissions.*local on s1, s2, s3$/);
  });

  largeTest("checks everything with the default settings", async () => {
    const options = await start({});
    for (const workload of ["register", "api"]) expect(await pass(workload, options)).toBeUndefined();
  });

  for (const seed of coveringSeeds())
    largeTest(`raises no false alarm with ${settingsOf(seed).join(", ")}`, async () => {
      const options = await start({ observers: drawEnsemble(seed).observers, drawn: drawSettings(seed) });
      await pass("register", options);
      // The optimized manager has a true defect, which `api` often meets.
      if (!settingsOf(seed).includes("watchManagerName")) await pass("api", options);
      else for (const cause of await causesFound("api", options)) expect(cause).toBe("optimized-watches");
    });
});
