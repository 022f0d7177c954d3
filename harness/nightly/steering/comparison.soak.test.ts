import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import { defaultRelease } from "../../../model/index.ts";
import { nightlyRunsOfPlan, readSummary } from "../../../results/nightly/index.ts";
import { installedCommand } from "../../testing/index.ts";
import { startProcess } from "../../../results/testing/index.ts";

const docker = await dockerForTests();
const results = mkdtempSync(join(tmpdir(), "zabcheck-comparison-"));
afterAll(() => rmSync(results, { recursive: true }));

/** A nightly run that does little but compare. Its long job never finds time, but makes room for each scenario. */
async function compare(name: string, release: string, baseline: string) {
  const common = { workloads: ["register"], cluster: "docker", release, faults: ["none"], seeds: [1] };
  const runs = ["1s", "1h"].map((time) => ({ ...common, time }));
  const plan = join(results, `${name}.json`);
  writeFileSync(plan, JSON.stringify({ time: "30m", fillsTime: true, runs }));
  const words = ["nightly", plan, "--baseline", baseline, "--processors", "4", "--results", results];
  const [program, ...rest] = [...(await installedCommand()), ...words];
  await startProcess(program, rest).ended;
  return readSummary(nightlyRunsOfPlan(results, name).at(-1)!)!.behaviour!;
}

describe.skipIf(docker.reason !== undefined)(docker.title("the comparison with a baseline"), () => {
  test.each([
    ["3.9.6", "3.9.5", 1],
    ...Array.from({ length: 10 }, (_, at) => [defaultRelease, defaultRelease, at + 1] as const),
  ] as const)("%s does nothing else than %s (%i)", async (release, baseline, count) => {
    const { problem, calls, exceptions, jobs, seconds } = await compare(
      `${release}-${count}`,
      release,
      baseline,
    );
    console.info(`${release} beside ${baseline}: ${jobs.length} jobs in ${Math.round(seconds)} s`);
    expect({ problem, calls, exceptions }).toEqual({ problem: undefined, calls: [], exceptions: [] });
    expect(jobs).toEqual(expect.arrayContaining(["compare-snap-1-baseline", "compare-diff-1-baseline"]));
  });
});
