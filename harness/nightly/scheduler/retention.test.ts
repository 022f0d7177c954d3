import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { RunManifest } from "../../../results/index.ts";
import { manifest } from "../testing/jobs.ts";
import { writeNightlyRun } from "./nightly-file.ts";
import { retain } from "./retention.ts";
import * as fc from "fast-check";

let results = "";
beforeEach(() => (results = mkdtempSync(join(tmpdir(), "zabcheck-retention-"))));
afterEach(() => rmSync(results, { recursive: true, force: true }));

const now = Date.UTC(2026, 5, 1);
const day = 86_400_000;

/** A run of a nightly run that was `daysAgo`, with a history of this size. */
function keep(name: string, daysAgo: number, change: Partial<RunManifest> = {}, bytes = 1000): string {
  const startedAt = new Date(now - daysAgo * day).toISOString();
  const stamp = startedAt.replace(/\.\d+Z$/, "Z").replaceAll(/[-:]/g, "");
  const nightlyRun = join(results, "nightly-test", `${stamp}-1`);
  const run = join(nightlyRun, "runs", name, "register", `${stamp}-7`);
  mkdirSync(run, { recursive: true });
  mkdirSync(join(nightlyRun, "logs"), { recursive: true });
  const verdicts = [{ name: "order", verdict: change.outcome ?? "holds", detail: "" }];
  writeFileSync(join(run, "manifest.json"), JSON.stringify(manifest({ startedAt, verdicts, ...change })));
  writeFileSync(join(run, "history.jsonl"), "x".repeat(bytes));
  for (const file of ["summary.json", "journal.jsonl", join("logs", `${name}.log`)])
    writeFileSync(join(nightlyRun, file), "");
  return run;
}

const violated: Partial<RunManifest> = { outcome: "violated" };
const failing: readonly (readonly [string, Partial<RunManifest>])[] = [
  ["a violated run", violated],
  ["a run that was cut off", { status: "running", outcome: null }],
  ["a replay", { origin: { kind: "replay", of: "elsewhere" } }],
  ["a run that was shrunk", { origin: { kind: "shrink", of: "elsewhere" } }],
];

for (const [name, change] of failing) {
  test(`${name} of the newest nightly run stays, however old it is and however little may be kept`, () => {
    const run = keep("job", 1000, change);
    expect(retain(results, "test", { days: 1, size: 1 }, now).runs).toBe(0);
    expect(existsSync(run)).toBe(true);
  });
}

test.each([
  [{}, true],
  [{ keep: { size: "1g" } }, false],
])("a violation of a nightly run with the plan %j stays beyond the size: %s", (written, stays) => {
  const [old] = [keep("old", 2, violated), keep("new", 1)];
  const directory = join(old, "../../../..");
  const startedAt = new Date(now).toISOString();
  writeNightlyRun({ directory, zabcheck: "1", name: "test", seed: 1, startedAt, written, jobs: [] } as never);
  retain(results, "test", { size: 1 }, now);
  expect(existsSync(old)).toBe(stays);
});

test("deletes old passing runs, and keeps the results of their nightly runs", () => {
  const [old, young] = [keep("old", 31), keep("young", 29)];
  expect(retain(results, "test", { days: 30 }, now)).toMatchObject({ runs: 1 });
  expect([existsSync(old), existsSync(young)]).toEqual([false, true]);
  const nightlyRun = join(old, "..", "..", "..", "..");
  for (const file of ["summary.json", "journal.jsonl", join("logs", "old.log")])
    expect(existsSync(join(nightlyRun, file))).toBe(true);
});

test("to fit the size, it deletes passing runs first, then undecided ones, and old violations last", () => {
  const runs = [violated, { outcome: "unknown" } as const, {}, {}].map((change, i) =>
    keep(`run-${i}`, 9 - i, change, 100_000),
  );
  const left = [350_000, 250_000, 150_000, 0].map((size) => {
    retain(results, "test", { size }, now);
    return runs.map((run) => Number(existsSync(run))).join("");
  });
  expect(left).toEqual(["1101", "1100", "1000", "0000"]);
});

test("does not touch other plans, other runs and running jobs", () => {
  const run = keep("job", 100);
  expect(retain(results, "other", { days: 1, size: 0 }, now).runs).toBe(0);
  expect(retain(results, "test", { days: 1, size: 0 }, now, () => true).runs).toBe(0);
  expect(existsSync(run)).toBe(true);
  expect(retain(results, "test", {}, now).runs).toBe(0);
  expect(existsSync(run)).toBe(true);
});

test("never deletes the newest violations, and the rest always fits", async () => {
  const run = fc.record({
    daysAgo: fc.integer({ min: 0, max: 60 }),
    fails: fc.boolean(),
    bytes: fc.integer({ min: 0, max: 5000 }),
  });
  const kept = fc.record({
    days: fc.integer({ min: 1, max: 50 }),
    size: fc.integer({ min: 0, max: 30_000 }),
  });
  await fc.assert(
    fc.property(fc.array(run, { maxLength: 8 }), kept, (runs, keeping) => {
      rmSync(results, { recursive: true, force: true });
      const made = runs.map(({ daysAgo, fails, bytes }, i) => ({
        daysAgo,
        fails,
        bytes,
        path: keep(`job-${i}`, daysAgo, fails ? violated : {}, bytes),
      }));
      retain(results, "test", keeping, now);
      const left = made.filter(({ path }) => existsSync(path));
      const newest = Math.min(...made.map(({ daysAgo }) => daysAgo));
      const spared = made.filter(({ fails, daysAgo }) => fails && daysAgo === newest);
      expect(left).toEqual(expect.arrayContaining(spared));
      const passed = left.filter(({ fails }) => !fails);
      expect(passed.every(({ daysAgo }) => daysAgo <= keeping.days)).toBe(true);
      const rest = left.filter((each) => !spared.includes(each));
      expect(rest.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThanOrEqual(keeping.size);
    }),
    { numRuns: 40 },
  );
});
