import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { headlineOf, readRunManifest } from "../../results/index.ts";
import { analyzeRun } from "../run/analysis/analyze-run.ts";
import { type RunReport, type RunRequest, run } from "../run/library.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-load-test-"));
afterAll(() => rmSync(results, { recursive: true }));

const node = `ZABCHECK_SESSION_MS=3000 node ${join(import.meta.dirname, "nodes/testing/candidate.mjs")}`;
const store = `node ${join(import.meta.dirname, "programs/testing/store.mjs")}`;

/** The last step waits until a write has been acknowledged after the first fault. */
const schedule = ["wait 1s", "kill node b", "heal", "wait 2s", "freeze node a", "heal", "end"];

function runLoad(workload: string, mistakes: string, options: Partial<RunRequest> = {}): Promise<RunReport> {
  const program = `${store} ${workload} ${mistakes}`;
  return run({ workload, nodes: { a: node, b: node }, program, schedule, seed: 1, results, ...options });
}

const workloads = [
  ["set", "lost element"],
  ["register", "replaced value"],
  ["compare-and-set", "replaced value"],
  ["counter", "counter too low"],
  ["queue", "not linearizable"],
  ["sequential-ids", "repeated id"],
  ["lock", "two holders"],
] as const;

describe.concurrent("the copies of a program beside nodes", () => {
  test.for(workloads.filter(([name]) => sized(name === "set", true)))(
    "pass with a correct %s",
    async ([workload]) => {
      const { checks, directory } = await runLoad(
        workload,
        "",
        workload === "lock" ? { options: { keepMs: 50 } } : {},
      );
      expect(checks.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
      const names = checks.map(({ name }) => name);
      expect(checks[names.indexOf("load")]!.detail).toMatch(/final reads went through a and b$/);
      expect(names.indexOf("load")).toBeLessThan(names.indexOf("run-coverage"));
      expect((await analyzeRun(directory)).verdicts).toEqual(checks);
    },
  );

  test.for(workloads.filter(([name]) => sized(name === "sequential-ids", true)))(
    "show a %s whose nodes share nothing",
    async ([workload, title]) => {
      const { incidents, checks } = await runLoad(
        workload,
        "split",
        workload === "lock" ? { options: { keepMs: 300 } } : {},
      );
      expect(incidents.map((incident) => incident.title)).toContain(title);
      expect(headlineOf(checks)).toMatch(/through [ab]/);
    },
  );

  test("show who leads, if only one node takes writes", { tags: "soak" }, async () => {
    const { directory, evidence } = await runLoad("set", "primary", {
      schedule: undefined,
      faults: "kill-client",
      time: "1s",
    });
    expect(readRunManifest(directory).schedule).toMatchObject(
      [1, 2].map(() => ({ plan: { target: "leader" } })),
    );
    expect(evidence!.faults.map(({ label }) => label)).toEqual(Array(2).fill("kill-client a"));
  });

  test("are replaced if they hang", { tags: "soak" }, async () => {
    const { verdict, checks } = await runLoad("set", "hangs", { options: { timeoutMs: 2000 }, clients: 1 });
    expect(verdict).toBe("holds");
    expect(checks.find(({ name }) => name === "load")!.detail).toMatch(/through a$/);
  });

  test("that cannot be executed end the run at once", async () => {
    await expect(runLoad("set", "", { program: "./no-such-client" })).rejects.toThrow(/exit code 127/);
  });
});
