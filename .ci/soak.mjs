/**
 * npm run test:soak -- [--minutes 60] [--seed N] [FILTER...]
 *
 * Each round runs one file of the projects soak-* with a new seed. A failed round keeps its folder, and the
 * soak continues. The exit code is 1 if any round has failed.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { closeSync, mkdirSync, openSync, rmSync, writeSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { Random } from "../dist/model/random.js";

/** No test begins later in its round, so that one long file does not take all the time. */
const roundMs = 300_000;

const { values, positionals: filters } = parseArgs({
  allowPositionals: true,
  options: {
    minutes: { type: "string", default: "60" },
    seed: { type: "string", default: String(randomInt(1e9)) },
  },
});
if (!(Number(values.minutes) > 0) || !/^\d+$/.test(values.seed)) refuse("--minutes and --seed take numbers");
console.log(`seed ${values.seed}`);

const random = new Random(Number(values.seed));
const groups = listGroups();
if (groups.length === 0) refuse("no test file matches");

const endMs = Date.now() + 60_000 * Number(values.minutes);
const rounds = { passed: 0, failed: 0 };
while (Date.now() < endMs) {
  // Real servers get half of the time, although they have few files.
  const [group] = groups.toSorted((one, other) => one.spentMs - other.spentMs);
  const startMs = Date.now();
  rounds[runRound(group.name, random.pick(group.files), random.below(1e9))]++;
  group.spentMs += Date.now() - startMs;
}
console.log(`rounds: ${rounds.passed} passed, ${rounds.failed} failed`);
process.exitCode = rounds.failed === 0 ? 0 : 1;

function refuse(problem) {
  console.error(problem);
  process.exit(64);
}

/** The files of each project. */
function listGroups() {
  const words = ["vitest", "list", ...filters, "--project", "soak-*", "--filesOnly", "--json"];
  const listed = JSON.parse(execFileSync("npx", words, { encoding: "utf8" }));
  const names = new Set(listed.map(({ projectName }) => projectName));
  return [...names].map((name) => ({
    name,
    files: listed.filter(({ projectName }) => projectName === name).map(({ file }) => relative(".", file)),
    spentMs: 0,
  }));
}

function runRound(project, file, seed) {
  const words = ["vitest", "run", file, "--mode", "built", "--project", project];
  // These files outlast a round. In a fixed order, their last tests would never run.
  if (/\.(?:soak|release)\./.test(file)) words.push("--sequence.shuffle.tests", `--sequence.seed=${seed}`);
  const command = `ZABCHECK_TEST_SEED=${seed} npx ${words.join(" ")}`;
  console.log(command);

  const folder = join("zabcheck-soak", `${Date.now()}-${seed}`);
  mkdirSync(folder, { recursive: true });
  const output = openSync(join(folder, "output.txt"), "w");
  writeSync(output, `${command}\n`);
  const env = {
    ...process.env,
    NO_COLOR: "1",
    ZABCHECK_REQUIRE_DOCKER: "1",
    ZABCHECK_TEST_SEED: String(seed),
    ZABCHECK_SOAK_FOLDER: resolve(folder),
    ZABCHECK_SOAK_END: String(Math.min(endMs, Date.now() + roundMs)),
  };
  const { status } = spawnSync("npx", words, { env, stdio: ["ignore", output, output] });
  closeSync(output);

  if (status !== 0) {
    console.log(`FAILED: see ${folder}`);
    return "failed";
  }
  rmSync(folder, { recursive: true });
  return "passed";
}
