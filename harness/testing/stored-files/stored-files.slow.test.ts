import { execFileSync, spawnSync } from "node:child_process";
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import { readExploration, readRunManifest } from "../../../results/index.ts";
import { type NightlySummary, readPlannedNightlyRun, readSummary } from "../../../results/nightly/index.ts";
import { main } from "../../main.ts";
import { specOfRun } from "../../run/stored-spec.ts";
import { installed } from "../index.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../printed.ts";

const builds = ["65e72814", "23ab3c34", "23f93f1b", "1.2.0"];

let project: string;

function stored(...path: readonly string[]): string {
  return join(project, ...path);
}

function storedRun(position: number): string {
  const folder = stored("zabcheck-results", "register");
  return join(folder, readdirSync(folder).toSorted()[position]!);
}

function dockerRun(): string {
  return existsSync(stored("docker-run")) ? stored("docker-run") : storedRun(2);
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

/** Runs a plan beside the stored nights. Its jobs are processes of the build. */
async function nightAfter(exitCode: number, plan: string, ...options: readonly string[]) {
  const { zabcheck } = await installed();
  const words = ["nightly", plan, "--seed", "1", "--json", ...options];
  const {
    status,
    stdout: json,
    stderr: notes,
  } = spawnSync(zabcheck, words, { cwd: project, encoding: "utf8" });
  expect(status, notes).toBe(exitCode);
  expect(notes).not.toContain("left out");
  return JSON.parse(json) as { readonly directory: string; readonly summary: NightlySummary };
}

const tests: { readonly [name: string]: () => unknown } = {
  "a run that holds": () => expectExit(notViolated, "check", storedRun(0)),
  async "a violated run"() {
    const { verdicts } = readJson<{ verdicts: readonly Verdict[] }>(join(storedRun(1), "manifest.json"));
    await expectExit([1], "check", storedRun(1), "--json");
    const { checks } = JSON.parse(stdout) as { readonly checks: readonly Verdict[] };
    expect(violated(checks)).toEqual(expect.arrayContaining([...violated(verdicts), "acknowledged-writes"]));
    await expectExit([1], "replay", storedRun(1), "--results", stored("again"), "--json");
    expect(JSON.parse(stdout)).toMatchObject({ replay: { sameIncident: true } });
  },
  "a history alone": () => expectExit([1], "check", join(storedRun(1), "history.jsonl")),
  async "a violated run, to shrink it"() {
    await expectExit([1], "shrink", storedRun(1), "--time", "5s", "--results", stored("again"), "--json");
    expect(JSON.parse(stdout)).toMatchObject({ shrink: { incident: "lost write" } });
  },
  // The sample of 65e72814 lacks the servers' files, so the checks that need them are unknown.
  "a run in Docker": () => expectExit(notViolated, "check", dockerRun()),
  async "the patches, failpoints and options of a run in Docker"() {
    const manifest = readRunManifest(dockerRun());
    expect(manifest.build?.patches?.loaded).toContain("kept-ack");
    expect(manifest.failpoints?.run.tested).toBeGreaterThan(0);
    // `replay` and `shrink` start their servers from these.
    expect(await specOfRun(manifest, dockerRun(), { yes: true })).toMatchObject({ patches: "all" });
  },
  async "a run's page"() {
    for (const directory of [storedRun(1), dockerRun()]) {
      await expectExit([0], "serve", directory, "--report");
      expect(existsSync(join(directory, "report.html"))).toBe(true);
    }
  },
  async "the list of results"() {
    await expectExit([0], "serve", "--results", stored("zabcheck-results"), "--static", stored("site"));
    type Entry = { readonly kind: string; readonly problem?: string };
    const { entries } = readJson<{ readonly entries: readonly Entry[] }>(stored("site", "index.json"));
    expect(entries.flatMap(({ problem }) => problem ?? [])).toEqual([]);
    expect(entries.filter(({ kind }) => kind === "nightly")).toMatchObject([
      { state: "interrupted" },
      { state: "ended", outcome: "violated" },
    ]);
  },
  async "a night, to compare the next one with"() {
    const { startedAt } = readSummary(stored("zabcheck-results", "nightly-small", "latest"))!;
    const { summary } = await nightAfter(1, "plan.json");
    expect(summary).toMatchObject({ comparedWith: startedAt, gone: [] });
    expect(summary.failures.map(({ title }) => title)).toEqual(
      expect.arrayContaining(["NotSolved", "lost write"]),
    );
    expect(summary.failures.filter(({ isNew, since }) => isNew || since !== startedAt)).toEqual([]);
  },
  async "an interrupted night, to resume it"() {
    const begun = realpathSync(stored("zabcheck-results", "nightly-interrupted", "latest"));
    const ended = readSummary(begun)!.jobs.filter(({ status }) => status === "done");
    const { directory, summary } = await nightAfter(1, "plan-interrupted.json");
    expect(realpathSync(directory)).toBe(begun);
    expect(summary.ending).toBe("finished");
    expect(ended).not.toEqual([]);
    expect(summary.jobs).toEqual(expect.arrayContaining([...ended]));
  },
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

  async "a triage file, to accept a night's failures"() {
    // The entries expire, and this test must not.
    const entries = readJson<readonly object[]>(stored("triage.json"));
    writeFileSync(
      stored("lasting.json"),
      JSON.stringify(entries.map((each) => ({ ...each, until: "2999-01-01" }))),
    );
    const { summary } = await nightAfter(0, "plan.json", "--triage", "lasting.json");
    expect(new Set(summary.failures.map(({ title }) => title))).toEqual(new Set(["OPS-7"]));
    expect(summary.triage).toMatchObject({ suggested: [], expired: [], unmatched: [] });
  },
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

/** These start jobs or explorations. The gate's tests open files of the same formats. */
const longTests: ReadonlySet<string> = new Set([
  "a night, to compare the next one with",
  "an interrupted night, to resume it",
  "a triage file, to accept a night's failures",
  "a checkpoint of zab",
  "a checkpoint of the lock",
  "a checkpoint of the queue",
]);

describe.each(builds)("what %s stored", (build) => {
  catchPrinted();
  beforeEach(() => {
    project = mkdtempSync(join(tmpdir(), "zabcheck-stored-"));
    execFileSync("tar", ["-xzf", join(import.meta.dirname, `${build}.tar.gz`), "-C", project]);
  });
  afterEach(() => rmSync(project, { recursive: true }));

  for (const [name, open] of Object.entries(tests).filter(([each]) => sized(!longTests.has(each), true)))
    test(`opens: ${name}`, open);
});
