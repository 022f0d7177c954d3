import { chmodSync, cpSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RunDirectory, readRunManifest } from "../../results/index.ts";
import { resultsFolder } from "../testing/results-folder.ts";
import { newManifest } from "./new-manifest.ts";
import { formatRunSpec, parseRunSpec } from "./parse-spec.ts";
import { signRun } from "./signature.ts";
import { specOfRun } from "./stored-spec.ts";

let folder = "";
const keyFile = (): string => join(folder, "state/zabcheck/key");

beforeEach(() => {
  folder = resultsFolder();
  vi.stubEnv("XDG_STATE_HOME", join(folder, "state"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

function ownRun(options: object = { cluster: "docker", distribution: "my-build" }): RunDirectory {
  const manifest = newManifest({
    scenario: "register",
    command: null,
    seed: 1,
    spec: formatRunSpec(parseRunSpec("register", { seed: 1, ...options })),
    durationMs: 1,
    clients: 1,
    cluster: { kind: "docker", version: "3.10.0", servers: [], voters: [] },
    schedule: [],
    requestedFaults: [],
  });
  return RunDirectory.create(
    join(folder, "results"),
    { ...manifest, startedAt: "2027-01-01T00:00:00Z" },
    signRun,
  );
}

const repeat = (path: string, given = {}) => specOfRun(readRunManifest(path), path, given);

function edit(path: string, change: (manifest) => unknown): void {
  const manifest = JSON.parse(readFileSync(join(path, "manifest.json"), "utf8"));
  change(manifest);
  writeFileSync(join(path, "manifest.json"), JSON.stringify(manifest));
}

test("a run of this user needs no consent, and only this user can read the key", async () => {
  const { path } = ownRun();
  expect(await repeat(path)).toMatchObject({ distribution: "my-build" });
  expect(statSync(keyFile()).mode & 0o777).toBe(0o600);
  expect(readFileSync(join(path, "manifest.json"), "utf8")).not.toContain(readFileSync(keyFile(), "hex"));
});

test("it stays the user's own after a later run, a new check, or a move by shrink", async () => {
  const { path } = ownRun();
  ownRun();
  RunDirectory.open(path).update({ outcome: "unknown" });
  await expect(repeat(path)).resolves.toMatchObject({ workload: "register", seed: 1 });
  const moved = RunDirectory.open(path, signRun);
  moved.moveTo(join(folder, "kept"));
  moved.update({ command: "zabcheck replay" });
  await expect(repeat(moved.path)).resolves.toMatchObject({ workload: "register", seed: 1 });
});

test.each<[string, (manifest) => unknown]>([
  ["another build", (manifest) => (manifest.spec.distribution = "theirs")],
  ["a further option", (manifest) => (manifest.spec.jvm = ["-javaagent:theirs.jar"])],
  ["another schedule", (manifest) => (manifest.schedule = ["kill s1"])],
  ["another working directory", (manifest) => (manifest.signature.workingDirectory = "/")],
  ["an empty signature", (manifest) => (manifest.signature.hmac = "")],
  ["no signature, as in an old run", (manifest) => delete manifest.signature],
])("a manifest with %s needs consent, also after a new check", async (_, change) => {
  const { path } = ownRun();
  edit(path, change);
  RunDirectory.open(path).update({ outcome: "unknown" });
  await expect(repeat(path)).rejects.toMatchObject({ hint: expect.stringContaining("--yes") });
});

test("a copy needs consent, because anybody can make one of a published run", async () => {
  cpSync(ownRun().path, join(folder, "received"), { recursive: true });
  await expect(repeat(join(folder, "received"))).rejects.toThrow("not a run of yours");
});

test("a run that another key has signed needs consent", async () => {
  const { path } = ownRun();
  vi.stubEnv("XDG_STATE_HOME", join(folder, "other"));
  ownRun();
  await expect(repeat(path)).rejects.toThrow("not a run of yours");
});

test("in another working directory, where a relative path names another file, it needs consent", async () => {
  const [{ path }, home] = [ownRun(), process.cwd()];
  vi.spyOn(process, "cwd").mockReturnValue(folder);
  await expect(repeat(path)).rejects.toThrow(`you made it in ${home}`);
});

test("a key that others can read proves nothing, and signs nothing", async () => {
  const { path } = ownRun();
  chmodSync(keyFile(), 0o644);
  await expect(repeat(path)).rejects.toThrow("private key file");
  expect(readRunManifest(ownRun().path).signature).toBeUndefined();
});

test("without a place for the key, a run is stored, and needs consent", async () => {
  mkdirSync(join(folder, "state"));
  writeFileSync(join(folder, "state/zabcheck"), "");
  await expect(repeat(ownRun().path)).rejects.toThrow(keyFile());
});

test("the signature does not depend on a secret, which the user gives again", async () => {
  const runWith = (password: string) =>
    ownRun({ cluster: "docker", set: { "ssl.keyStore.password": password } });
  const first = runWith("first-secret");
  const { signature } = readRunManifest(first.path);
  first.discard();
  const { path } = runWith("second-secret");
  expect(readRunManifest(path).signature).toEqual(signature);
  const set = { "ssl.keyStore.password": "second-secret" };
  expect(await repeat(path, { set })).toMatchObject({ set });
});

test("the user's own run does not answer the question before an ensemble on other machines", async () => {
  const { path } = ownRun({ connect: "127.0.0.1:1", yes: true });
  expect([(await repeat(path)).yes, (await repeat(path, { yes: true })).yes]).toEqual([false, true]);
});
