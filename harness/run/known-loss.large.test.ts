import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { readManifest } from "../../results/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";
import { workloadNames } from "../workloads/index.ts";

const { zabcheck: zabcheckPath } = await installed();
const docker = await dockerForTests();
let results = "";
beforeAll(() => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-loss-"));
});
afterAll(() => rmSync(results, { recursive: true, force: true }));

/**
 * One server is left behind, a follower restarts while something is being written, and then the leader dies.
 * The follower leads. On 3.9.3, it synchronizes the server that was left behind without the interrupted
 * writes (ZOOKEEPER-4925). All of this happens twice.
 */
const schedule = [0, 17_000].flatMap((atMs) => [
  { startMs: atMs + 3000, holdMs: 7500, family: "kill", plan: { target: "one", first: atMs === 0 ? 1 : 2 } },
  { startMs: atMs + 4300, holdMs: 300, family: "kill", plan: { target: "one", first: atMs === 0 ? 0 : 1 } },
  { startMs: atMs + 10_300, holdMs: 4500, family: "kill", plan: { target: "leader", first: 0 } },
]);

/**
 * Runs this release with the schedule. Returns its exit code, and the defects that it names for violations.
 */
async function under(
  release: string,
  workload: string,
): Promise<{ readonly code: number | null; readonly named: readonly string[]; readonly violations: string }> {
  const file = join(results, "schedule.json");
  writeFileSync(file, JSON.stringify(schedule));
  const cluster = ["--cluster", "docker", "--release", release, "--schedule", file];
  const words = ["run", workload, ...cluster, "--time", "34s", "--rate", "150", "--results", results];
  const { code, stdout, stderr } = await startProcess(zabcheckPath, [...words, "--json"]).ended;
  expect(stdout, stderr).not.toBe("");
  const { directory } = JSON.parse(stdout) as { directory: string };
  const violated = readManifest(directory).verdicts.filter(({ verdict }) => verdict === "violated");
  return {
    code,
    named: violated.flatMap(({ issues = [] }) => issues.map(({ issue }) => issue)),
    violations: violated.map(({ name, detail }) => `${name}: ${detail}`).join("\n"),
  };
}

const onlyKnownDefects = 3;

describe.skipIf(docker.reason !== undefined)(
  docker.title("a defect that loses what is being written"),
  () => {
    for (const name of workloadNames) {
      test(`${name}: is found and named on 3.9.3, and not on 3.9.4`, async () => {
        const broken = await under("3.9.3", name);
        expect(broken.code, broken.violations).toBe(onlyKnownDefects);
        expect(broken.named).toContain("ZOOKEEPER-4925");
        expect(await under("3.9.4", name)).toEqual({ code: 0, named: [], violations: "" });
      });
    }
  },
);
