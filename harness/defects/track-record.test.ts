import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Verdict } from "../../checkers/index.ts";
import type { Finding, Reproduction, Sign } from "../../model/index.ts";
import { findReproduction } from "./reproductions.ts";
import { symptomIn } from "./symptom.ts";
import { openTrackRecord, readTrackRecord, recipeOf, talliesOf } from "./track-record.ts";

const scratch = mkdtempSync(join(tmpdir(), "zabcheck-track-record-"));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));
const chosen = findReproduction("4925");

test("series are added with the day and the commit, and all of the current recipe count", async () => {
  const folder = join(scratch, "harness/defects/track-record");
  mkdirSync(folder, { recursive: true });
  await expect(openTrackRecord(scratch)).rejects.toThrow("is not a Git checkout of zabcheck");
  const git = (...words: string[]): string =>
    execFileSync("git", ["-C", scratch, "-c", "user.name=a", "-c", "user.email=a@b", ...words], {
      encoding: "utf8",
    });
  git("init", "-q", "-b", "main");
  git("commit", "-q", "--allow-empty", "-m", "first");
  const recorder = await openTrackRecord(scratch);
  const recipe = recipeOf(chosen.reproduction, false);
  const excerpt = { on: "3.9.3", symptom: ["lost"], timeline: [{ seconds: 1, text: 'a "}"' }], servers: [] };
  recorder.add("4925", { on: "3.9.3", recipe, runs: 2, shown: 2, broke: ["a", "b"] }, excerpt);
  recorder.add("4925", { on: "3.9.3", recipe, runs: 3, shown: 0, unfinished: 1 }, undefined);
  recorder.add("4925", { on: "3.9.3", recipe: "another", runs: 10, shown: 10 }, undefined);
  const stored = readTrackRecord("4925", folder);
  expect(stored.excerpt).toEqual(excerpt);
  expect(talliesOf(chosen, stored)).toEqual([
    {
      ...{ date: expect.stringMatching(/^\d{4}-\d\d-\d\d$/), commit: git("rev-parse", "HEAD").slice(0, 7) },
      ...{ on: "3.9.3", isControl: false, runs: 5, shown: 2, unfinished: 1 },
    },
  ]);
});

test("a change of a step, an option or the symptom is another recipe", () => {
  const { reproduction } = chosen;
  const changed = [
    reproduction,
    { ...reproduction, steps: ["kill A"] },
    { ...reproduction, run: { rate: 1 } },
    { ...reproduction, shows: { logs: /a/ } },
    { ...reproduction, shows: { logs: /b/ } },
  ];
  expect(new Set(changed.map((each) => recipeOf(each, false))).size).toBe(changed.length);
});

test("a run counts only if it has every sign of the defect", () => {
  mkdirSync(join(scratch, "servers/s2"), { recursive: true });
  writeFileSync(join(scratch, "servers/s2/server.log"), "12:00 INFO started\n12:01 WARN Truncating to 0x5\n");
  const finding: Finding = {
    kind: "missing-write",
    severity: "violation",
    blame: { all: ["s1"] },
    zxid: 5,
    path: "/a",
    events: [],
    details: { case: "other", text: "A" },
  };
  const mild: Finding = { ...finding, kind: "logged-twice", severity: "anomaly", causes: ["kept-ack"] };
  const verdicts: readonly Verdict[] = [
    { name: "acknowledged-writes", verdict: "violated", detail: "A", findings: [finding, mild] },
    { name: "recovery", verdict: "holds", detail: "" },
  ];
  const symptom = (shows: Reproduction["shows"], quotes = /Refusing/): unknown =>
    symptomIn({ directory: scratch, verdicts }, "kept-ack", { shows, quotes });
  const fitting = { finds: ["missing-write"], path: "/a", counter: 5, serversMin: 1 } as const;
  expect(symptom(fitting, /Truncating/)).toEqual(["A", "s2 logged: Truncating to 0x5"]);
  // A build may word its log differently.
  expect(symptom([fitting, { violates: "acknowledged-writes" }, { causes: "anomaly" }])).toEqual(["A"]);
  const lacking: readonly Sign[] = [
    { logs: /Refusing/ },
    { violates: "recovery" },
    { causes: "violation" },
    { finds: ["lost-write", "logged-twice"] },
    { ...fitting, path: "/b" },
    { ...fitting, counter: 4 },
    { ...fitting, serversMin: 2 },
  ];
  for (const sign of lacking) expect(symptom([fitting, sign])).toBeUndefined();
});
