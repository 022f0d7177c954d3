import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { installedCommand } from "../../testing/index.ts";

const root = join(import.meta.dirname, "../../..");

/** What a run with copies of this program prints. */
async function runOf(command: string, workload: string, ...flags: readonly string[]): Promise<string> {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-programs-"));
  const [zabcheck = "", ...words] = await installedCommand();
  const given = ["--program", command, "--results", results, "--verbose", ...flags];
  return new Promise((resolve) => {
    execFile(zabcheck, [...words, "run", workload, ...given], (_, stdout, stderr) => {
      rmSync(results, { recursive: true });
      resolve(stdout + stderr);
    });
  });
}

function verdictOn(program: string, seed: number): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-example-"));
  const file = join(folder, "election.mjs");
  writeFileSync(file, program);
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  const faults = ["--faults", "freeze-client,kill-client", "-o", "keepMs=6000"];
  const command = `${process.execPath} ${file}`;
  return runOf(command, "leader-election", "--time", "12s", "--seed", `${seed}`, ...faults);
}

test("the example leads as it should, and one that does not wait for its turn is found", async () => {
  const right = readFileSync(join(root, "examples/programs/node_election.mjs"), "utf8");
  const wrong = right.replace("lead(place === 0)", "lead(place >= 0)");
  expect(wrong).not.toBe(right);
  const [first, second] = await Promise.all([verdictOn(right, 1), verdictOn(wrong, 2)]);
  expect(first).toMatch(/^holds {5}OneLeader /m);
  expect(first).toMatch(/^holds {5}EveryCandidateLeads /m);
  expect(second).toMatch(/^VIOLATED {2}OneLeader /m);
});

const recipes = join(import.meta.dirname, "testing", "recipes.mjs");

/** The check that finds the mistake that the program makes in each workload. */
test.each([
  ["lock", "Exclusion"],
  ["queue", "queue-order"],
  ["double-barrier", "double-barrier"],
  ["membership", "final-members"],
  ["configuration", "configuration-last"],
])("a program takes part in %s, and its mistake breaks %s", async (workload, check) => {
  const flags = ["--time", "3s", "--seed", "1", "--session-timeout", "1s"];
  const command = `${process.execPath} ${recipes}`;
  const [right, wrong] = await Promise.all([
    runOf(command, workload, ...flags, "--faults", "kill-client"),
    // A kill can wipe out the traces of a mistake.
    runOf(`${command} wrong`, workload, ...flags, "--faults", "none"),
  ]);
  expect(right).toMatch(new RegExp(`^holds +${check} `, "m"));
  expect(right).toMatch(/^holds +(progress|WhoWaitsHolds) /m);
  expect(right).toMatch(/^holds: /m);
  expect(wrong).toMatch(new RegExp(`^VIOLATED +${check} `, "m"));
});

test("a program that has said that it lost the lock is still asked to release it", async () => {
  const program = `
    let owns = false;
    require("node:readline").createInterface(process.stdin).on("line", (line) => {
      const { id, op } = JSON.parse(line);
      if (op === "acquire" && owns) return;
      if (op !== "start") owns = op === "acquire";
      console.log(JSON.stringify({ id, ok: true }));
      if (owns) console.log('{"event": "lock", "value": false}');
    });`;
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-lock-"));
  writeFileSync(join(folder, "lock.cjs"), program);
  const flags = ["--clients", "1", "--time", "1s", "--session-timeout", "1s", "-o", "keepMs=60000"];
  const printed = await runOf(`${process.execPath} ${join(folder, "lock.cjs")}`, "lock", ...flags);
  rmSync(folder, { recursive: true });
  // A copy that is never asked would wait forever. That it is the only one leaves the check unexercised.
  expect(printed).toMatch(/^unknown +WhoWaitsHolds +not exercised/m);
});

test.each(["membership", "double-barrier"])(
  "in %s, a new copy is not asked to leave for a dead one",
  async (workload) => {
    const program = `
    require("node:readline").createInterface(process.stdin).on("line", (line) => {
      const { id, op } = JSON.parse(line);
      if (op === "leave") return console.log("asked to leave");
      console.log(JSON.stringify({ id, ok: true, value: [] }));
      if (op === "join" || op === "enter") process.exit(0);
    });`;
    const folder = mkdtempSync(join(tmpdir(), "zabcheck-copies-"));
    writeFileSync(join(folder, "dies.cjs"), program);
    const flags = ["--clients", "1", "--time", "3s", "--seed", "1", "--faults", "none"];
    const printed = await runOf(`${process.execPath} ${join(folder, "dies.cjs")}`, workload, ...flags);
    rmSync(folder, { recursive: true });
    expect(printed).toMatch(/^\w+ +exits /m);
    expect(printed).not.toContain("asked to leave");
  },
);
