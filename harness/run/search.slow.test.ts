import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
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

test("a correct lock survives a schedule of faults at its packets", async () => {
  const faults = ["lose getChildren reply 1 of c0", "delay create request 1 of c1"];
  const schedule = [...faults, "c0 joins", "c1 joins", "expire c0", "resume c1", "all take turns", "end"];
  const { verdict, evidence } = await run({ ...lock, schedule });
  expect(verdict).toBe("holds");
  expect(evidence?.faults.map(({ outcome }) => outcome)).toEqual(["applied", "applied", "applied"]);
});

test("a fault whose packet never comes has tested nothing", async () => {
  const schedule = ["lose multi reply 1 of c0", "all take turns", "end"];
  expect((await run({ ...lock, clients: 1, schedule })).verdict).toBe("unknown");
});

test("a search that has no time for its scenarios does not hold", async () => {
  expect((await run({ ...lock, clients: 2, time: "100ms" })).verdict).toBe("unknown");
});

test("a search stores its first failure as a schedule", async () => {
  const wrong = `${process.execPath} ${packagePath("harness/programs/testing/recipes.mjs")} wrong`;
  const { verdict, directory } = await run({ ...lock, program: wrong, sessionTimeout: "1s" });
  expect(verdict).toBe("violated");
  expect(readRunManifest(directory).schedule).toContain("all take turns");
});

test("a leader must step down before it deletes its znode", async () => {
  const [right, late] = [packagePath("examples/programs/node_election.mjs"), join(results, "late.mjs")];
  const stepDownThenDelete = /^( +lead\(false\);\n)(.*?"remove", path\);\n)/ms;
  writeFileSync(late, readFileSync(right, "utf8").replace(stepDownThenDelete, "$2$1"));
  symlinkSync(packagePath("node_modules"), join(results, "node_modules"));
  const handOver = ["c0 joins", "c1 joins", "delay delete reply 1 of c0", "c0 leaves"];
  const schedule = ["all take turns", ...handOver, "all take turns", "end"];
  const verdictOn = async (file: string): Promise<string> => {
    const options = { workload: "leader-election", clients: 2, schedule, results };
    return (await run({ ...options, program: `${process.execPath} ${file}` })).verdict;
  };
  expect(await verdictOn(right)).toBe("holds");
  expect(await verdictOn(late)).toBe("violated");
});

test("other workloads have no scenarios", async () => {
  await expect(run({ ...lock, workload: "queue", faults: "systematic" })).rejects.toThrow(
    "an election or at a lock",
  );
});
