import { describe, expect, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { testSeed } from "../../model/testing/index.ts";
import { passingRun, unexercised } from "../testing/passing-run.ts";
import { workloadNames } from "./index.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("every workload against real servers"), () => {
  for (const release of ["3.9.5", "3.4.14"]) {
    for (const name of workloadNames) {
      test(`${name} on ${release}: nothing new is violated while links are cut and servers killed and paused`, async () => {
        // Any of these faults may hit a known defect of a stock server.
        const cluster = ["--cluster", "docker", "--release", release, "--known-defects", "report"];
        const faults = ["--faults", "partition,kill,pause", "--time", "30s"];
        const verdicts = await passingRun(testSeed, name, ...cluster, ...faults);
        expect(unexercised(verdicts)).toEqual([]);
      });
    }
  }
});
