import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Verdict } from "../../../checkers/index.ts";
import { readExploration } from "../../../results/index.ts";
import { readPlannedNightlyRun, readSummary } from "../../../results/nightly/index.ts";
import { main } from "../../main.ts";
import { installed } from "../index.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../printed.ts";

/** `refused` names the tests that still fail for a build. Each must go from the list once it passes. */
const builds: readonly { readonly commit: string; readonly refused: readonly string[] }[] = [
  {
    commit: "65e72814",
    refused: ["a run in Docker", "a night's jobs", "a night's summary", "the plan docker", "a triage file"],
  },
  { commit: "23ab3c34", refused: [] },
];

let project: string;

function stored(...path: readonly string[]): string {
  return join(project, ...path);
}

function storedRun(position: number): string {
  const folder = stored("zabcheck-results", "register");
  return join(folder, readdirSync(folder).toSorted()[position]!);
}

function readJson<T>(path: string): T {
  return JSON.parse(readFileSync(path, "utf8")) as T;
}

async function expectExit(codes: readonly number[], ...words: readonly string[]): Promise<void> {
  forgetPrinted();
  const code = await main([...words]);
  process.exitCode = 0;
  expect(codes, stderr).toContain(code);
}

function violated(verdicts: readonly Verdict[]): readonly string[] {
  return verdicts.filter(({ verdict }) => verdict === "violated").map(({ name }) => name);
}

/** A stricter check may find that a short run has shown too little. */
const notViolated = [0, 2];

async function expectPlanOpens(file: string): Promise<void> {
  type Plan = { readonly runs: readonly object[] };
  await expectExit([0], "nightly", stored(file), "--print");
  expect((JSON.parse(stdout) as Plan).runs).toHaveLength(readJson<Plan>(stored(file)).runs.length);
}

/** Returns the command's notes. A checkpoint knows the text of a model's code, so this needs the build. */
async function expectResumes(model: string, ...bounds: readonly string[]): Promise<string> {
  const { zabcheck } = await installed();
  const explore = (...resume: readonly string[]) => {
    const words = ["explore", model, ...bounds, ...resume, "--depth", "7", "--no-keep", "--json"];
    const { status, stdout: json, stderr: notes } = spawnSync(zabcheck, words, { encoding: "utf8" });
    expect(status, notes).toBe(2);
    return { notes, states: (JSON.parse(json) as { readonly distinct: number }).distinct };
  };
  const { notes, states } = explore("--resume", stored("checkpoints", model));
  expect(states).toBeGreaterThan(1);
  expect(states).toBe(explore().states);
  return notes;
}

const tests: { readonly [name: string]: () => unknown } = {
  "a run that holds": () => expectExit(notViolated, "check", storedRun(0)),
  async "a violated run"() {
    const { verdicts } = readJson<{ verdicts: readonly Verdict[] }>(join(storedRun(1), "manifest.json"));
    await expectExit([1], "check", storedRun(1), "--json");
    const { checks } = JSON.parse(stdout) as { readonly checks: readonly Verdict[] };
    expect(violated(checks)).toEqual(expect.arrayContaining([...violated(verdicts), "acknowledged-writes"]));
    await expectExit([1], "replay", storedRun(1), "--results", stored("again"));
  },
  "a history alone": () => expectExit([1], "check", join(storedRun(1), "history.jsonl")),
  "a run in Docker": () =>
    expectExit(notViolated, "check", existsSync(stored("docker-run")) ? stored("docker-run") : storedRun(2)),
  "a night's jobs"() {
    for (const night of ["nightly-small", "nightly-interrupted"])
      expect(readPlannedNightlyRun(stored("zabcheck-results", night, "latest")).jobs).toHaveLength(3);
  },
  "a night's summary"() {
    const summary = readSummary(stored("zabcheck-results", "nightly-small", "latest"));
    expect(summary?.jobs.map(({ verdict }) => String(verdict)).toSorted()).toEqual([
      "holds",
      "violated",
      "violated",
    ]);
  },
  "the plan embedded": () => expectPlanOpens("plan-embedded.json"),
  "the plan docker": () => expectPlanOpens("plan-docker.json"),
  "a triage file": () =>
    expectExit([0], "nightly", stored("plan.json"), "--triage", stored("triage.json"), "--print"),
  async "a schedule"() {
    await expectExit([0], "run", "register", "--schedule", stored("schedule.json"), "--print-schedule");
    expect(JSON.parse(stdout)).toEqual(readJson(stored("schedule.json")));
  },
  async "an exploration"() {
    const directory = stored("zabcheck-results", "explore-zab", "latest");
    expect(violated(readExploration(directory).result.verdicts)).toEqual(["Agreement"]);
    await expectExit([1], "replay", directory);
  },
  "a trace of zab": () => expectExit([1], "replay", stored("zab.trace.json")),
  "a trace of a recipe": () => expectExit([1], "replay", stored("lock.trace.json")),
  async "a checkpoint of an unchanged model"() {
    expect(await expectResumes("two-phase-commit")).not.toContain("starts over");
  },
  "a checkpoint of zab": () => expectResumes("zab", "--transactions", "1", "--failures", "1"),
  "a checkpoint of the lock": () => expectResumes("lock"),
  "a checkpoint of the queue": () => expectResumes("queue"),
};

describe.each(builds)("what $commit stored", ({ commit, refused }) => {
  catchPrinted();
  beforeEach(() => {
    project = mkdtempSync(join(tmpdir(), "zabcheck-stored-"));
    execFileSync("tar", ["-xzf", join(import.meta.dirname, `${commit}.tar.gz`), "-C", project]);
  });
  afterEach(() => rmSync(project, { recursive: true }));

  for (const [name, open] of Object.entries(tests)) {
    if (refused.includes(name)) test.fails(`does not open yet: ${name}`, open);
    else test(`opens: ${name}`, open);
  }
});
