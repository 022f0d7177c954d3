import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runFiles } from "../../../results/index.ts";
import { catchPrinted, expectSameWhenChecked } from "../../testing/printed.ts";
import { performIn } from "../../testing/trial.ts";
import { analyzeRun } from "./analyze-run.ts";

catchPrinted();
const results = mkdtempSync(join(tmpdir(), "zabcheck-judge-run-"));
afterAll(() => rmSync(results, { recursive: true }));

test("a violated run stays violated", async () => {
  const { directory, manifest } = await performIn(results, "lock", {
    variant: "watch-all",
    time: "1s",
    rate: 200,
  });
  expect(manifest.outcome).toBe("violated");
  await expectSameWhenChecked(directory);
});

test("a run that was killed before its end cannot hold", async () => {
  const { directory, manifest } = await performIn(results, "register", { time: "1s", rate: 50 });
  const { recovery: _, ...killed } = { ...manifest, status: "running", outcome: null, verdicts: [] };
  writeFileSync(join(directory, runFiles.manifest), JSON.stringify(killed));
  expect((await analyzeRun(directory)).outcome).toBe("unknown");
});
