import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { findRun } from "../../../results/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, expectSameWhenChecked, forgetPrinted, stderr, stdout } from "../../testing/printed.ts";
import { counterexampleOf, mistakes } from "../../run/traces/testing/index.ts";

catchPrinted();
const results = mkdtempSync(join(tmpdir(), "zabcheck-trace-"));
afterAll(() => rmSync(results, { recursive: true }));
const [file, history] = [join(results, "t.json"), join(results, "model.jsonl")];

function zabcheck(...words: readonly string[]): Promise<number> {
  forgetPrinted();
  return main([...words, "--results", results]);
}

test("a counterexample has one verdict in the model, in its history, on an ensemble and in the stored run", async () => {
  for (const words of [
    ["explore", "leader-election", "--variant", "keeps-leadership", "--trace", file, "--history", history],
    ["replay", file, "--cluster", "embedded"],
    ["replay", "latest"],
  ]) {
    expect(await zabcheck(...words)).toBe(1);
    expect(stdout).toMatch(/^VIOLATED +OneLeader/m);
  }
  expect(stdout).toMatch(/^holds +same-history/m);
  await expectSameWhenChecked(findRun("latest", results));
  expect(await main(["check", history])).toBe(1);
  expect(stdout).toMatch(/^VIOLATED +OneLeader/m);
  expect(await zabcheck("shrink", "latest")).toBe(64);
  for (const schedule of [file, "latest"]) {
    expect(await zabcheck("run", "leader-election", "--schedule", schedule)).toBe(64);
    expect(stderr).toContain("zabcheck replay");
  }
});

test("a replay does not pass if its history ends before the violation shows", async () => {
  const { trace } = await counterexampleOf("leader-election", "no-protection");
  const counterexample = {
    ...trace.counterexample,
    trap: "cut",
    steps: trace.counterexample.steps.slice(0, -1),
  };
  writeFileSync(file, JSON.stringify({ ...trace, counterexample }));
  expect(await zabcheck("replay", file, "--cluster", "embedded")).toBe(2);
  expect(stdout).toContain("the history does not show");
});

test("a recipe without claims gets the model's verdict", async () => {
  const { trace } = await counterexampleOf(...mistakes.find(([name]) => name === "unique-ids")!);
  writeFileSync(file, JSON.stringify(trace));
  expect(await zabcheck("replay", file, "--cluster", "embedded")).toBe(1);
  expect(stdout).toContain(`VIOLATED  ${trace.counterexample.property}`);
  await expectSameWhenChecked(findRun("latest", results));
});

test.each([
  [{ variant: null }, "the model has changed"],
  [{ module: "file:///model.ts" }, "only those of zookeeper and of the built-in recipes"],
  [{ model: "zab", variant: null, parameters: {} }, "only those of zookeeper and of the built-in recipes"],
])("a trace with %j is refused", async (change, message) => {
  const { trace } = await counterexampleOf("leader-election", "lock-in-memory");
  writeFileSync(file, JSON.stringify({ ...trace, ...change }));
  expect(await zabcheck("replay", file, "--cluster", "embedded")).toBe(64);
  expect(stderr).toContain(message);
});
