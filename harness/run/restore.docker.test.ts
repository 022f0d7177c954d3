import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { pageTests } from "../../results/page/testing/index.ts";
import { analyzeRun } from "./analysis/analyze-run.ts";
import { main } from "../main.ts";
import { catchPrinted, stderr, stdout } from "../testing/printed.ts";
import { expectRunExit } from "../testing/run-exit.ts";

const docker = await dockerForTests();
const { reported, test } = pageTests();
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

const carelessPurge = `RULE a purge takes every snapshot for valid
CLASS SnapStream
METHOD isValidSnapshot
IF callerEquals("purge", 1, 10)
DO return true
ENDRULE
RULE an empty tree is trusted without its logs
CLASS FileTxnSnapLog
METHOD fastForwardFromEdits
IF Boolean.getBoolean("zookeeper.snapshot.trust.empty") && $1.lastProcessedZxid == 0
DO return 0
ENDRULE`;

describe.skipIf(docker.reason !== undefined)(docker.title("restoring the snapshots of a run"), () => {
  test("finds defects of recovery without a restart, and none with the stock release", async () => {
    const results = mkdtempSync(join(tmpdir(), "zabcheck-restores-"));
    onTestFinished(() => rmSync(results, { recursive: true }));
    const [rules, run] = [join(results, "mutant.btm"), join(results, "latest")];
    writeFileSync(rules, `${mutant}\n${carelessPurge}`);
    const words =
      "run register --cluster docker --servers 1 --faults none --time 2s --rate 200 --set snapCount=10 --no-messages";
    const code = await main([...words.split(" "), "--mutant", rules, "--results", results]);
    expectRunExit({ code, stderr }, results, [1]);
    const { verdicts } = await analyzeRun(run);
    const kinds = verdicts.find(({ name }) => name === "restores")?.findings?.map(({ kind }) => kind);
    expect([...new Set(kinds)]).toEqual(["restore-failed", "restore-differs"]);
    const ofDisks = verdicts.find(({ name }) => name === "disk-states")?.findings?.map(({ kind }) => kind);
    expect(new Set(ofDisks)).toEqual(new Set(["start-loses-logged", "purge-changes-start"]));

    const diagnose = (file: string): Promise<number> =>
      main(["diagnose", run, "--restore", "--verbose", "--report", file]);
    await reported(diagnose, async ({ page, text, flaws }) => {
      expect(await flaws("#servers")).toEqual([]);
      await page.getByRole("tab", { name: "Verdicts" }).click();
      await text(/The build restored [1-9]\d* snapshots correctly/i);
    });
    expect(stdout).toMatch(/The build restored [1-9]\d* snapshots correctly/);
  });
});
