import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type TriageFile, readTriage } from "./triage.ts";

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

test.each([
  [{ ...entry, until: undefined }, /entry 2: until/],
  [{ ...entry, until: "soon" }, /entry 2: until: expected its last day/],
  [{ ...entry, issue: undefined }, /entry 2: issue/],
  [{ ...entry, incident: ["lost write", "herd"] }, /entry 2: incident: expected the title/],
  [{ ...entry, incident: undefined, findings: ["lost-write"] }, /entry 2: incident: expected the title/],
  [{ patch: "gone.btm" }, /gone.btm/],
])("refuses %j", (wrong, message) => {
  expect(() => read(entry, wrong)).toThrow(message);
});
