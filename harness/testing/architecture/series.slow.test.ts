import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { filesBelow } from "../../../clusters/index.ts";

const root = join(import.meta.dirname, "../../..");

/** Asks vitest itself, so that this test cannot read a pattern differently. */
function listed(...projects: readonly string[]): readonly { file: string; projectName: string }[] {
  const words = ["vitest", "list", ...projects.map((name) => `--project=${name}`), "--filesOnly", "--json"];
  return JSON.parse(execFileSync("npx", words, { cwd: root, encoding: "utf8" })) as ReturnType<typeof listed>;
}

test("every test file is in the gate, the release series or the soak", () => {
  const files = ["model", "checkers", "clusters", "results", "harness"]
    .flatMap((name) => [...filesBelow(join(root, name))])
    .filter((file) => file.endsWith(".test.ts"));
  const inProjects = listed("fast", "slow", "release", "soak-*").map(({ file }) => file);
  expect(new Set(inProjects)).toEqual(new Set(files));
});

test("a long series runs only if it is named", () => {
  expect(new Set(listed().map(({ projectName }) => projectName))).toEqual(new Set(["fast", "slow"]));
});

test("the release series takes at most two hours, by its recorded durations", () => {
  const record = readFileSync(join(root, "harness/testing/release-seconds.json"), "utf8");
  const seconds = JSON.parse(record) as Record<string, number>;
  const files = listed("release").map(({ file }) => relative(root, file));
  expect(new Set(Object.keys(seconds)), "`.ci/run release FOLDER` records them").toEqual(new Set(files));
  expect(Object.values(seconds).reduce((sum, each) => sum + each, 0)).toBeLessThan(2 * 3600);
});
