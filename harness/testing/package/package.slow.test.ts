import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { deadLinksOf, documentsIn } from "../documents/links.ts";
import { installed } from "../index.ts";

const execute = promisify(execFile);
let folder = "";
const storedRun = join("short", "register", "latest");

async function run(command: string, words: readonly string[], cwd: string): Promise<string> {
  try {
    return (await execute(command, [...words], { cwd, encoding: "utf8", maxBuffer: 1 << 24 })).stdout;
  } catch (error) {
    const { stdout, stderr } = error as { stdout: string; stderr: string };
    throw new Error(`${command} ${words.join(" ")}\n${stdout}\n${stderr}`, { cause: error });
  }
}

/** A user's project in which the package is installed, with one short run. */
beforeAll(async () => {
  const { folder: project } = await installed();
  folder = mkdtempSync(join(tmpdir(), "zabcheck-package-"));
  // The bundle would hide which modules a command loads.
  cpSync(join(project, "node_modules"), join(folder, "node_modules"), {
    recursive: true,
    verbatimSymlinks: true,
    filter: (path) => !path.endsWith(join("dist", "bundle")),
  });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "consumer", type: "module" }));
  await run(
    join(folder, "node_modules", ".bin", "zabcheck"),
    ["run", "register", "--time", "1s", "--seed", "1", "--results", "short"],
    folder,
  );
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test("the installed command runs", async () => {
  const zabcheck = join(folder, "node_modules", ".bin", "zabcheck");
  expect(await run(zabcheck, ["--version"], folder)).toMatch(/^\d+\.\d+\.\d+\n$/);
  expect(await run(zabcheck, ["run", "--help"], folder)).toContain("--faults");
});

test("every link of the documents works in the package", () => {
  const documents = documentsIn(join(folder, "node_modules", "zabcheck"));
  expect(documents.length).toBeGreaterThan(50);
  expect(documents.flatMap(deadLinksOf)).toEqual([]);
});

