import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Command } from "commander";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { explore } from "../../../checkers/models/index.ts";
import { setups } from "../../../model/peers/index.ts";
import { models } from "../../../model/registry.ts";
import { renderRun } from "../../../results/index.ts";
import { exploreCommand } from "../../commands/explore/explore-command.ts";
import { commandFor } from "../../commands/explore/flags.ts";
import { OutputOption, namesPath } from "../../io/terminal/output-option.ts";
import { exitCodeOfCommand } from "../../io/terminal/run-command.ts";
import { main, makeProgram } from "../../main.ts";
import { formatEpisodeFile } from "../../run/peers/episode-file.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../printed.ts";
import { performIn } from "../trial.ts";

catchPrinted();

const root = mkdtempSync(join(tmpdir(), "zabcheck-outputs-"));
afterAll(() => rmSync(root, { recursive: true }));
const newFolder = () => mkdtempSync(join(root, "case-"));
const written = (name: string, text: string) => {
  const path = join(newFolder(), name);
  writeFileSync(path, text);
  return path;
};

const register = (read: number) =>
  [
    "{:type :invoke, :process 0, :f :write, :value 1}",
    "{:type :ok, :process 0, :f :write, :value 1}",
    "{:type :invoke, :process 1, :f :read, :value nil}",
    `{:type :ok, :process 1, :f :read, :value ${read}}`,
  ].join("\n");
const good = written("good.edn", register(1));
const bad = written("bad.edn", register(2));
const episode = written(
  "start.json",
  formatEpisodeFile({ incident: "", settings: {}, unpatched: [], episode: { setup: setups[0]!, moves: [] } }),
);
const results = join(root, "results");
const dieHard = models.find(({ name }) => name === "die-hard")!;
let run: { directory: string; history: string };
beforeAll(async () => {
  run = await performIn(results, "register", { time: "1s", rate: 10 });
});

/** For each option that names an output: a command that writes it. */
const writers = {
  "check --report": ["check", good, "--as", "register"],
  "check --history": ["check", "clusters/capture/testing/clients/c-client.pcap.gz"],
  "diagnose --report": ["diagnose", "examples/broken-ensemble/zk1.tar.gz"],
  "embedded --record": ["embedded", "--port", "0"],
  "explore --checkpoint": ["explore", "die-hard", "--no-keep"],
  "explore --dot": ["explore", "die-hard", "--no-keep"],
  "explore --history": ["explore", "lock", "--variant", "fixed-path", "--no-keep"],
  "explore --trace": ["explore", "die-hard", "--no-keep"],
  "replay --junit": ["replay", episode, "--runs", "1"],
  "run --junit": ["run", "register", "--time", "1s", "--rate", "10", "--results", results],
  "serve --static": ["serve", "--results", results],
};

/** Options that only read their path, or only add new names to a folder. */
const harmless = {
  "": ["--results", "--config", "--log-patterns", "--mutant", "--variant"],
  check: ["--logs", "--workload"],
  diagnose: ["--credentials", "--history", "--server-log"],
  explore: ["--resume", "--spill"],
  image: ["--jars"],
  nightly: ["--sources", "--triage"],
  run: ["--compose", "--credentials", "--own-patch", "--schedule"],
};

const withSubcommands = (command: Command): Command[] => [
  command,
  ...command.commands.flatMap(withSubcommands),
];
const options = [
  ...withSubcommands(await makeProgram()),
  commandFor("die-hard", dieHard).name("explore"),
].flatMap((command) => command.options.map((option) => ({ command: command.name(), option })));
const outputs = options
  .filter(({ option }) => option instanceof OutputOption)
  .map(({ command, option }) => ({
    name: `${command} ${option.long}`,
    flag: option.long,
    isFolder: option.flags.endsWith("<folder>"),
  }));

test("every option with a path is declared as an output, or is known to destroy nothing", () => {
  const undeclared = options
    .filter(({ option }) => !(option instanceof OutputOption))
    .filter(({ option }) => namesPath(option) || (option.required && /^write\b/.test(option.description)))
    .filter(({ command, option }) => ![...harmless[""], ...(harmless[command] ?? [])].includes(option.long));
  expect(undeclared.map(({ command, option }) => `${command} ${option.flags}`)).toEqual([]);
  expect(outputs.map(({ name }) => name).sort()).toEqual(Object.keys(writers).sort());
});

/** `explore` would start a thread for each call. */
const zabcheck = (words: string[]) =>
  words[0] === "explore" ? exitCodeOfCommand(() => exploreCommand(words.slice(1))) : main(words);

async function expectRefusal(words: string[], reason: string): Promise<void> {
  forgetPrinted();
  const code = await zabcheck(words);
  expect({ code, stdout }, stderr).toEqual({ code: 64, stdout: "" });
  expect(stderr).toMatch(/^zabcheck: .+ \(.+\)\n$/);
  expect(stderr).toContain(reason);
}

