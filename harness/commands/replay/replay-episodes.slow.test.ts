import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test, vi } from "vitest";
import { Host } from "../../../clusters/peers/index.ts";
import { type Move, setups } from "../../../model/peers/index.ts";
import { replayOutput } from "../../../results/schemas/testing/index.ts";
import { noProgress } from "../../io/terminal/progress.ts";
import { main } from "../../main.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { formatEpisodeFile, readEpisodeFile } from "../../run/peers/episode-file.ts";
import { writeRegressionTest } from "../../run/peers/regression-test.ts";
import { catchPrinted, stderr, stdout } from "../../testing/printed.ts";
import { resultsFolder } from "../../testing/results-folder.ts";

catchPrinted();

const setup = setups[0]!;

/** The stock release fails in these without the patch of `truncation`. */
const truncation: readonly Move[] = [
  { kind: "ends-election", server: 1 },
  { kind: "follows", server: 1, other: 2 },
  { kind: "exchanges", server: 1, other: 2 },
  { kind: "requests", server: 2, request: "createSession" },
  { kind: "leader-timeout", server: 2 },
  { kind: "wins-election", server: 1 },
  { kind: "follows", server: 3, other: 1 },
  { kind: "peers-exchange" },
  { kind: "names-leader", server: 1 },
  { kind: "stops-leading", server: 1 },
  { kind: "votes", server: 3, other: 3 },
  { kind: "election-timeout" },
  { kind: "exchanges", server: 2, other: 3 },
];
const impossible = { kind: "follows", server: 1, other: 3 } as const;

function textOf(moves: readonly Move[], unpatched: readonly string[] = [], settings = {}): string {
  return formatEpisodeFile({ incident: "a bug", settings, unpatched, episode: { setup, moves } });
}

function folderWith(files: Record<string, string>): string {
  const folder = resultsFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

test("a folder is played in one JVM, and each file has its own patches and its own verdict", async () => {
  const folder = folderWith({
    "a.json": textOf(truncation, ["truncation"]),
    "b.json": textOf(truncation),
    "more/c.json": textOf([{ kind: "crashes", server: 2 }, impossible]),
    "start.json": textOf([]),
    "README.md": "",
    "._a.json": "",
  });
  symlinkSync("..", join(folder, "more/cycle"));
  const [open, junit] = [vi.spyOn(Host, "open"), join(folder, "junit.xml")];
  expect(await main(["replay", folder, "--json", "--junit", junit]), stderr).toBe(1);
  expect(open).toHaveBeenCalledOnce();
  expect(replayOutput.safeParse(JSON.parse(stdout)).error).toBeUndefined();
  expect(JSON.parse(stdout).files).toMatchObject([
    { file: join(folder, "a.json"), verdict: "violated" },
    { verdict: "holds" },
    { verdict: "unknown", skipped: [{ number: 2, move: impossible }] },
    { verdict: "holds" },
  ]);
  expect(readFileSync(junit, "utf8")).toContain('tests="4" failures="1" errors="1"');
});

test("a step that cannot be taken is named, and other settings get another JVM", async () => {
  const folder = folderWith({
    "a.json": textOf([], [], { maxBatchSize: "7" }),
    "b.json": textOf([impossible]),
  });
  const open = vi.spyOn(Host, "open");
  expect(await main(["replay", join(folder, "a.json"), join(folder, "b.json")]), stderr).toBe(2);
  expect(stdout).toMatch(/^holds .*a\.json.*\nunknown .*b\.json +Step 1, 's1 follows s3'/);
  expect(open.mock.calls.map(([, { settings }]) => settings)).toEqual([{ maxBatchSize: "7" }, {}]);
});

test.each([
  [{}, "", "has no episodes"],
  [{ "a.json": textOf([]), "package.json": "{}" }, "", "package.json: is not an episode"],
  [{ "a.txt": "steps" }, "a.txt", "is not a trace, and not an episode"],
  [{ "a.json": textOf([]).slice(0, -9) }, "a.json", "is not valid JSON"],
])("%j is refused in one line", async (files, name, message) => {
  expect(await main(["replay", join(folderWith(files), name)])).toBe(64);
  expect([stdout, stderr]).toEqual(["", expect.stringMatching(/^zabcheck: .+\n$/)]);
  expect(stderr).toContain(message);
});

function written(moves: readonly Move[], options: object) {
  const failure = { kind: "files-keep-too-much", episode: { setup, moves }, causes: ["truncation"] };
  const spec = parseRunSpec(undefined, { cluster: "peers", ...options });
  const task = { progress: noProgress, over: AbortSignal.abort() };
  return writeRegressionTest(failure, spec, resultsFolder(), task);
}

test("the file of a known defect turns only its patch off, and lacks a setting that it does not need", async () => {
  const { path } = await written(truncation, { patches: "none", set: { maxBatchSize: 7 } });
  const { settings, unpatched } = readEpisodeFile(path);
  expect({ settings, unpatched }).toEqual({ settings: {}, unpatched: ["truncation"] });
});

test("no file is written that would pass on the faulty build", async () => {
  expect(await written(truncation.slice(0, 3), { jvm: ["-Xmx300m"] })).toEqual({
    reason: expect.stringContaining("--jvm"),
  });
});
