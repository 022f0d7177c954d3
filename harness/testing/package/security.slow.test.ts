import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { recorded } from "../../../clusters/capture/testing/index.ts";
import { ServedCluster } from "../../../clusters/index.ts";
import { readRunManifest } from "../../../results/index.ts";
import { main } from "../../main.ts";
import { plantedIn } from "../planted.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../printed.ts";
import { performIn } from "../trial.ts";

catchPrinted();
const scratch = mkdtempSync(join(tmpdir(), "zabcheck-security-"));
afterAll(() => rmSync(scratch, { recursive: true }));
afterEach(() => void vi.unstubAllEnvs());
const newFolder = (): string => mkdtempSync(join(scratch, "f"));
const results = newFolder();

function zabcheck(...words: readonly string[]): Promise<number> {
  forgetPrinted();
  return main([...words, "--results", results]);
}

function fileWith(name: string, text: string): string {
  const path = join(newFolder(), name);
  writeFileSync(path, text);
  return path;
}

describe("a received run", () => {
  let original = "";
  beforeAll(async () => {
    original = (await performIn(newFolder(), "register", { time: "2s", rate: 50 })).directory;
  });

  function runWith(spec: object, others: object = {}): string {
    const [copy, manifest] = [newFolder(), readRunManifest(original)];
    cpSync(original, copy, { recursive: true });
    const changed = { ...manifest, ...others, spec: { ...manifest.spec, ...spec, yes: true } };
    writeFileSync(join(copy, "manifest.json"), JSON.stringify(changed));
    return copy;
  }

  test("neither executes its module nor passes, until the user names the module", async () => {
    const sign = join(scratch, "executed");
    const workload = fileWith(
      "w.mjs",
      `(await import("node:fs")).writeFileSync(${JSON.stringify(sign)}, "");`,
    );
    const run = runWith({ workload });
    expect(await zabcheck("check", run)).toBe(2);
    expect(await zabcheck("check", join(run, "history.jsonl"))).toBe(64);
    expect(await zabcheck("replay", run)).toBe(64);
    expect(existsSync(sign)).toBe(false);
    await zabcheck("check", run, "--workload", workload);
    expect(existsSync(sign)).toBe(true);
  });

  test.each(
    "program app programImage image distribution config set jvm mutant connect credentials faultCommand compose".split(
      " ",
    ),
  )("needs consent for %s", async (name) => {
    const run = runWith({ [name]: name === "config" ? ["theirs"] : "theirs" });
    for (const command of ["replay", "shrink"]) {
      expect(await zabcheck(command, run)).toBe(64);
      expect(stderr).toMatch(/add --yes\)\n {2}--.*theirs/);
    }
  });

  test.each(["password=x$(evil)", "password=\nevil"])("cannot hide %j from the question", async (program) => {
    expect(await zabcheck("replay", runWith({ program }), "--yes")).toBe(64);
    expect(stderr).toContain("a secret");
  });

  test("cannot lead a read out of its folder", async () => {
    const cluster = { ...readRunManifest(original).cluster, servers: ["../.."] };
    const linked = runWith({});
    symlinkSync("/dev/zero", join(linked, "servers/s1/zookeeper.log"));
    for (const run of [linked, runWith({}, { cluster }), runWith({ logPatterns: fileWith("p.json", "[]") })])
      for (const command of ["check", "diagnose"]) expect(await zabcheck(command, run)).toBe(64);
  });

  test("is diagnosed from an archive named ...tar, beside a device and a cycle", async () => {
    const [given, temporary] = [newFolder(), newFolder()];
    vi.stubEnv("TMPDIR", temporary);
    execFileSync("tar", ["-cf", join(given, "...tar"), "-C", original, "servers"]);
    symlinkSync("/dev/zero", join(given, "zk.log"));
    symlinkSync(".", join(given, "again"));
    expect(await zabcheck("diagnose", given, "--json")).toBeLessThan(64);
    expect(stdout).toContain("not a regular file");
    expect(existsSync(join(temporary, "servers"))).toBe(false);
  });
});

