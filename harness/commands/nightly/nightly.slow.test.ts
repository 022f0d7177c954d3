import { spawnSync } from "node:child_process";
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { Random } from "../../../model/random.ts";
import { nightlyFiles, nightlyRunsOfPlan, type NightlySummary } from "../../../results/nightly/index.ts";
import { nightlyOutput } from "../../../results/schemas/testing/index.ts";
import { installedCommand } from "../../testing/index.ts";
import { checkNightlyRun, killRepeatedly } from "../../nightly/testing/kills.ts";

let command: readonly string[] = [];
let results = "";
beforeAll(async () => {
  command = await installedCommand();
});
beforeEach(() => (results = mkdtempSync(join(tmpdir(), "zabcheck-nightly-"))));
afterEach(() => rmSync(results, { recursive: true, force: true }));
afterAll(() => undefined);

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

async function zabcheck(words: readonly string[], prefix: readonly string[] = []): Promise<Ended> {
  const [program = "", ...rest] = [...prefix, ...command, ...words];
  const child = spawn(program, rest, { stdio: ["ignore", "pipe", "pipe"] });
  let [stdout, stderr] = ["", ""];
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const code = await new Promise<number | null>((resolve) => child.once("close", resolve));
  return { code, stdout, stderr };
}

function planFile(plan: object, name = "small.json"): string {
  const path = join(results, name);
  writeFileSync(path, JSON.stringify(plan));
  return path;
}

const quick = { workloads: ["register"], time: "3s", rate: 200, clients: 4 };

test("a nightly run leaves a page, a summary, JUnit and Markdown; the next one says what is new, what is known and what is gone", async () => {
  // Long enough, and at a high enough rate, to fail with any seed (12 of 12 did).
  const failing = { ...quick, time: "30s", rate: 100, faults: ["partition"] };
  const defect = { ...failing, seeds: [1], variant: "commit-without-quorum" };
  const explorations = [{ model: "die-hard", time: "30s" }];
  const plan = planFile({ runs: [{ ...quick, faults: ["kill"], seeds: [5] }, defect], explorations });
  const words = ["nightly", plan, "--results", results, "--json"];
  const first = await zabcheck(words);
  expect(first.code, first.stderr).toBe(1);
  const output = JSON.parse(first.stdout) as { directory: string; summary: NightlySummary };
  expect(nightlyOutput.safeParse(output).error).toBeUndefined();
  const { summary, directory } = output;
  expect(summary.jobs.map(({ status, verdict }) => `${status} ${verdict}`)).toEqual([
    "done violated",
    "done holds",
    "done violated",
  ]);
  expect(
    summary.failures.some(({ where }) => where === "register on embedded with commit-without-quorum"),
  ).toBe(true);
  expect(summary.failures.every(({ isNew }) => isNew)).toBe(true);
  for (const name of ["page", "markdown", "junit", "summary", "journal"] as const)
    expect(existsSync(join(directory, nightlyFiles[name]))).toBe(true);
  for (const { directory: run } of summary.jobs) {
    expect(existsSync(join(directory, run ?? "missing", "report.html"))).toBe(true);
  }
  // The command in the summary reproduces the failure.
  const again = summary.failures.find(({ where }) => where.includes("commit-without-quorum"))!.jobs[0]!
    .command;
  const repeated = await zabcheck([...again.split(" ").slice(1), "--results", join(results, "again")]);
  expect(repeated.code, repeated.stderr).toBe(1);

  writeFileSync(plan, JSON.stringify({ runs: [{ ...quick, faults: ["kill"], seeds: [6] }], explorations }));
  const second = await zabcheck(words);
  const { summary: later } = JSON.parse(second.stdout) as { summary: NightlySummary };
  expect(later.comparedWith).toBe(summary.startedAt);
  expect(later.failures.map(({ where, isNew }) => [where, isNew])).toEqual([["the model die-hard", false]]);
  // This nightly run did not look for the defect.
  expect(later.gone).toEqual([]);
  expect(nightlyRunsOfPlan(results, "small")).toHaveLength(2);
});

