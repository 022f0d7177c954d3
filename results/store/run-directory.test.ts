import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { manifestFor } from "../page/testing/store.ts";
import { findRun, RunDirectory } from "./run-directory.ts";

function resultsFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-run-directory-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("the link 'latest' gives its present target, also with the slash that a shell's completion adds", () => {
  const root = resultsFolder();
  const run = RunDirectory.create(root, manifestFor());
  run.link();

  expect(findRun("latest", root)).toBe(run.path);
  expect(findRun(`${root}/latest/`, root)).toBe(run.path);
});

test("a scenario's folder is deleted with its last discarded run, and not before", () => {
  const root = resultsFolder();
  const first = RunDirectory.create(root, manifestFor({ seed: 1 }));
  const second = RunDirectory.create(root, manifestFor({ seed: 2 }));

  first.discard();
  expect(existsSync(second.path)).toBe(true);
  second.discard();
  expect(existsSync(dirname(second.path))).toBe(false);
});
