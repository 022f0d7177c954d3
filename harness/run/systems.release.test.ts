import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { packagePath, systems } from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { findRun } from "../../results/index.ts";
import { main } from "../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout, expectSameWhenChecked } from "../testing/printed.ts";

const docker = await dockerForTests();
catchPrinted();
beforeEach(forgetPrinted);
const results = mkdtempSync(join(tmpdir(), "zabcheck-systems-"));
afterAll(() => rmSync(results, { recursive: true, force: true }));

/**
 * The first workload of each system shows most. Eureka takes a minute to start, so only its documented
 * command runs.
 */
const cases = systems
  .filter(({ name }) => name !== "eureka")
  .map(({ name, workloads }) => [name, workloads[0]!] as const);

/** The commands in the sections on the systems, with what the page says of each: its exit code and output. */
const documented = [
  [
    "run register --system etcd --faults partition --time 20s --seed 1 --option reads=serializable",
    1,
    /^VIOLATED .*current-reads/m,
  ],
  ["run lock --system redis --faults partition --time 20s --seed 1", 1, /^VIOLATED .*Exclusion/m],
  [
    "run register --system consul --faults partition --time 20s --seed 1 --option reads=stale",
    1,
    /^VIOLATED .*current-reads/m,
  ],
  [
    "run lock --system consul --faults freeze-client --time 60s --seed 1 --option lockDelay=0s",
    0,
    /^holds +Exclusion [^]*overlapped/m,
  ],
  ["reproduce eureka-peers", 0, /^Reproduced on register=one, not on register=all/m],
] as const;

test("these are the commands of docs/systems.md", () => {
  const page = readFileSync(packagePath("docs/systems.md"), "utf8");
  const commands = page.slice(page.indexOf("\n## ")).match(/(?<=^ {4}zabcheck ).*/gm);
  expect(commands).toEqual(documented.map(([command]) => command));
});

describe.skipIf(docker.reason !== undefined)(docker.title("other systems"), () => {
  test.each(cases)("%s runs %s", async (system, workload) => {
    const words = ["run", workload, "--system", system, "--time", "2s", "--json", "--results", results];
    expect(await main(words), stdout + stderr).toBe(0);
    const { operations } = JSON.parse(stdout) as { readonly operations: number };
    expect(operations).toBeGreaterThan(5);
    await expectSameWhenChecked(findRun("latest", results));
  });

  test.for(documented)("zabcheck %s does what the page says", async ([command, code, output]) => {
    expect(await main([...command.split(" "), "--results", results]), stdout + stderr).toBe(code);
    expect(stdout).toMatch(output);
    expect(stdout + stderr).not.toMatch(/zookeeper \d/i);
  });
});
