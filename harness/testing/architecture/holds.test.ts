import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const repository = join(import.meta.dirname, "../../..");
const folders = ["checkers", "harness/run", "harness/workloads", "harness/commands/check"];
/** Their algorithms say whether they have found an order. `conclude` then makes the verdict. */
const notVerdicts =
  /^checkers\/histories\/(?:linearizability|recipes\/sweeps)\/|\.(?:test|bench)\.ts$|\/testing\//;

test("one function says that a history holds, and one that a model does", () => {
  const files = folders.flatMap((folder) =>
    readdirSync(join(repository, folder), { recursive: true, encoding: "utf8" }).map((path) =>
      join(folder, path),
    ),
  );
  const writers = files.filter((file) => {
    if (!file.endsWith(".ts") || notVerdicts.test(file)) return false;
    const code = readFileSync(join(repository, file), "utf8").replaceAll(/`[^`]*`/g, "");
    return /\bverdict:[^,;|\n]*"holds"|\bvacuous: true/.test(code);
  });
  expect(writers.toSorted()).toEqual([
    "checkers/models/exploration/findings/decide.ts",
    "checkers/verdicts/conclude.ts",
  ]);
});
