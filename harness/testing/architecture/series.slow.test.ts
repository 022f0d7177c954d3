import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { filesBelow } from "../../../clusters/index.ts";

const root = join(import.meta.dirname, "../../..");

/** Asks vitest itself, so that this test cannot read a pattern differently. */
function listed(...projects: readonly string[]): readonly { file: string; projectName: string }[] {
  const words = ["vitest", "list", ...projects.map((name) => `--project=${name}`), "--filesOnly", "--json"];
  return JSON.parse(execFileSync("npx", words, { cwd: root, encoding: "utf8" })) as ReturnType<typeof listed>;
}

test("every test file is fast, in the release series, or only in the soak", () => {
  const files = ["model", "checkers", "clusters", "results", "harness"]
    .flatMap((name) => [...filesBelow(join(root, name))])
    .filter((file) => file.endsWith(".test.ts"));
  const inProjects = listed("fast", "release", "soak-servers").map(({ file }) => file);
  expect(inProjects.sort()).toEqual(files.sort());
});

test("a long series runs only if it is named", () => {
  expect(new Set(listed().map(({ projectName }) => projectName))).toEqual(new Set(["fast", "slow"]));
});

test("the workflow has a job for every shard of the release series", () => {
  const workflow = readFileSync(join(root, ".github/workflows/nightly.yml"), "utf8");
  const shards = [...workflow.matchAll(/^ +- release --shard=(\S+)$/gm)].map(([, shard]) => shard);
  expect(shards).not.toEqual([]);
  expect(shards).toEqual(shards.map((_, at) => `${at + 1}/${shards.length}`));
});
