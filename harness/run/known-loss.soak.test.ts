import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { testSeed } from "../../model/testing/index.ts";
import { readManifest } from "../../results/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";
import { resultsFolder } from "../testing/results-folder.ts";
import { workloadNames } from "../workloads/index.ts";

const { zabcheck: zabcheckPath } = await installed();
const docker = await dockerForTests();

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
 * In KiB. The workload `api` writes records above our default of 64, and so can hit padded-log. That defect
 * violates checks on 3.9.4 too.
 */
const preallocation = ["--set", "preAllocSize=4096"];

interface EndedRun {
  readonly code: number | null;
  readonly verdicts: readonly Verdict[];
  /** For a failed assertion: the run's directory, and what does not hold. */
  readonly message: string;
}

/** Runs this release with the schedule. */
async function under(release: string, workload: string): Promise<EndedRun> {
  const results = resultsFolder();
  const file = join(results, "schedule.json");
  writeFileSync(file, JSON.stringify(schedule));
  const cluster = ["--cluster", "docker", "--release", release, "--schedule", file, ...preallocation];
  const load = ["--time", "34s", "--rate", "150", "--seed", String(testSeed)];
  const words = ["run", workload, ...cluster, ...load, "--results", results];
  const { code, stdout, stderr } = await startProcess(zabcheckPath, [...words, "--json"]).ended;
  expect(stdout, stderr).not.toBe("");
  const { directory } = JSON.parse(stdout) as { directory: string };
  const { verdicts } = readManifest(directory);
  const problems = verdicts.filter(({ verdict }) => verdict !== "holds");
  const message = [directory, ...problems.map(({ name, detail }) => `${name}: ${detail}`)].join("\n");
  return { code, verdicts, message };
}

function defectsIn(verdicts: readonly Verdict[]): readonly string[] {
  return verdicts.flatMap(({ issues = [] }) => issues.map(({ issue }) => issue));
}

const onlyKnownDefects = 3;

describe.skipIf(docker.reason !== undefined)(
  docker.title("a defect that loses what is being written"),
  () => {
    for (const name of workloadNames) {
      test(`${name}: is found and named on 3.9.3, and not on 3.9.4`, async () => {
        const broken = await under("3.9.3", name);
        const violated = broken.verdicts.filter(({ verdict }) => verdict === "violated");
        expect(broken.code, broken.message).toBe(onlyKnownDefects);
        expect(defectsIn(violated), broken.message).toContain("ZOOKEEPER-4925");

        // The kills may hit another known defect of a stock server, but must not break a guarantee.
        const fixed = await under("3.9.4", name);
        const outcomes = fixed.verdicts.map(({ verdict }) => verdict);
        expect(fixed.code, fixed.message).toBeOneOf([0, onlyKnownDefects]);
        expect(outcomes, fixed.message).not.toContain("violated");
        expect(outcomes, fixed.message).not.toContain("unknown");
        expect(defectsIn(fixed.verdicts), fixed.message).not.toContain("ZOOKEEPER-4925");
      });
    }
  },
);
