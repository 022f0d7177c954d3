import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { startProcess } from "../../../results/testing/index.ts";
import { installed } from "../index.ts";

const repository = join(import.meta.dirname, "../../..");
let project = "";

/** A user's project with the packed package, the examples that it contains, and the tools that they name. */
beforeAll(async () => {
  const modules = join((await installed()).folder, "node_modules");
  project = mkdtempSync(join(tmpdir(), "zabcheck-examples-"));
  cpSync(join(modules, "zabcheck", "examples"), project, { recursive: true });
  mkdirSync(join(project, "node_modules", "@types"), { recursive: true });
  symlinkSync(join(modules, "zabcheck"), join(project, "node_modules", "zabcheck"));
  for (const name of ["vitest", "node-zookeeper-client", "@types/node", "@types/node-zookeeper-client"])
    symlinkSync(join(repository, "node_modules", name), join(project, "node_modules", name));
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

const tool = (name: string, ...words: readonly string[]) =>
  startProcess(join(repository, "node_modules", ".bin", name), words, project).ended;
const zabcheck = async (words: string) =>
  startProcess((await installed()).zabcheck, words.split(" "), project).ended;

test("the examples have no type errors", async () => {
  const compilerOptions = {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    module: "nodenext",
    target: "esnext",
    lib: ["esnext"],
  };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, include: ["**/*.ts"] }));
  expect(await tool("tsc")).toMatchObject({ code: 0, stdout: "" });
});

test("a user's workload holds, and its check finds its bug, again in `check` and in `replay`", async () => {
  expect(readFileSync(join(project, "counter.ts"), "utf8").trim().split("\n").length).toBeLessThanOrEqual(40);
  const run = "run ./counter.ts --faults partition,kill --time 12s --rate 200 --seed 1";
  expect(await zabcheck(run)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/holds +nothing-lost/),
  });
  for (const words of [
    `${run} --variant any-version`,
    "check latest --workload ./counter.ts",
    "replay latest",
  ].filter((_, at) => sized(at === 0, true)))
    expect(await zabcheck(words)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/VIOLATED +nothing-lost/),
    });
});

test("a user's workload runs on real servers", { tags: "soak" }, async () => {
  const { code, stdout } = await zabcheck("run ./counter.ts --cluster docker --time 3s --rate 100");
  expect(code, stdout).toBe(0);
  expect(stdout).toMatch(/holds +nothing-lost/);
});

test("a plan runs a user's workload", { tags: "soak" }, async () => {
  const { code, stdout } = await zabcheck("nightly plan.json --seed 1");
  expect(code, stdout).toBe(0);
  expect(readdirSync(join(project, "zabcheck-results/nightly-example/latest/runs")).join()).toMatch(
    /counter-embedded-kill/,
  );
});

test("a test gets an ensemble from startEnsemble", async () => {
  const { code, stdout, stderr } = await tool("vitest", "run", "ensemble.test.ts");
  expect(code, stdout + stderr).toBe(0);
});
