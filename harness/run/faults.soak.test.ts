import { describe, expect, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { testSeed } from "../../model/testing/index.ts";
import { dockerFamilies } from "../schedules/faults/index.ts";
import { passingRun } from "../testing/passing-run.ts";

const docker = await dockerForTests();

/** Returns the counts of the run's recovery. */
async function run(...words: readonly string[]): Promise<{ readonly [name: string]: number }> {
  const verdicts = await passingRun(testSeed, ...words);
  return verdicts.find(({ name }) => name === "recovery")?.counts ?? {};
}

/**
 * Stock servers have known defects, and any fault may hit one: a plain partition has caused ZOOKEEPER-1549
 * here. Every other violation still fails.
 */
const stockServers = ["--cluster", "docker", "--patches", "all", "--known-defects", "report"];

describe.skipIf(docker.reason !== undefined)(docker.title("every fault against real servers"), () => {
  for (const { name } of dockerFamilies) {
    test(`${name}: takes effect, the ensemble recovers, and nothing new is violated`, async () => {
      const counts = await run("register", ...stockServers, "--faults", name, "--time", "30s");
      expect(counts["applied"]).toBeGreaterThan(0);
      expect(counts["failed"]).toBe(0);
    });
  }

  test("all of them in one run, and a leader election", async () => {
    for (const workload of ["register", "leader-election"]) {
      const counts = await run(workload, ...stockServers, "--faults", "all", "--time", "60s");
      expect(counts["applied"]).toBeGreaterThan(0);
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
      const counts = await run("register", ...stockServers, ...shape, "--faults", "all", "--time", "45s");
      expect(counts["applied"]).toBeGreaterThan(0);
    });
  }
});