test("refuses an invalid plan, and one that is already running", { tags: "soak" }, async () => {
  const plan = planFile({ runs: [{ ...quick, faults: ["kil"] }] });
  const refused = await zabcheck(["nightly", plan, "--results", results]);
  expect([refused.code, refused.stdout]).toEqual([64, ""]);
  expect(refused.stderr).toMatch(/small\.json: runs\[0\]: unknown fault 'kil'/);
  // Enough jobs that the nightly run cannot end before it is interrupted.
  writeFileSync(plan, JSON.stringify({ runs: [{ ...quick, faults: ["kill"], seeds: 300 }] }));
  const [program, ...rest] = [...command, "nightly", plan, "--results", results];
  const first = spawn(program, rest, { stdio: "ignore" });
  const over = new Promise((resolve) => first.once("exit", resolve));
  while (!existsSync(join(nightlyRunsOfPlan(results, "small")[0] ?? "", nightlyFiles.journal)))
    await sleep(50);
  const second = await zabcheck(["nightly", plan, "--results", results]);
  expect([second.code, second.stderr]).toEqual([70, expect.stringMatching(/is running the plan 'small'/)]);
  first.kill("SIGINT");
  expect(await over).toBe(2);
});

test("the command that is printed for a plan is the plan", async () => {
  const { stdout, code } = await zabcheck(["nightly", "docker", "--time", "2h", "--print"]);
  expect(code).toBe(0);
  const printed = planFile(JSON.parse(stdout) as object, "docker.json");
  expect(await zabcheck(["nightly", printed, "--print"])).toMatchObject({ code: 0, stdout });
});

/** A small file system in a mount namespace. It disappears with the process. */
const tinyDisk = (mebibytes: number): readonly string[] => [
  ...["unshare", "--map-root-user", "--mount", "sh", "-c"],
  `mount -t tmpfs -o size=${mebibytes}m none "$0" && exec "$@"`,
];

const canMount = spawnSync("unshare", ["--map-root-user", "--mount", "true"]).status === 0;

test.skipIf(!canMount)(
  "a full disk ends the plan in good order, with a summary (if this user may mount a file system)",
  async () => {
    const disk = mkdtempSync(join(tmpdir(), "zabcheck-tiny-"));
    const plan = planFile({ runs: [{ ...quick, faults: ["none"] }] });
    try {
      const { code, stdout, stderr } = await zabcheck(
        ["nightly", plan, "--results", disk],
        [...tinyDisk(8), disk],
      );
      expect(code, stderr).toBe(70);
      expect(stdout).toMatch(
        /The disk is full: 1 job was not run. Free some\s+space, and resume it\.\n.*\nnext: +zabcheck nightly /,
      );
    } finally {
      rmSync(disk, { recursive: true, force: true });
    }
  },
);

test("a plan that is killed at any moment resumes and repeats nothing", { tags: "soak" }, async () => {
  const plan = planFile({ runs: [{ ...quick, faults: ["kill,pause"], seeds: 5 }] });
  const random = new Random(20);
  const report = await killRepeatedly({ command, plan, results, kills: 4, random, withinMs: 6000 });
  expect(report.kills).toBe(4);
  const last = await zabcheck(["nightly", plan, "--results", results]);
  expect([0, 2]).toContain(last.code);
  const nightlyRuns = nightlyRunsOfPlan(results, "small");
  for (const nightlyRun of nightlyRuns) await checkNightlyRun(nightlyRun);
  expect(readdirSync(nightlyRuns.at(-1)!)).toContain(nightlyFiles.page);
  expect(readFileSync(join(nightlyRuns.at(-1)!, nightlyFiles.journal), "utf8")).toContain('"finished"');
});

test("gives the user's build and settings to every run of the plan docker", async () => {
  const { stdout } = await zabcheck([
    "nightly",
    "docker",
    "--image",
    "my/zk",
    "--set",
    "snapCount=50",
    "--jvm=-Xmx1g",
    "--print",
  ]);
  const { runs } = JSON.parse(stdout) as { readonly runs: readonly object[] };
  for (const run of runs) expect(run).toMatchObject({ image: "my/zk", set: { snapCount: "50" } });
  expect(stdout).not.toContain("releases");
  expect(runs).toContainEqual(expect.objectContaining({ jvm: ["-Xmx1g"] }));
});

test(
  "random walks of a model fail a nightly run if they find a counterexample, and pass otherwise",
  { tags: "soak" },
  async () => {
    const options = { simulate: true, walks: 200 };
    const plan = planFile({
      explorations: ["die-hard", "two-phase-commit"].map((model) => ({ model, options })),
    });
    const { code, stdout } = await zabcheck(["nightly", plan, "--seed", "1", "--results", results, "--json"]);
    const { summary } = JSON.parse(stdout) as { summary: NightlySummary };
    expect(code).toBe(1);
    expect(summary.jobs).toMatchObject([
      { status: "done", verdict: "violated" },
      { status: "done", verdict: "holds" },
    ]);
  },
);