/** The modules that a command loads, from V8's coverage: "zabcheck/dist/harness/cli.js". */
async function loadedBy(...words: readonly string[]): Promise<readonly string[]> {
  const zabcheck = join(folder, "node_modules", ".bin", "zabcheck");
  const coverage = mkdtempSync(join(folder, "coverage-"));
  await run("env", [`NODE_V8_COVERAGE=${coverage}`, zabcheck, ...words], folder);
  return readdirSync(coverage).flatMap((name) => {
    const { result } = JSON.parse(readFileSync(join(coverage, name), "utf8")) as {
      readonly result: readonly { readonly url: string }[];
    };
    return result
      .map(({ url }) => url.replace(/^.*\/node_modules\//, ""))
      .filter((url) => !url.startsWith("node:"));
  });
}

test("a small check loads only what it needs", async () => {
  const lines = [
    { format: "zabcheck-history", version: 1 },
    { index: 0, time: 0, process: 0, type: "invoke", f: "read", value: null },
    { index: 1, time: 1, process: 0, type: "ok", f: "read", value: null },
    { index: 2, time: 2, process: 1, type: "invoke", f: "read", value: null },
    { index: 3, time: 3, process: 1, type: "ok", f: "read", value: null },
  ];
  writeFileSync(join(folder, "history.jsonl"), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  const loaded = await loadedBy("check", "history.jsonl", "--as", "register");
  expect(loaded).toContain("zabcheck/dist/checkers/histories/linearizability/linearizable.js");
  const packages = new Set(loaded.map((url) => url.split("/")[0]));
  expect([...packages]).toEqual(["zabcheck", "commander", "@exodus"]);
  const moduleNames = new Set(loaded.map((url) => /^zabcheck\/dist\/(.*)\/[^/]*$/.exec(url)?.[1]));
  for (const heavy of [
    "model/zab",
    "checkers/models/exploration/search",
    "checkers/histories/zookeeper/scan",
    "clusters",
    "results",
    "harness/commands/explore",
  ])
    expect([...moduleNames]).not.toContain(heavy);
  for (const reader of ["jepsen-log", "jepsen-maps", "etcd-report"])
    expect(loaded).not.toContain(`zabcheck/dist/checkers/histories/readers/${reader}.js`);
});

test("a check of ZooKeeper's guarantees loads neither models nor other checkers", async () => {
  const text = readFileSync(join(folder, storedRun, "history.jsonl"), "utf8");
  writeFileSync(join(folder, "own.jsonl"), text.replace(/"as":"[^"]*"/, '"as":"zookeeper"'));
  const loaded = await loadedBy("check", "own.jsonl");
  expect(loaded).toContain("zabcheck/dist/checkers/histories/zookeeper/check.js");
  const heavy = /\/(?:specification|recipes|exploration|linearizability|clusters)\//;
  expect(loaded.filter((url) => heavy.test(url))).toEqual([]);
  const forOtherFiles = /\/(?:edn|detect|event-list)\.js$/;
  expect(loaded.filter((url) => forOtherFiles.test(url))).toEqual([]);
});

test("a small exploration loads neither the checkers of histories nor the bundler", async () => {
  const loaded = await loadedBy("explore", "two-phase-commit", "--results", "explored");
  expect(loaded).toContain("zabcheck/dist/checkers/models/exploration/explore.js");
  expect(
    loaded.filter((url) => /^rolldown|\/checkers\/histories\/(?:zookeeper|linearizability)\//.test(url)),
  ).toEqual([]);
});

test("--version loads no command", async () => {
  const loaded = await loadedBy("--version");
  expect(loaded).toContain("zabcheck/dist/harness/main.js");
  expect(loaded.filter((url) => /\/harness\/commands\/(?!index)/.test(url))).toEqual([]);
});

test("the verdict on a stored run needs neither Docker's client nor the libraries that draw charts", async () => {
  const packages = new Set((await loadedBy("check", storedRun)).map((url) => url.split("/")[0]));
  expect([...packages]).toContain("zabcheck");
  for (const heavy of ["dockerode", "rolldown"]) expect([...packages]).not.toContain(heavy);
});

test("the installed command runs an ensemble and stores the run in the current folder", async () => {
  const zabcheck = join(folder, "node_modules", ".bin", "zabcheck");
  const stdout = await run(
    zabcheck,
    ["run", "register", "--time", "10s", "--seed", "1", "--faults", "kill", "--json"],
    folder,
  );
  const { verdict, directory } = JSON.parse(stdout) as { verdict: string; directory: string };
  expect(verdict).toBe("holds");
  expect(directory.startsWith(join(folder, "zabcheck-results", "register"))).toBe(true);
});

test("a user's own specification checks a history in 20 lines", async () => {
  const source = `import { linearizable } from "zabcheck/checkers";
import { HistoryBuilder } from "zabcheck/model";

// A dispenser of tickets: take -> 1, 2, 3, ...; put back gives back the last one.
const tickets = {
  name: "tickets",
  initial: 0,
  key: String,
  step: (given, { f, result }) => {
    if (f === "put-back") return given > 0 ? [given - 1] : [];
    return result === undefined || result === given + 1 ? [given + 1] : [];
  },
};
const two = () => new HistoryBuilder().invoke(0, "take").invoke(1, "take");
const good = two().ok(1, 1).ok(0, 2).invoke(0, "put-back").ok(0).invoke(1, "take").ok(1, 2);
const bad = two().ok(0, 2).ok(1, 2);
for (const { events } of [good, bad]) {
  const { verdict, violation } = linearizable(events, tickets);
  console.log(verdict, violation?.summary ?? "");
}
`;
  expect(source.trim().split("\n").length).toBeLessThanOrEqual(22);
  writeFileSync(join(folder, "tickets.js"), source);
  const [first, second] = (await run(process.execPath, ["tickets.js"], folder)).split("\n");
  expect(first).toBe("holds ");
  expect(second).toMatch(/^violated take null -> 2 .* can't be explained together with take null -> 2/);
});
