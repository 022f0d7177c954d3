import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { filesBelow } from "../clusters/index.ts";

const root = join(import.meta.dirname, "..");

/** Asks vitest itself, so that this test cannot read a pattern differently. */
function listed(...options: readonly string[]): readonly { file: string; projectName: string }[] {
  const words = ["vitest", "list", ...options, "--filesOnly", "--json"];
  return JSON.parse(execFileSync("npx", words, { cwd: root, encoding: "utf8" })) as ReturnType<typeof listed>;
}

const release = listed("--config", "vitest.release.config.ts");

test("every long test file is in exactly one part of the release series, or only in the soak", () => {
  const soak = listed("--config", "vitest.soak.config.ts", "--project", "servers");
  const longFiles = ["model", "checkers", "clusters", "results", "harness"]
    .flatMap((name) => [...filesBelow(join(root, name))])
    .filter((file) => /\.\w+\.test\.ts$/.test(file));
  expect([...release, ...soak].map(({ file }) => file).sort()).toEqual(longFiles.sort());
});

test("the workflow has a job for every part", () => {
  const workflow = readFileSync(join(root, ".github/workflows/nightly.yml"), "utf8");
  const jobs = [...workflow.matchAll(/^ +- release (\S+)$/gm)].map(([, part]) => part);
  expect(new Set(jobs)).toEqual(new Set(release.map(({ projectName }) => projectName)));
});
