import { describe, expect, onTestFinished, test } from "vitest";
import { createDockerCluster } from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { readManifest } from "../../results/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { dimensionsIn, effectOf } from "./dimensions/choose.ts";
import { installed } from "../testing/index.ts";
import { passingRun } from "../testing/passing-run.ts";
import { resultsFolder } from "../testing/results-folder.ts";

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
  const all = verdicts.flatMap(({ findings = [] }) => findings);
  // The first sighting ends the check, so a later finding of the same kind has no cause of its own.
  const firstLike = (kind: string) => all.find((each) => each.kind === kind && each.causes !== undefined);
  return all.map((each) => (each.isUnchecked === true ? firstLike(each.kind) : each)?.causes?.join());
}

/** Between them, they have every dimension that is a setting. */
const settingGroups = [
  "observer,frequent-snapshots,purge,netty,flow-control,observer-master,few-outstanding,async-sockets",
  "short-commit-log,compression,local-sessions,small-batches,throttling,small-logs,read-only-mode",
  "optimized-watches",
];

describe.skipIf(docker.reason !== undefined)(docker.title("--connect to healthy stock servers"), () => {
  test("finds out that sessions are local, and that ACLs are skipped", async () => {
    const settings = { localSessionsEnabled: true, localSessionsUpgradingEnabled: true, skipACL: "yes" };
    expect(await pass("api", await start({ settings }))).toMatch(/permissions.*local on s1, s2, s3$/);
  });

  test("checks everything with the default settings", async () => {
    const options = await start({});
    for (const workload of ["register", "api"]) expect(await pass(workload, options)).toBeUndefined();
  });

  for (const group of settingGroups)
    test(`raises no false alarm with ${group}`, async () => {
      const randomSetup = effectOf(dimensionsIn(group), 1);
      const options = await start({ observers: randomSetup.options.observers, randomSetup });
      await pass("register", options);
      // The optimized manager has a true defect, which `api` often meets.
      if (group !== "optimized-watches") await pass("api", options);
      else for (const cause of await causesFound("api", options)) expect(cause).toBe("optimized-watches");
    });
});
