import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { EmbeddedCluster } from "../../clusters/index.ts";
import { findRun, readManifest } from "../../results/index.ts";
import { runOutput } from "../../results/schemas/testing/index.ts";
import { main } from "../main.ts";

const finding = {
  server: "s2",
  issue: "ZOOKEEPER-4882",
  summary: "There is a hole in its transaction log, and it refuses to start.",
};

let results = "";
let stdout = "";
beforeAll(() => (results = mkdtempSync(join(tmpdir(), "zabcheck-known-defects-"))));
afterAll(() => rmSync(results, { recursive: true, force: true }));
beforeEach(() => {
  stdout = "";
  // Normally only real servers report known defects.
  const { start } = EmbeddedCluster.prototype;
  vi.spyOn(EmbeddedCluster.prototype, "start").mockImplementation(function (this: EmbeddedCluster) {
    return start.call(Object.assign(this, { seenDefects: [finding, finding] }));
  });
  vi.spyOn(process.stdout, "write").mockImplementation((text) => ((stdout += String(text)), true));
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

const run = ["run", "register", "--time", "2s", "--rate", "100", "--seed", "1"];

test("exits 3 if a server showed a known defect, and reports it in the terminal, the manifest and the report", async () => {
  expect(await main([...run, "--results", results])).toBe(3);
  expect(stdout).toMatch(/^DEFECT {4}ZOOKEEPER-4882 +s2: There is a hole/m);
  expect(stdout).toMatch(/^known-defect: register on/m);
  const directory = findRun("latest", results);
  expect(readManifest(directory).outcome).toBe("known-defect");
  expect(readFileSync(join(directory, "report.html"), "utf8")).toContain(
    "ZOOKEEPER-4882 (not fixed in any release)",
  );
});

test("exits 0 with --known-defects report, and still names the defect", async () => {
  expect(await main([...run, "--results", results, "--known-defects", "report", "--json"])).toBe(0);
  const output = runOutput.parse(JSON.parse(stdout)) as { verdict: string; checks: { name: string }[] };
  expect(output.verdict).toBe("known-defect");
  expect(output.checks.map(({ name }) => name)).toContain("ZOOKEEPER-4882");
});

test("replay accepts the same option, and refuses other words", async () => {
  const replay = ["replay", "latest", "--results", results];
  expect(await main(replay)).toBe(3);
  expect(await main([...replay, "--known-defects", "report"])).toBe(0);
  expect(await main([...replay, "--known-defects", "ignore"])).toBe(64);
});
