import { describe, expect, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { chooseFaults } from "../faults/choose-faults.ts";
import { runWithExit } from "../testing/passing-run.ts";
import { dimensionRuns } from "./testing/dimension-runs.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("stock servers raise no false alarm"), () => {
  for (const [seed, { dimensions, faults }] of dimensionRuns().entries())
    test(`run ${seed}: ${faults.join()} with ${dimensions.join()}`, { timeout: 600_000 }, async () => {
      // `--vary` gives the run the length and the rate that a nightly run would.
      const drawn = ["--vary", "--faults", faults.join(), "--dimensions", dimensions.join()];
      const words = ["api", "--cluster", "docker", "--repairs", "all", ...drawn];
      // 3 means that the run has named a known defect without a repair, and has found nothing else.
      const manifest = await runWithExit([0, 3], seed, words);

      // A fault that was never injected has met no dimension.
      const recorded = manifest.kind === "run" ? (manifest.evidence?.faults ?? []) : [];
      const injected = recorded.filter(({ outcome }) => outcome === "applied").map(({ family }) => family);
      const { families, isOpen } = chooseFaults(faults.join());
      if (isOpen) expect(injected).not.toEqual([]);
      else expect(families.map(({ name }) => name).filter((name) => !injected.includes(name))).toEqual([]);
    });
});
