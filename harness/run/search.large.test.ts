import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { packagePath } from "../../clusters/index.ts";
import { readRunManifest } from "../../results/index.ts";
import { run } from "./library.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-searches-"));
afterAll(() => rmSync(results, { recursive: true }));
const program = `${process.execPath} ${packagePath("examples/programs/node_lock.mjs")}`;
const lock = { workload: "lock", program, results };

test("finds a repeated create, with a schedule that fails again and that the correct lock survives", async () => {
  const wrong = { ...lock, program: `${program} repeats-create` };
  const { verdict, directory } = await run(wrong);
  expect(verdict).toBe("violated");
  expect(readRunManifest(directory).search?.faults.join()).toMatch(/^lose create reply/);
  expect((await run({ ...wrong, schedule: directory })).verdict).toBe("violated");
  expect((await run({ ...lock, schedule: directory })).verdict).toBe("holds");
});

test("the correct lock survives the search", async () => {
  expect((await run(lock)).verdict).toBe("holds");
});
