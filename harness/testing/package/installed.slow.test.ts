import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { logFile } from "../../../clusters/protocol/disk/testing/index.ts";
import type { Transaction } from "../../../model/index.ts";
import { startProcess, type EndedProcess } from "../../../results/testing/index.ts";
import { makeProgram } from "../../main.ts";
import { installed } from "../index.ts";

vi.setConfig({ maxConcurrency: 3 });

let command = "";
let folder = "";
beforeAll(async () => {
  command = (await installed()).zabcheck;
  folder = mkdtempSync(join(tmpdir(), "zabcheck-commands-"));
  const events = [
    { process: 0, type: "invoke", f: "write", value: 1 },
    { process: 0, type: "ok", f: "write", value: 1 },
    { process: 0, type: "invoke", f: "read", value: null },
    { process: 0, type: "ok", f: "read", value: 1 },
  ];
  const lines = events.map((event, index) => ({ index, time: index, ...event }));
  const history = [{ format: "zabcheck-history", version: 1 }, ...lines];
  writeFileSync(join(folder, "history.jsonl"), history.map((line) => `${JSON.stringify(line)}\n`).join(""));
  for (const server of ["s1", "s2", "s3"]) {
    mkdirSync(join(folder, server, "version-2"), { recursive: true });
    writeFileSync(join(folder, server, "version-2", "log.100000001"), logFile([create]));
  }
  const kept = await zabcheck("run", "register", "--time", "1s", "--seed", "1", "--results", "kept");
  expect(kept.code, kept.stderr).toBe(0);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The transaction that each server has logged. */
const create: Transaction = {
  header: { session: "0x1", cxid: 1, zxid: 0x1_0000_0001, timeMs: 1 },
  body: { type: "setData", path: "/a", data: "", version: 1 },
};

const zabcheck = (...words: readonly string[]): Promise<EndedProcess> =>
  startProcess(command, words, folder).ended;

/** Wrong usage prints one line with a hint on standard error, and nothing else. */
async function refuses(words: string, message: RegExp): Promise<void> {
  const { code, stdout, stderr } = await zabcheck(...words.split(" "));
  expect({ code, stdout }, stderr).toEqual({ code: 64, stdout: "" });
  expect(stderr).toMatch(/^zabcheck: [^\n]+ \([^\n]+\)\n$/);
  expect(stderr).toMatch(message);
}

/**
 * For each command: arguments that work within a second or two, and arguments with a bad value. Commands that
 * need Docker, Redis or more time have their own tests.
 */
const commands: { readonly [name: string]: { readonly valid?: string; readonly bad: string } } = {
  explore: { valid: "explore two-phase-commit --no-keep", bad: "explore zab --servers 99" },
  run: { valid: "run register --time 1s --seed 1", bad: "run register --time 60" },
  check: { valid: "check history.jsonl --as register", bad: "check history.jsonl --as registr" },
  diagnose: { valid: "diagnose s1 s2 s3", bad: "diagnose nowhere" },
  nightly: { valid: "nightly embedded --print", bad: "nightly embedded --memory much" },
  worker: { bad: "worker --queue nowhere" },
  replay: { valid: "replay latest --results kept", bad: "replay nothing" },
  shrink: { bad: "shrink latest --results kept" },
  serve: { valid: "serve --results kept --static site", bad: "serve --port 99999" },
  embedded: { bad: "embedded --servers 0" },
  demo: { bad: "demo --seed x" },
  reproduce: { valid: "reproduce", bad: "reproduce 4711" },
  faults: { valid: "faults --cluster embedded", bad: "faults --cluster cloud" },
  docker: { bad: "docker image --release tomorrow" },
  defects: { valid: "defects", bad: "defects 3.9.x" },
};

test("covers every command", async () => {
  const program = await makeProgram();
  expect(Object.keys(commands).sort()).toEqual(program.commands.map((each) => each.name()).sort());
});

// Other tests of the gate start the remaining commands.
describe.concurrent.each(
  Object.entries(commands).filter(([name]) => sized(["reproduce", "docker"].includes(name), true)),
)("the installed command's %s", (name, { valid, bad }) => {
  test("shows its help", async () => {
    const { code, stdout, stderr } = await zabcheck(name, "--help");
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).toContain(`Usage: zabcheck ${name}`);
  });

  if (valid !== undefined)
    test("works", async () => {
      const { code, stdout, stderr } = await zabcheck(...valid.split(" "));
      expect(code, stderr).toBe(0);
      expect(stdout).not.toBe("");
    });

  test("refuses an unknown option and a bad value", async () => {
    const needed = { explore: "explore zab", worker: "worker --queue redis://localhost" }[name] ?? name;
    await refuses(`${needed} --frobnicate`, /unknown option '--frobnicate'/);
    await refuses(bad, /./);
  });
});

describe.concurrent("the installed command", () => {
  test.each(
    [
      ["chek", /unknown command 'chek' \(did you mean 'check'\?/],
      ["help chek", /unknown command 'chek' \(did you mean 'check'\?/],
      ["run", /missing required argument 'workload'/],
      ["run registr", /unknown workload 'registr' \(did you mean 'register'\?/],
      ["run register --faults partitoin", /unknown fault 'partitoin' \(did you mean 'partition'\?/],
      ["nightly dokcer", /unknown plan 'dokcer' \(did you mean 'docker'/],
      ["run register --defect reused-epoch", /use --variant/],
      ["run lock -o mistake=watch-all", /--variant/],
      ["explore zap", /unknown model 'zap' \(did you mean 'zab'\?/],
      ["explore zab --serverz 3", /unknown option '--serverz' \(did you mean --servers\?/],
      ["explore --servers 3", /expected a model before '--servers'/],
      ["check history.jsonl --as constructor", /unknown type 'constructor'/],
    ].filter(([words]) => sized(words === "chek" || words.includes("--serverz"), true)),
  )("refuses `%s` with a hint", refuses);

  test("says which packages --queue needs if they are not installed", async () => {
    for (const words of [["worker"], ["nightly", "embedded"]]) {
      const { code, stderr } = await zabcheck(...words, "--queue", "redis://localhost:1");
      expect(code).toBe(70);
      expect(stderr).toMatch(
        /^zabcheck: --queue needs the packages bullmq and ioredis \(.*npm install.*\)\n$/,
      );
    }
  });

  test("says which package a system's client needs, before it starts anything", async () => {
    const { code, stderr } = await zabcheck("run", "lock", "--system", "redis");
    expect(stderr).toMatch(
      /^zabcheck: --system redis needs the package ioredis \(.*npm install ioredis\)\n$/,
    );
    expect(code).toBe(70);
  });

  test("shows the options of a model", async () => {
    for (const words of [
      ["explore", "zab", "--help"],
      ["help", "explore", "zab"],
    ]) {
      const { code, stdout } = await zabcheck(...words);
      expect(code).toBe(0);
      expect(stdout).toContain("--transactions");
    }
  });
});