describe("a planted secret is in no file and no output", () => {
  afterEach(() => {
    expect(stdout + stderr).not.toContain("planted");
    expect(plantedIn(results)).toEqual([]);
  });
  const echoing = (secret: string): string => `PASSWORD=${secret}; echo "said $PASSWORD" >&2; sleep 0.1`;

  test.each([
    ["nightly", "embedded", "--queue", "redis:/planted 1"],
    ["nightly", "embedded", "--queue", "redis://me:planted-2@127.0.0.1:1"],
    ["run", "register", "--connect", "me:planted-3@zk:2181"],
    ["run", "register", "--jvm", "-Da.password=a planted-4"],
    ["run", "register", "-o", "token=planted-5"],
    ["run", "register", "--cluster", "docker"],
    ["run", "--app", `${echoing("planted-6")}; exit 1`],
  ])("of %s %s %s", async (...words) => {
    vi.stubEnv("DOCKER_HOST", "tcp://me:planted-7@127.0.0.1:1");
    expect(await zabcheck(...words)).toBeGreaterThanOrEqual(64);
  });

  test("of a connected run, whose replay asks for it", async () => {
    const cluster = new ServedCluster({ seed: 1, servers: 1, port: 0 });
    await cluster.start();
    try {
      const connect = [...cluster.endpoints().values()].map(({ host, port }) => `${host}:${port}`).join();
      const command = ["--fault-command", `${echoing("planted-8")}; true`];
      const login = fileWith("login.json", '{"digest": "me:planted-9"}');
      const options = [
        "--connect",
        connect,
        "--credentials",
        login,
        "--schedule",
        '["command"]',
        "--time",
        "1s",
      ];
      expect(await zabcheck("run", "register", ...options, ...command), stderr).toBeLessThan(64);
      expect(await zabcheck("replay", "latest", "--yes")).toBe(64);
      expect(stderr).toContain("a secret was redacted in --fault-command");
      expect(await zabcheck("replay", "latest", "--yes", ...command)).toBeLessThan(64);
      expect(stderr).toContain("said REDACTED");
    } finally {
      await cluster.stop();
    }
  });

  test("of a nightly run with a failing program", async () => {
    const run = { workload: "lock", time: "1s", clients: 1, program: echoing("planted-10") };
    await zabcheck("nightly", fileWith("plan.json", JSON.stringify({ name: "p", runs: [run] })), "--verbose");
    expect(readFileSync(join(results, "nightly-p/latest/junit.xml"), "utf8")).toContain("REDACTED");
  });

  test("of a diagnosis", async () => {
    const log = fileWith(
      "zk1.log",
      "2026-01-01 10:00:00,000 [myid:1] - ERROR [main:Main@1] - Bad a.password=planted\n",
    );
    await zabcheck("diagnose", log, "--verbose", "--report", join(results, "diagnosis.html"));
    expect(stdout).toContain("a.password=REDACTED");
  });
});

test("a workload's history has no password, and its ACLs are still checked", async () => {
  const { history, manifest } = await performIn(newFolder(), "api", { time: "3s", rate: 300, seed: 1 });
  const text = readFileSync(history, "utf8");
  expect([text.includes('"alice:a"'), text.includes("NoAuth"), manifest.outcome]).toEqual([
    false,
    true,
    "holds",
  ]);
});

test.each(["kafka", "recipes"] as const)("hashed paths keep the verdicts of the capture %s", async (name) => {
  const { file, folder } = recorded(name);
  const history = join(newFolder(), "history.jsonl");
  const checks = async (...words: readonly string[]): Promise<unknown> => {
    await zabcheck("check", file, "--json", ...words);
    return (JSON.parse(stdout.replaceAll(/such as \/[^,]*/g, "")) as { checks: unknown }).checks;
  };
  expect(await checks("--hash-paths", "--history", history)).toEqual(await checks());
  expect(
    readFileSync(history, "utf8").match(/"\/(?!zookeeper|config)\w+|brokers|lock-/)?.[0],
  ).toBeUndefined();
  expect(await zabcheck("check", history, "--logs", folder)).toBe(64);
});
