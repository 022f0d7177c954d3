import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { findRun, readManifest } from "../../results/index.ts";
import { runOutput } from "../../results/schemas/testing/index.ts";
import { main } from "../main.ts";

/** Normally only real servers show known defects. This finding contains its own trigger. */
const workload = `export default {
  name: "with-defect",
  async work(worker) {
    const session = worker.session();
    while (await worker.pace()) await session.perform({ op: "exists", path: "/" });
    await session.close();
  },
  checks: [{ name: "acks", run: () => ({ name: "acks", verdict: "violated", detail: "", findings: [
    { kind: "unexpected-ack", severity: "anomaly", blame: { all: ["s2"] }, events: [], summary: "s2: too early" },
  ] }) }],
};`;

const results = mkdtempSync(join(tmpdir(), "zabcheck-known-defects-"));
const module = join(results, "workload.mjs");
let stdout = "";
beforeAll(() => writeFileSync(module, workload));
afterAll(() => rmSync(results, { recursive: true, force: true }));
beforeEach(() => {
  stdout = "";
  vi.spyOn(process.stdout, "write").mockImplementation((text) => ((stdout += String(text)), true));
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

const run = ["run", module, "--time", "2s", "--rate", "100", "--seed", "1"];

test("exits 3 if a server showed a known defect, and reports it in the terminal, the manifest and the report", async () => {
  expect(await main([...run, "--results", results])).toBe(3);
  expect(stdout).toMatch(/^DEFECT {4}acks +s2: too early/m);
  expect(stdout).toMatch(/^known-defect: with-defect on/m);
  const directory = findRun("latest", results);
  expect(readManifest(directory).outcome).toBe("known-defect");
  expect(readFileSync(join(directory, "report.html"), "utf8")).toContain("ZOOKEEPER-4685 (fixed in");
});

test("exits 0 with --known-defects report, and still names the defect", async () => {
  expect(await main([...run, "--results", results, "--known-defects", "report", "--json"])).toBe(0);
  const output = runOutput.parse(JSON.parse(stdout)) as { verdict: string; checks: { causedBy?: string }[] };
  expect(output.verdict).toBe("known-defect");
  expect(output.checks.map(({ causedBy }) => causedBy)).toContain("ZOOKEEPER-4685");
});

test("replay accepts the same option, and refuses other words", async () => {
  const replay = ["replay", "latest", "--yes", "--results", results];
  expect(await main(replay)).toBe(3);
  expect(await main([...replay, "--known-defects", "report"])).toBe(0);
  expect(await main([...replay, "--known-defects", "ignore"])).toBe(64);
});
