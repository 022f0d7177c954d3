import { describe, expect, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { readManifest } from "../../results/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";
import { resultsFolder } from "../testing/results-folder.ts";
import { workloadNames } from "./index.ts";

const { zabcheck: zabcheckPath } = await installed();
const docker = await dockerForTests();

/** Runs the command and expects every guarantee to hold. Returns the verdicts that nothing exercised. */
async function run(...words: readonly string[]): Promise<readonly string[]> {
  const flags = ["--results", resultsFolder(), "--json"];
  const { code, stdout, stderr } = await startProcess(zabcheckPath, ["run", ...words, ...flags]).ended;
  expect(stdout, stderr).toContain('"directory"');
  const { directory } = JSON.parse(stdout) as { directory: string };
  const { verdicts } = readManifest(directory);
  const problems = verdicts.filter(({ verdict }) => verdict !== "holds");
  expect(code, `${words.join(" ")}\n${directory}\n${JSON.stringify(problems)}`).toBe(0);
  return verdicts.filter(({ vacuous }) => vacuous === true).map(({ name }) => name);
}

/** Verdicts of all workloads. Not every workload has to exercise them. */
const common = [
  "recovery",
  "live-sessions",
  "single-system-image",
  "staleness",
  "synced-reads",
  "multi",
  "ephemerals",
  "sequential-nodes",
  "watches",
  "watch-events",
  "session-end",
  "final-agreement",
];

describe("every workload under every fault of the embedded ensemble", () => {
  for (const name of workloadNames) {
    test(`${name}, 10 seeds: every guarantee holds, and every check of its own has something to check`, async () => {
      for (let seed = 1; seed <= 10; seed++) {
        const vacuous = await run(name, "--faults", "all", "--time", "20s", "--seed", String(seed));
        expect(vacuous.filter((verdict) => !common.includes(verdict))).toEqual([]);
      }
    });
  }
});

describe.skipIf(docker.reason !== undefined)(docker.title("every workload against real servers"), () => {
  for (const release of ["3.9.5", "3.4.14"]) {
    for (const name of workloadNames) {
      test(`${name} on ${release}: nothing new is violated while links are cut and servers killed and paused`, async () => {
        // Any of these faults may hit a known defect of a stock server.
        const cluster = ["--cluster", "docker", "--release", release, "--known-defects", "report"];
        const faults = ["--faults", "partition,kill,pause", "--time", "30s", "--seed", "1"];
        const vacuous = await run(name, ...cluster, ...faults);
        expect(vacuous.filter((verdict) => !common.includes(verdict))).toEqual([]);
      });
    }
  }
});
