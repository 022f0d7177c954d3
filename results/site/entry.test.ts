import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { describeEntry } from "./entry.ts";

function problemWith(makeManifest: (path: string) => void): string | undefined {
  const directory = mkdtempSync(join(tmpdir(), "zabcheck-entry-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  makeManifest(join(directory, "manifest.json"));
  return describeEntry(directory, "register/1", () => undefined).problem;
}

it("reports the system's error for a manifest that cannot be read", () => {
  // Unlike a file without permissions, a folder is unreadable for root, too.
  expect(problemWith((path) => mkdirSync(path))).toContain("EISDIR");
});

it.each([
  ["{", "is not valid JSON"],
  ['{"formatVersion": 99, "zabcheck": "7.0.0"}', "a newer zabcheck (7.0.0) wrote this manifest"],
])("explains why the manifest %s is unreadable", (text, problem) => {
  expect(problemWith((path) => writeFileSync(path, text))).toContain(problem);
});
