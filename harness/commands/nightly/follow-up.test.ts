import { expect, test } from "vitest";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { onStockRelease } from "../../run/stock-control.ts";
import { runJob } from "../../nightly/plan/make-job.ts";
import { notRun } from "../../nightly/scheduler/job-result.ts";
import { compareWithBaseline } from "./follow-up.ts";

const planned = parseRunSpec("api", { cluster: "docker", image: "my/zookeeper", vary: true, seed: 7 });
const spec = onStockRelease(planned, "3.9.6", undefined);

const incident = { title: "wrong mtime", checks: ["responses"] };

/** The stock release has these incidents, one in each run. */
async function compared(broken: readonly string[]): Promise<readonly [string, readonly string[]]> {
  const commands: string[] = [];
  const sentence = await compareWithBaseline(runJob("api", spec), spec, "3.9.6", incident, async (job) => {
    const name = broken[commands.push(job.words.join(" ")) - 1];
    const failed = name === undefined ? [] : [{ title: name, verdict: "violated" as const, summary: "" }];
    return { ...notRun(job, ""), status: "done", failed };
  });
  return [sentence, commands];
}

test("the baseline repeats the job with its seed on the stock release", async () => {
  const [sentence, commands] = await compared([]);
  expect(sentence).toMatch(/^3.9.6 did not have this incident in 3 runs .* may still have the defect/);
  expect(commands).toHaveLength(3);
  expect(commands[0]).toMatch(/--seed 7 .*--vary .*--release 3\.9\.6\b/);
  expect(commands[0]).not.toContain("--image");
});

test("only the same title counts as the same failure", async () => {
  expect((await compared(["wrong ctime", "wrong mtime"]))[0]).toBe(
    "The stock release fails too: 3.9.6 has this incident in run 2 of the same job.",
  );
});

test.each(["unknown", "known-defect", "violated"] as const)(
  "the build alone is not blamed if the stock release gets the verdict %s",
  async (verdict) => {
    const failed = [{ title: "other", checks: ["responses"], verdict, summary: "" }];
    const sentence = await compareWithBaseline(runJob("api", spec), spec, "3.9.6", incident, async (job) => ({
      ...notRun(job, ""),
      status: "done",
      failed,
    }));
    expect(sentence).toMatch(/^The comparison is inconclusive/);
  },
);
