import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { manifestFor } from "../page/testing/store.ts";
import { findRun } from "./find-run.ts";
import { RunDirectory } from "./run-directory.ts";

function resultsFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-run-directory-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("the link 'latest' gives its present target, also with the slash that a shell's completion adds", () => {
  const root = resultsFolder();
  const run = RunDirectory.create(root, manifestFor());

  expect(findRun("latest", root)).toBe(run.path);
  expect(findRun(`${root}/latest/`, root)).toBe(run.path);
});

test("a run is found by its name, also inside a nightly run, unless another run has the same name", () => {
  const root = resultsFolder();
  const manifest = manifestFor();
  const job = RunDirectory.create(join(root, "nightly-docker/20260101T120000Z-1/runs/job"), manifest);
  const name = basename(job.path);
  expect(findRun(name, root)).toBe(job.path);

  RunDirectory.create(root, manifest);
  expect(() => findRun(name, root)).toThrow(`${name}: several runs have this name`);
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
