import { describe, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { chooseFaults } from "../schedules/choose-faults.ts";
import { runWithExit } from "../testing/passing-run.ts";
import { type DimensionRun, dimensionRuns } from "./testing/dimension-runs.ts";

const docker = await dockerForTests();

/** Expects no false alarm. Returns the faults that were never injected, and so have met no dimension. */
async function leftOutBy(run: DimensionRun, seed: number, ...more: string[]): Promise<readonly string[]> {
  // `--vary` gives the run the length and the rate that a nightly run would.
  const drawn = ["--vary", "--faults", run.faults.join(), "--dimensions", run.dimensions.join()];
  const words = ["api", "--cluster", "docker", "--patches", "all", ...drawn, ...more];
  // 3 means that the run has named a known defect without a patch, and has found nothing else.
  const manifest = await runWithExit([0, 3], seed, words);

  const recorded = manifest.kind === "run" ? (manifest.evidence?.faults ?? []) : [];
  const injected = recorded.filter(({ outcome }) => outcome === "applied").map(({ family }) => family);
  const { families, isOpen } = chooseFaults(run.faults.join());
  if (isOpen) return injected.length === 0 ? run.faults : [];
  return families.map(({ name }) => name).filter((name) => !injected.includes(name));
}

/** A log is corrupted only while no other fault is in force, and an upgrade can last for the whole run. */
function runFor(faults: readonly string[], { dimensions }: DimensionRun): DimensionRun {
  const blocking = faults.includes("corrupt-log") ? ["upgrade", "rollback"] : [];
  return { faults, dimensions: dimensions.filter((name) => !blocking.includes(name)) };
}

describe.skipIf(docker.reason !== undefined)(docker.title("stock servers raise no false alarm"), () => {
  for (const [seed, run] of [...dimensionRuns().entries()].filter(([at]) => sized(at % 15 === 0, true))) {
    const title = `run ${seed}: ${run.faults.join()} with ${run.dimensions.join()}`;
    test(title, { timeout: 1_200_000 }, async () => {
      const faults = await leftOutBy(run, seed);
      // A fault may find no leader, or another fault in its way. It then gets a longer run of its own.
      if (faults.length > 0) expect(await leftOutBy(runFor(faults, run), seed, "--time", "2m")).toEqual([]);
    });
  }
});
