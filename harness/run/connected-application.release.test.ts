import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packagePath } from "../../clusters/index.ts";
import { findRun, readRunManifest } from "../../results/index.ts";
import { type Child, startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";

// Stock servers that accept only TLS, and real libraries. It needs Java, Maven, pip and openssl.

const folder = mkdtempSync(join(tmpdir(), "zabcheck-tls-"));
const env = { ...process.env, HOME: folder, XDG_CACHE_HOME: join(folder, "cache") };
/** A test that runs as root becomes `nobody` for the recording. */
const ordinaryUser = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : {};
let ensemble: Child | undefined;
let servers = "";

beforeAll(async () => {
  cpSync(packagePath("examples/applications"), folder, { recursive: true });
  // The libraries are fetched beforehand, because only we may have the settings of pip and Maven.
  const fetch = `. ./jars.sh; jars curator-5.9.0 org.apache.curator:curator-recipes:5.9.0 &&
    python3 -m pip install --quiet --target cache/zabcheck/application-kazoo-2.11.0 kazoo==2.11.0`;
  execFileSync("sh", ["-c", fetch], { cwd: folder, env: { ...env, HOME: process.env["HOME"] } });
  ensemble = startProcess("./tls-ensemble.sh", ["23281"], folder);
  const first = await Promise.race([once(ensemble.process.stdout!, "data"), ensemble.ended]);
  expect(first).not.toHaveProperty("code");
  servers = String(first).trim();
  chmodSync(folder, 0o777);
  chmodSync(join(folder, "tls/client.key"), 0o644);
});

afterAll(async () => {
  ensemble?.process.kill();
  await ensemble?.ended;
  rmSync(folder, { recursive: true, force: true });
});

async function record(app: string, election: string, guards: string) {
  const results = join(folder, "results");
  const flags = [
    "--connect",
    servers,
    "--credentials",
    "tls/credentials.json",
    "--time",
    "8s",
    "--results",
    results,
  ];
  const words = ["run", "--app", app, "--election", election, "--guards", guards, ...flags];
  const { zabcheck } = await installed();
  const { status, stdout, stderr } = spawnSync(zabcheck, words, {
    cwd: folder,
    env,
    encoding: "utf8",
    ...ordinaryUser,
  });
  const printed = stdout + stderr;
  expect(status, printed).toBeLessThan(2);
  const directory = findRun("latest", results);
  const verdicts = Object.fromEntries(
    readRunManifest(directory).verdicts.map(({ name, verdict }) => [name, verdict]),
  );
  return { status, printed, verdicts, history: readFileSync(join(directory, "history.jsonl"), "utf8") };
}

const applications = [
  { name: "kazoo", election: "/jobs/lock", guards: "/jobs/state", data: "is at work", canBypass: false },
  { name: "curator", election: "/lock", guards: "/ledger", data: '"data":"member-', canBypass: true },
];

test.for(applications)(
  "a correct $name application holds",
  async ({ name, election, guards, data, canBypass }) => {
    const { status, printed, verdicts, history } = await record(`./${name}.sh`, election, guards);
    expect(status, printed).toBe(0);
    expect(verdicts).toMatchObject({ OneLeader: "holds", "guarded-writes": "holds", relay: "holds" });
    expect(printed.includes("/zookeeper/config")).toBe(canBypass);
    expect(history).not.toContain(data);
  },
);

test.for(applications)("a second holder of a $name lock is found", async ({ name, election, guards }) => {
  const { printed, verdicts } = await record(`./${name}.sh careless`, election, guards);
  const violated = Object.keys(verdicts).filter((check) => verdicts[check] === "violated");
  expect(violated, printed).toEqual(["guarded-writes"]);
});
