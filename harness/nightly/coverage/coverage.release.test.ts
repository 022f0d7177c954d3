import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { parseReport } from "../../../clusters/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { nightlyRunsOfPlan, readSummary } from "../../../results/nightly/index.ts";
import { installedCommand } from "../../testing/index.ts";
import { readJobCoverage } from "./job-coverage.ts";
import { keyOf } from "./shares.ts";

const docker = await dockerForTests();
const results = mkdtempSync(join(tmpdir(), "zabcheck-coverage-"));
afterAll(() => rmSync(results, { recursive: true }));

async function zabcheck(...words: readonly string[]) {
  const [program, ...rest] = [...(await installedCommand()), ...words, "--results", results];
  return spawnSync(program, rest, { encoding: "utf8" });
}

async function night(name: string, runs: readonly object[], ...words: readonly string[]) {
  const plan = join(results, `${name}.json`);
  const common = { workloads: ["api"], cluster: "docker", release: "3.9.6", time: "8s", seeds: [1] };
  writeFileSync(plan, JSON.stringify({ runs: runs.map((run) => ({ ...common, ...run })) }));
  const { status, stdout } = await zabcheck("nightly", plan, ...words);
  const directory = nightlyRunsOfPlan(results, name).at(-1)!;
  return { status, stdout: stdout.replaceAll(/\s+/g, " "), directory, summary: readSummary(directory)! };
}

describe.skipIf(docker.reason !== undefined)(docker.title("code coverage"), { timeout: 600_000 }, () => {
  test("says which changes of 3.9.6 ran, and then compares the next night with this one", async () => {
    const sources = join(results, "checkout/src/org/apache/zookeeper/server");
    mkdirSync(sources, { recursive: true });
    writeFileSync(join(sources, "DataTree.java"), "the first line\n");
    const runs = [{ faults: ["kill"] }];
    const first = await night("green", runs, "--baseline", "3.9.5", "--sources", join(results, "checkout"));
    expect(first.status, first.stdout).toBe(0);
    expect(first.stdout).toMatch(/holds: nightly green: .* code: \d+ of 48 changed methods never ran: /);
    const { comparison, folder } = first.summary.code![0]!;
    expect(comparison).toMatchObject({
      changed: expect.arrayContaining([
        expect.objectContaining({ name: "ZooKeeperServer.processPacket:1748", hasRun: true }),
        expect.objectContaining({ name: "SaslQuorumAuthServer.authenticate:90", hasRun: false }),
      ]),
    });
    const page = join(first.directory, folder, "html/org.apache.zookeeper.server/DataTree.java.html");
    expect(readFileSync(page, "utf8")).toContain("the first line");
    expect(existsSync(join(first.directory, folder, "jacoco.xml"))).toBe(true);

    // JaCoCo's own report is the slow twin of the table of probes.
    const [known] = readJobCoverage([first], expect.unreachable).jobs;
    const report = parseReport(readFileSync(join(first.directory, folder, "jacoco.xml"), "utf8"));
    const wrong = report.flatMap(({ name: className, methods }) =>
      methods.filter((method) => known!.reaches(keyOf({ ...method, className })) !== method.hasRun),
    );
    expect(wrong).toEqual([]);

    const second = await night("green", [{ faults: ["none"], time: "2s" }]);
    expect(second.stdout).toMatch(/No method has changed since the green night of .* Lines that ran: /);
  });

  test("a red night names suspects, and replay gives git bisect its exit codes", async () => {
    const { status, summary, directory } = await night("red", [{ mutant: "m11" }], "--baseline", "3.9.5");
    expect(status).toBe(1);
    const { suspects, jobs } = summary.failures[0]!;
    expect(suspects?.map(({ name }) => name)).toContain("ZooKeeperServer.processPacket:1748");

    const replay = ["replay", join(directory, jobs[0]!.directory!), "--yes", "--bisect", "defect"];
    expect((await zabcheck(...replay, "--release", "3.9.5")).status).toBe(1);
    expect((await zabcheck(...replay, "--distribution", join(results, "missing"))).status).toBe(125);
  });
});
