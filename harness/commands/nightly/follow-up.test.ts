import { expect, test } from "vitest";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { runJob } from "../../nightly/plan/make-job.ts";
import { notRun } from "../../nightly/scheduler/job-result.ts";
import { baselineOfJob } from "../../nightly/steering/repetitions.ts";
import { compareWithBaseline } from "./follow-up.ts";

const jobWith = (options: object) => runJob("api", parseRunSpec("api", { cluster: "docker", ...options }));

test.for<[object, string | undefined, string, boolean]>([
  [{ distribution: "mine" }, undefined, "3.9.5", false],
  [{ image: "mine" }, "3.8.7", "3.8.7", false],
  [{ release: "3.9.5", mutant: "m04" }, undefined, "3.9.5", false],
  [{ release: "3.9.5", baseline: "3.9.4" }, "3.8.7", "3.9.4", false],
  [{ release: "3.9.5" }, undefined, "3.9.5", true],
])("a job with %j and the baseline %s is compared with %s", ([options, given, release, isSame]) => {
  expect(baselineOfJob(jobWith(options), { release: "3.9.5" }, given)).toEqual({ release, isSame });
});

/** The stock release has these failures, one in each run. */
function compared(...failures: readonly object[]): Promise<string> {
  return compareWithBaseline("3.9.6", { title: "wrong mtime", checks: ["responses"] }, async (number) => ({
    ...notRun(jobWith({}), ""),
    status: "done",
    failed: failures.slice(number - 1, number),
  }));
}

test("three clean runs of the baseline clear it", async () => {
  expect(await compared()).toMatch(
    /^3.9.6 did not have this incident in 3 runs .* may still have the defect/,
  );
});

test("only the same title counts as the same failure", async () => {
  const failures = ["wrong ctime", "wrong mtime"].map((title) => ({ title, verdict: "violated" }));
  expect(await compared(...failures)).toBe(
    "The stock release fails too: 3.9.6 has this incident in run 2 of the same job.",
  );
});

test.each(["unknown", "known-defect", "violated"])(
  "the build alone is not blamed if the stock release gets the verdict %s",
  async (verdict) => {
    expect(await compared({ title: "other", checks: ["responses"], verdict })).toMatch(
      /^The comparison is inconclusive/,
    );
  },
);
