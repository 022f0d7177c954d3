import { describe, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { coveringPaths } from "../../model/zookeeper/index.ts";
import { analyzeRun } from "./analysis/analyze-run.ts";
import { resultsFolder } from "../testing/results-folder.ts";
import { run } from "./library.ts";

const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("the model's paths on stock servers"), () => {
  test.each(sized(["truncation", "disk-errors"], Object.keys(coveringPaths)))("%s", async (path) => {
    const { directory, verdict } = await run({
      workload: "register",
      cluster: "docker",
      path,
      results: resultsFolder(),
    });
    const { verdicts } = await analyzeRun(directory);
    expect(verdicts.filter(({ name }) => name.startsWith("same-"))).toMatchObject([
      { verdict: "holds" },
      { verdict: "holds" },
    ]);
    expect(verdict).toBe("holds");
  });
});
