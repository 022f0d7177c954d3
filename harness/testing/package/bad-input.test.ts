import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { main } from "../../main.ts";
import { catchPrinted, stderr, stdout } from "../printed.ts";

vi.setConfig({ testTimeout: 120_000 });
catchPrinted();

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-bad-"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

/**
 * Expects one line with a hint on standard error, nothing on standard output, this exit code, and an empty
 * results folder.
 */
async function refuses(code: number, message: RegExp, ...words: readonly string[]): Promise<void> {
  const results = join(folder, "results");
  expect(await main([...words, ...(words.includes("--results") ? [] : ["--results", results])])).toBe(code);
  const lines = stderr.trimEnd().split("\n");
  expect(lines.at(-1)).toMatch(/^zabcheck: .* \(.+\)$/);
  expect(lines.at(-1)).toMatch(message);
  expect(stderr).not.toMatch(/\n\s+at /);
  expect(stdout).toBe("");
  expect(existsSync(results) ? readdirSync(results) : []).toEqual([]);
}

const run = ["run", "register", "--time", "1s"];

test("an unknown workload, with a suggestion", () =>
  refuses(64, /unknown workload 'registr' \(did you mean 'register'\?/, "run", "registr"));
test("an invalid duration", () =>
  refuses(
    64,
    /'--time <duration>' argument '-5' is invalid \(expected a duration such as/,
    "run",
    "register",
    "--time",
    "-5",
  ));
test("an unknown fault", () => refuses(64, /unknown fault 'kil'/, ...run, "--faults", "kil"));
test("a word for many faults within a list", () =>
  refuses(64, /the faults 'targeted' cannot be part of a list/, ...run, "--faults", "targeted,kill"));
test("an unknown variant", () =>
  refuses(
    64,
    /unknown variant 'commit-without-quorom' \(did you mean 'commit-without-quorum'/,
    ...run,
    "--variant",
    "commit-without-quorom",
  ));
test("an unknown cluster", () =>
  refuses(64, /unknown cluster 'dokcer'; did you mean 'docker'/, ...run, "--cluster", "dokcer"));
test("an unknown option", () => refuses(64, /unknown option '--frobnicate'/, ...run, "--frobnicate"));
test("an unknown option of the workload", () =>
  refuses(64, /workload register: .*kees.*its options are: keys/, ...run, "--option", "kees=3"));
test("an invalid value for an option of the workload", () =>
  refuses(64, /workload register: option 'keys'/, ...run, "--option", "keys=-3"));
test("an invalid seed", () =>
  refuses(64, /'--seed <number>' argument 'x' is invalid/, ...run, "--seed", "x"));
test("an invalid number of servers", () => refuses(64, /from 1 to 9/, ...run, "--servers", "0"));
test("real servers with a seeded defect", () =>
  refuses(64, /real servers have no variant/, ...run, "--cluster", "docker", "--variant", "ack-before-log"));
test("an embedded ensemble with an image", () =>
  refuses(64, /--image does not apply to the embedded ensemble/, ...run, "--image", "x"));
test("an invalid release", () =>
  refuses(64, /release/, ...run, "--cluster", "docker", "--release", "tomorrow"));
test("an unknown system", () => refuses(64, /unknown system 'etc'/, ...run, "--system", "etc"));
test("a workload that a system does not have", () =>
  refuses(64, /etcd has no queue \(its workloads are: register, /, "run", "queue", "--system", "etcd"));
test("a setting that a system does not have", () =>
  refuses(64, /workload register: option 'reads'/, ...run, "--system", "etcd", "-o", "reads=stale"));
test("a release of ZooKeeper for another system", () =>
  refuses(
    64,
    /--release does not apply to another system/,
    ...run,
    "--system",
    "etcd",
    "--release",
    "3.9.5",
  ));
test("a report without a run", () => refuses(64, /has no latest run/, "serve", "--report", "latest"));

test("a machine without Docker", async () => {
  vi.stubEnv("DOCKER_HOST", `unix://${folder}/no-docker.sock`);
  await refuses(70, /[Dd]ocker/, ...run, "--cluster", "docker");
});

test("a results folder that cannot be created", () => {
  writeFileSync(join(folder, "file"), "");
  return refuses(70, /cannot be written.*--results DIR/, ...run, "--results", join(folder, "file", "runs"));
});

test("a results folder that cannot be written", () => {
  chmodSync(folder, 0o500);
  // Permissions do not stop root, but sysfs does.
  const parent = process.getuid?.() === 0 ? "/sys" : folder;
  return refuses(70, /cannot be written/, ...run, "--results", join(parent, "runs"));
});

test("a nightly run does not begin with a build that does not exist", async () => {
  await refuses(64, /no-such-build/, "nightly", "docker", "--time", "3m", "--distribution", "no-such-build");
});

test("a built-in path of the model is refused for another workload than register", async () => {
  await refuses(
    64,
    /needs the workload register/,
    "run",
    "lock",
    "--cluster",
    "docker",
    "--schedule",
    "model:truncation",
  );
});
