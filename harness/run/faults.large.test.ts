import { describe, expect, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { readManifest } from "../../results/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { families } from "../faults/families/index.ts";
import { installed } from "../testing/index.ts";
import { resultsFolder } from "../testing/results-folder.ts";

const { zabcheck: zabcheckPath } = await installed();
const docker = await dockerForTests();

/** Runs the command and expects exit code 0. Returns the counts of its recovery. */
async function run(...words: readonly string[]): Promise<{ readonly [name: string]: number }> {
  const { code, stdout, stderr } = await startProcess(zabcheckPath, [
    "run",
    ...words,
    "--results",
    resultsFolder(),
    "--json",
  ]).ended;
  expect(stdout, stderr).toContain('"directory"');
  const { directory } = JSON.parse(stdout) as { directory: string };
  const { verdicts } = readManifest(directory);
  const problems = verdicts.filter(({ verdict }) => verdict !== "holds");
  expect(code, `${words.join(" ")}\n${directory}\n${JSON.stringify(problems)}`).toBe(0);
  const recovery = verdicts.find(({ name }) => name === "recovery");
  return recovery?.counts ?? {};
}

/**
 * Stock servers have known defects, and any fault may hit one: a plain partition has caused ZOOKEEPER-1549
 * here. Every other violation still fails.
 */
const stockServers = ["--cluster", "docker", "--known-defects", "report"];

describe.skipIf(docker.reason !== undefined)(docker.title("every fault against real servers"), () => {
  for (const { name } of families.filter(({ needs }) => needs !== "clock-rate")) {
    test(`${name}: takes effect, the ensemble recovers, and nothing new is violated`, async () => {
      const counts = await run("register", ...stockServers, "--faults", name, "--time", "30s", "--seed", "1");
      expect(counts["applied"]).toBeGreaterThan(0);
      expect(counts["failed"]).toBe(0);
    });
  }

  test("all of them in one run, and a leader election", async () => {
    for (const workload of ["register", "leader-election"]) {
      const counts = await run(workload, ...stockServers, "--faults", "all", "--time", "60s", "--seed", "1");
      expect(counts["applied"]).toBeGreaterThan(5);
    }
  });

  for (const shape of [
    ["--servers", "1"],
    ["--servers", "5"],
    ["--servers", "3", "--observers", "2"],
    ["--servers", "3", "--release", "3.8.6+3.9.5"],
    ["--servers", "3", "--release", "3.8.6"],
    ["--servers", "3", "--release", "3.6.4"],
    ["--servers", "3", "--release", "3.4.14"],
  ]) {
    test(`all of them on ${shape.join(" ")}`, async () => {
      const counts = await run(
        "register",
        ...stockServers,
        ...shape,
        "--faults",
        "all",
        "--time",
        "45s",
        "--seed",
        "2",
      );
      expect(counts["applied"]).toBeGreaterThan(2);
    });
  }
});

describe("every fault of the embedded ensemble", () => {
  for (const workload of ["register", "leader-election"]) {
    for (const shape of [
      ["--servers", "1"],
      ["--servers", "3"],
      ["--servers", "5", "--observers", "2"],
    ]) {
      test(`${workload} on ${shape.join(" ")}, 30 seeds: every guarantee holds`, async () => {
        for (let seed = 1; seed <= 30; seed++) {
          await run(workload, ...shape, "--faults", "all", "--time", "60s", "--seed", String(seed));
        }
      });
    }
  }
});
