import { describe, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { runWithExit } from "../testing/passing-run.ts";
import { dimensionRuns } from "./testing/dimension-runs.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("stock servers raise no false alarm"), () => {
  for (const [seed, { dimensions, faults }] of dimensionRuns().entries())
    test(`run ${seed}: ${faults.join()} with ${dimensions.join()}`, { timeout: 600_000 }, async () => {
      // `--vary` gives the run the length and the rate that a nightly run would.
      const drawn = ["--vary", "--faults", faults.join(), "--dimensions", dimensions.join()];
      // 3 means that the run has named a known defect without a repair, and has found nothing else.
      await runWithExit([0, 3], seed, ["api", "--cluster", "docker", "--repairs", "all", ...drawn]);
    });
});
