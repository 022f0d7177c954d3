import {
  appendFileSync,
  cpSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import type { Outcome } from "../../../checkers/index.ts";
import { findRun, readRunManifest } from "../../../results/index.ts";
import { replayOutput } from "../../../results/schemas/testing/index.ts";
import { presenceAfter } from "../../run/experiment/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../../testing/printed.ts";
import { compareHistories } from "./compare-histories.ts";
import { changedVerdicts, tryOf } from "./replay-run.ts";

vi.setConfig({ testTimeout: 180_000 });
catchPrinted();

let results = "";
let original = "";

beforeAll(async () => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-replay-"));
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  await main([
    ...["run", "register", "--time", "6s", "--seed", "5", "--faults", "kill,partition", "--rate", "300"],
    ...["--option", "keys=3", "--results", results],
  ]);
  original = findRun("latest", results);
  vi.restoreAllMocks();
});
afterAll(() => rmSync(results, { recursive: true, force: true }));

const zabcheck = (...words: readonly string[]): Promise<number> => main([...words, "--results", results]);
const historyOf = (directory: string): string => join(directory, "history.jsonl");

/** A copy of the original run with a changed manifest or history. */
function changed(name: string, change: (directory: string) => void): string {
  const directory = join(results, "changed", name);
  rmSync(directory, { recursive: true, force: true });
  cpSync(original, directory, { recursive: true });
  change(directory);
  return directory;
}

function edit(directory: string, fields: object): void {
  const path = join(directory, "manifest.json");
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, "utf8")), ...fields }));
}

test("repeats a run on the embedded ensemble byte for byte, and says so", async () => {
  expect(await zabcheck("replay", original)).toBe(0);
  expect(stdout).toMatch(/^the same history, byte for byte: [\d,]+ events$/m);
  expect(stdout).toMatch(/^the same verdicts: \d+$/m);
  const again = findRun("latest", results);
  expect(again).not.toBe(original);
  expect(readFileSync(historyOf(again)).equals(readFileSync(historyOf(original)))).toBe(true);
  expect(readRunManifest(again)).toMatchObject({
    origin: { kind: "replay", of: original },
    command: `zabcheck replay ${again}`,
  });
});

test("can replay a replay, and --json says what was compared", async () => {
  expect(await zabcheck("replay", "latest", "--json")).toBe(0);
  const output = JSON.parse(stdout) as { replay: { sameHistory: boolean; commonEvents: number } };
  expect(replayOutput.safeParse(output).error).toBeUndefined();
  expect(output.replay).toMatchObject({ sameHistory: true, changed: [] });
  expect(output.replay.commonEvents).toBeGreaterThan(500);
});

test("never passes if the history differs, and says where and why", async () => {
  const strayed = changed("strayed", (directory) => {
    const lines = readFileSync(historyOf(directory), "utf8").split("\n");
    lines[100] = lines[100]!.replace('"process":', '"process": ');
    writeFileSync(historyOf(directory), lines.join("\n"));
    edit(directory, { zabcheck: "0.0.1" });
  });
  expect(await zabcheck("replay", strayed)).toBe(2);
  expect(stdout).toMatch(/^A DIFFERENT HISTORY from event 99 on: zabcheck was 0\.0\.1 and is /m);
});

test.each(["interrupted", "failed"].filter((_, at) => sized(at === 0, true)))(
  "%s: the early end explains only a later difference",
  async (status) => {
    const endedAt = (stoppedNs: number | undefined): string =>
      changed(`${status} at ${stoppedNs}`, (directory) => {
        const lines = readFileSync(historyOf(directory), "utf8").split("\n");
        lines[100] = lines[100]!.replace('"process":', '"process": ');
        writeFileSync(historyOf(directory), lines.join("\n"));
        edit(directory, { status, stoppedNs });
      });
    expect(await zabcheck("replay", endedAt(1))).toBe(0);
    expect(await zabcheck("replay", endedAt(5e9))).toBe(2);
    expect(await zabcheck("replay", endedAt(undefined))).toBe(2);
  },
);

test("compares the beginning of a run that was killed", async () => {
  const cut = changed("cut", (directory) => {
    truncateSync(historyOf(directory), 50_000);
    edit(directory, { status: "running", verdicts: [], outcome: null });
  });
  expect(await zabcheck("replay", cut)).toBe(0);
  expect(stdout).toMatch(/^the same history up to where the original run was killed, .*: [\d,]+ events$/m);
  expect(stdout).toContain("the original run was not checked");
});

test("refuses a run whose options were not stored", async () => {
  const old = changed("old", (directory) => edit(directory, { spec: { workload: "register" } }));
  expect(await zabcheck("replay", old)).toBe(64);
  expect(stderr).toMatch(/does not contain the options of the run/);
  const broken = changed("broken", (directory) =>
    edit(directory, { spec: { workload: "register", faults: "none", cluster: "moon" } }),
  );
  expect(await zabcheck("replay", broken)).toBe(64);
  expect(stderr).toMatch(/manifest\.json: spec: cluster: /);
});

