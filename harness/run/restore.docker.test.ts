import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { analyzeRun } from "./analysis/analyze-run.ts";
import { main } from "../main.ts";
import { catchPrinted, stderr, stdout } from "../testing/printed.ts";

const docker = await dockerForTests();
catchPrinted();

const mutant = `RULE the first replayed transaction fails
CLASS FileTxnSnapLog
METHOD processTransaction
IF flag("failed")
DO throw new IllegalStateException("seeded")
ENDRULE
RULE a replay forgets the sessions
CLASS FileTxnSnapLog
METHOD processTransaction
IF true
DO $3.clear()
ENDRULE`;

describe.skipIf(docker.reason !== undefined)(docker.title("restoring the snapshots of a run"), () => {
  test("finds defects of recovery without a restart, and none with the stock release", async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-restores-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const [rules, run] = [join(results, "mutant.btm"), join(results, "latest")];
    writeFileSync(rules, mutant);
    const words =
      "run register --cluster docker --servers 1 --faults none --time 2s --rate 200 --set snapCount=10 --no-messages";
    expect(await main([...words.split(" "), "--mutant", rules, "--results", results]), stderr).toBe(1);
    const { verdicts } = await analyzeRun(run);
    const kinds = verdicts.find(({ name }) => name === "restores")?.findings?.map(({ kind }) => kind);
    expect([...new Set(kinds)]).toEqual(["restore-failed", "restore-differs"]);

    await main(["diagnose", run, "--restore", "--verbose"]);
    expect(stdout).toMatch(/The build restored [1-9]\d* snapshots correctly/);
  });
});