async function write(words: string[]): Promise<void> {
  forgetPrinted();
  const ended = zabcheck(words);
  if (words[0] === "embedded") {
    await expect.poll(() => stdout + stderr).not.toBe("");
    process.emit("SIGINT");
  }
  expect(await ended, stderr).toBeLessThan(3);
}

describe.each(outputs)("$name", ({ name, flag, isFolder }) => {
  const command = (path: string) => [...writers[name], flag, path];

  test("leaves a file of the user's as it is, also through a link", async () => {
    const notes = written("notes.txt", "my notes");
    const link = join(newFolder(), "link");
    symlinkSync(notes, link);
    for (const path of [notes, link, join(notes, ".."), run.history])
      await expectRefusal(command(path), flag);
    expect(readFileSync(notes, "utf8")).toBe("my notes");
    expect(readdirSync(join(notes, ".."))).toEqual(["notes.txt"]);
  });

  test("fills an empty place, and replaces its own output, but no other", async () => {
    const path = isFolder ? newFolder() : written("output", "");
    await write(command(path));
    expect(isFolder ? readdirSync(path).length : readFileSync(path).length).toBeGreaterThan(0);
    await write([...command(path), ...(flag === "--checkpoint" ? ["--resume", path] : [])]);
    for (const other of outputs.filter(
      (each) => each.name !== name && !(each.flag === flag && ["--report", "--junit"].includes(flag)),
    ))
      await expectRefusal([...writers[other.name], other.flag, path], other.flag);
  });
});

test("an input is refused under any of its names, even if it is an earlier output", async () => {
  const folder = newFolder();
  const [history, other] = [join(folder, "capture.jsonl"), join(folder, "other.jsonl")];
  await write([...writers["check --history"], "--history", history]);
  linkSync(history, other);
  await expectRefusal([...writers["check --history"], history, "--history", other], "is also an input");
  const empty = written("empty.pcap", "");
  await expectRefusal([...writers["check --history"], empty, "--report", empty], "is also an input");
});

test("two outputs need two paths, and a trace also needs the one for Apalache's format", async () => {
  const folder = newFolder();
  const [trace, itf] = [join(folder, "t.json"), join(folder, "t.itf.json")];
  await expectRefusal([...writers["explore --dot"], "--trace", trace, "--dot", itf], "writes it, too");
  writeFileSync(itf, JSON.stringify({ "#meta": { format: "ITF" } }, null, 2));
  await expectRefusal([...writers["explore --trace"], "--trace", trace], itf);
  expect(existsSync(trace)).toBe(false);
});

test("a missing folder is refused before the work, and a stream is written", async () => {
  await expectRefusal([...writers["explore --dot"], "--dot", join(root, "no/graph")], "does not exist");
  await expectRefusal([...writers["explore --dot"], "--dot", join(root, "no/")], "is not a file");
  await write([...writers["check --history"], "--history", "/dev/null", "--report", "/dev/null"]);
});

test("a search continues in the folder from which it resumes", async () => {
  const folder = join(newFolder(), "checkpoint");
  await write([...writers["explore --checkpoint"], "--checkpoint", folder, "--depth", "2"]);
  await write([...writers["explore --checkpoint"], "--checkpoint", folder, "--resume", folder]);
});

test("the library's writers follow the same rule", async () => {
  const notes = written("notes.txt", "my notes");
  await expect(explore(dieHard, { checkpoint: join(notes, "..") })).rejects.toThrow("holds other files");

  const mine = written("latest", "my latest thoughts");
  const { directory } = await performIn(join(mine, ".."), "register", { time: "1s", rate: 10 });
  expect(readFileSync(mine, "utf8")).toBe("my latest thoughts");
  copyFileSync(notes, join(directory, "report.html"));
  await expect(renderRun(directory)).rejects.toThrow("is not a report that zabcheck wrote");
});

describe("the report of several files has the command's verdict", () => {
  const missing = join(root, "missing.edn");
  test.each([
    [[bad, good], 1, "violated", `1 of 2 files hold. In ${bad}`],
    [[good, bad, missing], 1, "violated", `1 of 3 files hold. In ${bad}`],
    [[missing, good], 64, "unknown", `1 of 2 files hold. In ${missing}: Not checked`],
    [[good, good], 0, "holds", "2 of 2 files hold"],
  ])("%#", async (files, code, outcome, headline) => {
    const page = join(newFolder(), "page.html");
    expect(await main(["check", ...files, "--as", "register", "--report", page])).toBe(code);
    expect(stdout).toContain(`\n${outcome}: `);
    const [, data] = /id="inlined-data">(.*?)<\/script>/s.exec(readFileSync(page, "utf8"))!;
    expect(JSON.parse(data).index.entries).toMatchObject([
      { outcome, headline: expect.stringContaining(headline) },
    ]);
  });
});
