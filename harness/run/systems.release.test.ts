import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { systems } from "../../clusters/index.ts";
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
 * The first workload of each system shows most. Eureka takes a minute to start, so only its
 * reproduction runs it.
 */
const cases = systems
  .filter(({ name }) => name !== "eureka")
  .map(({ name, workloads }) => [name, workloads[0]!] as const);

describe.skipIf(docker.reason !== undefined)(docker.title("other systems"), () => {
  test.each(cases)("%s runs %s", async (system, workload) => {
    const words = ["run", workload, "--system", system, "--time", "2s", "--json", "--results", results];
    expect(await main(words), stdout + stderr).toBe(0);
    const { operations } = JSON.parse(stdout) as { readonly operations: number };
    expect(operations).toBeGreaterThan(5);
    await expectSameWhenChecked(findRun("latest", results));
  });
});
