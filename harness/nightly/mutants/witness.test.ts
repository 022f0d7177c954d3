import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findMutant, findMutants, lackingWitness, witnessFileOf } from "../../schedules/mutant-files.ts";
import { mutantsTerminalSummary } from "./summary.ts";
import { readWitness } from "./witness.ts";

const real = findMutants("real");
const folder = dirname(real[0]!);

test("every witness is a run in Docker, and belongs to a mutant", () => {
  const witnessed = real.filter((rules) => existsSync(witnessFileOf(rules)));
  expect(witnessed).toHaveLength(readdirSync(folder).filter((name) => name.endsWith(".json")).length);
  for (const rules of witnessed) expect(readWitness(rules)).toMatchObject({ cluster: "docker" });
});

test("a folder without rules does not hide the set with its name", () => {
  const [before, own] = [process.cwd(), mkdtempSync(join(tmpdir(), "zabcheck-mutants-"))];
  onTestFinished(() => {
    process.chdir(before);
    rmSync(own, { recursive: true });
  });
  process.chdir(own);
  mkdirSync("real");
  expect(findMutants("real")).toEqual(real);
});

test.each([
  [{ seed: 1, schedule: [] }, "names no workload"],
  [{ workload: "api", schedule: [] }, "needs a seed"],
  [{ workload: "api", seed: 1, faults: "kill" }, "a schedule as a list"],
  [{ workload: "api", seed: 1, schedule: [], mutant: "m01" }, "names a mutant"],
  [{ workload: "api", seed: 1, schedule: [], tme: "1s" }, "unknown key 'tme'"],
])("refuses the witness %j", (witness, problem) => {
  const own = mkdtempSync(join(tmpdir(), "zabcheck-witness-"));
  onTestFinished(() => rmSync(own, { recursive: true }));
  writeFileSync(join(own, "a.json"), JSON.stringify(witness));
  expect(() => readWitness(join(own, "a.btm"))).toThrow(problem);
});

test("only a real mutant that is given by its name needs a witness", () => {
  expect(real).toContain(findMutant("r4466"));
  expect(lackingWitness("real,m01")).toEqual(real.filter((rules) => !existsSync(witnessFileOf(rules))));
  expect(lackingWitness(folder)).toEqual([]);
  expect(lackingWitness(undefined)).toEqual([]);
});

test("a nightly run says which mutants do not count, and does not pass without any that do", () => {
  const summary = mutantsTerminalSummary([], 0, ".", ["r1"]);
  expect(summary.outcome).toBe("unknown");
  expect(summary.full()).toEqual(["skipped r1 has no witness, so it does not count"]);
});
