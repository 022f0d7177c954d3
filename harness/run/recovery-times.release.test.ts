import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { type RunManifest, readRunManifest } from "../../results/index.ts";
import { main } from "../main.ts";
import { catchPrinted, forgetPrinted, stdout } from "../testing/printed.ts";

const docker = await dockerForTests();
catchPrinted();

/** Every election but a process's first begins 30 s late. */
const slowElection = `RULE slow election
CLASS org.apache.zookeeper.server.quorum.FastLeaderElection
METHOD lookForLeader
IF !flag("has voted")
DO delay(30000)
ENDRULE`;

/** The commit of a setData wakes nobody. Each later request still does, so only a lone client has to wait. */
const lostWakeUp = `RULE lost wake-up
CLASS org.apache.zookeeper.server.quorum.CommitProcessor
METHOD commit
AT INVOKE wakeup
IF $1.type == 5 && $1.cnxn != null
DO return
ENDRULE`;

/** Returns the run's manifest, and the exit code of a check of its history alone. */
async function run(words: string, steps: readonly string[], mutant?: string): Promise<[RunManifest, number]> {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-recovery-"));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const file = (name: string, text: string): string => {
    writeFileSync(join(results, name), text);
    return join(results, name);
  };
  await main([
    ...`run register --cluster docker --rate 100 --seed 1 ${words}`.split(" "),
    ...(steps.length === 0
      ? ["--faults", "none"]
      : ["--schedule", file("steps.json", JSON.stringify(steps))]),
    ...(mutant === undefined ? [] : ["--mutant", file("mutant.btm", mutant)]),
    "--results",
    results,
  ]);
  forgetPrinted();
  const exitCode = await main(["check", join(results, "latest", "history.jsonl")]);
  return [readRunManifest(join(results, "latest")), exitCode];
}

function verdictOf({ verdicts }: RunManifest, check: string): string | undefined {
  return verdicts.find(({ name }) => name === check)?.verdict;
}

describe.skipIf(docker.reason !== undefined)(docker.title("the times of real servers"), () => {
  const restart = ["wait 2s", "kill L", "start L"];

  test("stock servers recover in time, also after the workload has ended", async () => {
    const [manifest, exitCode] = await run("--time 20s", [...restart, "end"]);
    expect(verdictOf(manifest, "availability")).toBe("holds");
    expect(verdictOf(manifest, "lone-client")).toBe("holds");
    expect(manifest.verdicts.find(({ name }) => name === "final-agreement")?.vacuous).toBeUndefined();
    expect(manifest.evidence?.recoveries?.length).toBeGreaterThan(0);
    expect(exitCode, stdout).toBe(0);
  });

  test("an election of 30 s does not hold, even if the workload ends long before it", async () => {
    const [manifest, exitCode] = await run(
      "--time 5s",
      ["wait 2s", "reset L", "wait 1s", "end"],
      slowElection,
    );
    // A very busy machine leaves it undecided.
    expect(verdictOf(manifest, "availability")).toMatch(/violated|unknown/);
    expect(exitCode, stdout).not.toBe(0);
  });

  test("only the lone client notices a lost wake-up", async () => {
    const [manifest, exitCode] = await run("--time 10s", [], lostWakeUp);
    expect(verdictOf(manifest, "availability")).toBe("holds");
    expect(verdictOf(manifest, "lone-client"), stdout).toBe("violated");
    expect(exitCode, stdout).toBe(1);
  });
});
