import { describe, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { passingRun } from "../testing/passing-run.ts";
import { dimensionRuns } from "./testing/dimension-runs.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("stock servers raise no false alarm"), () => {
  for (const [seed, { dimensions, faults }] of dimensionRuns().entries())
    test(`run ${seed}: ${faults.join()} with ${dimensions.join()}`, { timeout: 600_000 }, async () => {
      // `--vary` gives the run the length and the rate that a nightly run would.
      const drawn = ["--vary", "--faults", faults.join(), "--dimensions", dimensions.join()];
      await passingRun(seed, "api", "--cluster", "docker", "--repairs", "all", ...drawn);
    });
});