test("refuses anything that is neither a run nor a trace", async () => {
  expect(await zabcheck("replay", join(results, "nothing"))).toBe(64);
  expect(stderr).toMatch(
    /nothing: cannot be read: ENOENT.*\(expected a file .* or the directory of a run\)$/m,
  );
});

test("a printed schedule gives the same run as its seed", async () => {
  const words = ["run", "register", "--time", "6s", "--seed", "5", "--rate", "300", "--option", "keys=3"];
  expect(await zabcheck(...words, "--faults", "kill,partition", "--print-schedule")).toBe(0);
  const path = join(results, "schedule.json");
  writeFileSync(path, stdout);
  expect(JSON.parse(stdout)).toEqual(readRunManifest(original).schedule);
  for (const file of [path, join(original, "manifest.json")]) {
    expect(await zabcheck(...words, "--schedule", file)).toBe(0);
    const given = findRun("latest", results);
    expect(compareHistories(historyOf(given), historyOf(original)).same).toBe(true);
    expect(readRunManifest(given).command).toContain(`--schedule '[{"startMs"`);
  }
});

test("refuses an invalid schedule with file, line and position", async () => {
  const path = join(results, "bad.json");
  const refused = async (text: string, message: RegExp): Promise<void> => {
    writeFileSync(path, text);
    forgetPrinted();
    expect(await zabcheck("run", "register", "--time", "1s", "--schedule", path)).toBe(64);
    expect(stderr).toMatch(message);
  };
  await refused('[\n  {"startMs": 1 2}\n]', /bad\.json:2:\d+: is not valid JSON/);
  await refused(
    '[{"startMs": -1, "holdMs": 1, "family": "kill", "plan": {}}]',
    /bad\.json: schedule: \[0\]\.startMs: /,
  );
  await refused('[{"startMs": 1, "holdMs": 1, "family": "flood", "plan": {}}]', /unknown fault 'flood'/);
  writeFileSync(path, "[]");
  expect(await zabcheck("run", "register", "--time", "1s", "--schedule", path, "--faults", "kill")).toBe(64);
  expect(stderr).toContain("--schedule and --faults exclude each other");
});

test("compares whole lines, and distinguishes a shorter history from a different one", () => {
  const [a, b] = [join(results, "a.jsonl"), join(results, "b.jsonl")];
  const lines = ["header", "one", "two", "three", ""].join("\n");
  writeFileSync(a, lines);
  writeFileSync(b, lines);
  expect(compareHistories(a, b)).toEqual({ same: true, events: 3 });
  appendFileSync(b, "torn");
  expect(compareHistories(a, b)).toEqual({ same: true, events: 3 });
  appendFileSync(b, "\n");
  expect(compareHistories(a, b)).toMatchObject({ same: false, events: 3, ended: "first" });
  expect(compareHistories(b, a)).toMatchObject({ same: false, events: 3, ended: "second" });
  writeFileSync(b, lines.replace("two", "twx"));
  expect(compareHistories(a, b)).toMatchObject({ same: false, events: 1, ended: "neither" });
  writeFileSync(a, `header\n${"x".repeat(200_000)}\nend\n`);
  writeFileSync(b, `header\n${"x".repeat(200_000)}\nEnd\n`);
  expect(compareHistories(a, b)).toMatchObject({ same: false, events: 1, ended: "neither" });
});

test("reports verdicts that are different, new or missing", () => {
  const of = (name: string, verdict: "holds" | "violated") => ({ name, verdict, detail: "" });
  const before = [of("a", "holds"), of("b", "holds"), of("c", "holds")];
  expect(changedVerdicts(before, [of("a", "holds"), of("b", "violated"), of("d", "holds")])).toEqual([
    "b",
    "c",
    "d",
  ]);
  expect(changedVerdicts(before, before)).toEqual([]);
});

test.each([
  ["holds holds", undefined],
  ["holds holds returns", "present"],
  ["holds unknown holds holds", "absent"],
  ["unknown holds unknown unknown", "undecided"],
  // The same bug can have another title.
  ["violated holds holds holds", "undecided"],
] as const)("after the tries '%s', the incident is %s", (words, presence) => {
  const tries = words.split(" ").map((word) => {
    const verdict = word === "returns" ? "violated" : (word as Outcome);
    const now = {
      ...readRunManifest(original),
      outcome: verdict,
      verdicts: [{ name: "order", verdict, detail: "" }],
    };
    return { now, incident: { title: "lost write", hasReturned: word === "returns" } };
  });
  expect(presenceAfter(tries.map(tryOf), 3)).toBe(presence);
});
