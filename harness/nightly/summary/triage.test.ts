import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import {
  type FailureGroup,
  type NightlySummary,
  remarksOn,
  triageAdvice,
} from "../../../results/nightly/index.ts";
import { Triage, type TriageFile, readTriage } from "./triage.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck-triage-"));
afterAll(() => rmSync(folder, { recursive: true }));
const entry = { incident: "lost write", issue: "OPS-7", until: "2027-01-31" };

function read(...entries: readonly object[]): TriageFile {
  writeFileSync(join(folder, "triage.json"), JSON.stringify(entries));
  return readTriage(join(folder, "triage.json"));
}

test("a patch's path is relative to the file", () => {
  writeFileSync(join(folder, "own.btm"), "");
  expect(read(entry, { patch: "own.btm" })).toMatchObject({
    accepted: [entry],
    patches: [join(folder, "own.btm")],
  });
});

test("a single entry needs no brackets", () => {
  writeFileSync(join(folder, "single.json"), JSON.stringify(entry));
  expect(readTriage(join(folder, "single.json")).accepted).toEqual([entry]);
});

test("the entries that a summary prints for several places fit a new file, and the list of an old one", () => {
  const suggested = ["3.9.5", "3.8.6"].map((on) => ({ ...entry, on }));
  const { entries } = triageAdvice(
    { triage: { file: "", suggested } } as unknown as NightlySummary,
    {
      title: entry.incident,
      verdict: "violated",
      places: suggested.map(({ on }) => ({ name: "lock", where: on })),
    } as unknown as FailureGroup,
  )!;
  const pasted = JSON.parse(entries) as object[];
  expect(read(...pasted).accepted).toEqual(suggested);
  expect(read(entry, pasted).accepted).toEqual([entry, ...suggested]);
});

test("an entry whose findings give no title accepts nothing, and the summary says how to rewrite it", () => {
  const { incident: _, ...scope } = entry;
  const file = read(entry, { ...scope, findings: ["wrong-read"] });
  expect(file.accepted).toEqual([entry]);
  const triage = new Triage(file, "2027-01-01T00:00:00.000Z").report();
  expect(remarksOn({ jobs: [], triage })[0]).toMatch(/entry 2: replace "findings" with .* accepts nothing/);
});

test("an error has the number of the written entry, although an earlier one names two incidents", () => {
  const { incident: _, ...scope } = entry;
  expect(() => read({ ...scope, findings: ["lost-write", "herd"] }, scope)).toThrow(/entry 2: incident/);
});

test.each([
  [{ ...entry, until: undefined }, /entry 2: until/],
  [{ ...entry, until: "soon" }, /entry 2: until: expected its last day/],
  [{ ...entry, issue: undefined }, /entry 2: issue/],
  [{ ...entry, incident: ["lost write", "herd"] }, /entry 2: incident: expected the title/],
  [{ ...entry, incident: undefined, findings: [] }, /entry 2: incident: expected the title/],
  [{ patch: "gone.btm" }, /gone.btm/],
])("refuses %j", (wrong, message) => {
  expect(() => read(entry, wrong)).toThrow(message);
});

test("a user's model is named relative to the file", () => {
  const topic = {
    kind: "exploration",
    name: join(folder, "m.js"),
    where: "model",
    faults: "",
    seed: null,
  } as const;
  const result = { failed: [{ title: entry.incident, verdict: "violated", summary: "" }] } as never;
  for (const name of ["./m.js", topic.name])
    expect(new Triage(read({ ...entry, in: name }), "2027-01-01").apply(topic, result).verdict).toBe(
      "known-defect",
    );

  const other = new Triage(read({ ...entry, in: "./other.js" }), "2027-01-01");
  expect(other.apply(topic, result).verdict).toBe("violated");
  expect(other.report().suggested).toMatchObject([{ in: "./m.js" }]);
});
