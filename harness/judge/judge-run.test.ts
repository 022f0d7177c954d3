import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import { type RunManifest, readRunManifest, runFiles } from "../../results/index.ts";
import { specOfRun } from "../run/parse-spec.ts";
import { catchPrinted, expectSameWhenChecked } from "../testing/printed.ts";
import { performIn } from "../testing/trial.ts";
import { judgeRun } from "./judge-run.ts";

catchPrinted();
const results = mkdtempSync(join(tmpdir(), "zabcheck-judge-run-"));
afterAll(() => rmSync(results, { recursive: true }));

test("a run that format version 1 has stored keeps its verdicts, and can be repeated", async () => {
  const stored = join(import.meta.dirname, "testing", "version-1");
  const { verdicts } = JSON.parse(readFileSync(join(stored, "manifest.json"), "utf8")) as RunManifest;
  const outcomes = (all: readonly Verdict[]): readonly string[] =>
    all.map(({ name, verdict }) => `${name} ${verdict}`);
  expect(outcomes((await judgeRun(stored)).verdicts)).toEqual(outcomes(verdicts));
  expect(specOfRun(readRunManifest(stored), stored)).toMatchObject({
    seed: 4,
    time: 3000,
    options: { keys: "1" },
  });
});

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
  expect((await judgeRun(directory)).outcome).toBe("unknown");
});
