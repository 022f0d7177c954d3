import { appendFileSync, mkdtempSync, rmSync, truncateSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Fault } from "../../../model/fault.ts";
import { openSteps, UndoJournal, type UndoEntry } from "./undo-journal.ts";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-journal-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const fault: Fault = { kind: "pause", servers: ["s1"] };
const unpause = (container: string): UndoEntry => ({ step: "unpause", container });

test("returns the steps that were not undone, the latest first", () => {
  const journal = new UndoJournal(folder);
  const first = journal.intend(fault, [unpause("a"), { step: "start", container: "a" }]);
  journal.intend(fault, [unpause("b")]);
  journal.intend(fault, [{ step: "open-network", container: "c" }]);
  journal.undone(first);
  expect(openSteps(folder)).toEqual([{ step: "open-network", container: "c" }, unpause("b")]);
  journal.close();
});

test("reads back every kind of step", () => {
  const journal = new UndoJournal(folder);
  const steps = (["start", "unpause", "unlimit", "remove", "open-network"] as const).map(
    (step): UndoEntry => ({ step, container: "a" }),
  );
  journal.intend(fault, steps);
  expect(openSteps(folder)).toEqual(steps);
  journal.close();
});

test("returns nothing for a run without a journal", () => {
  expect(openSteps(join(folder, "none"))).toEqual([]);
});

test("ignores a torn last line, and reads all lines around a damaged one", () => {
  const journal = new UndoJournal(folder);
  journal.intend(fault, [unpause("a")]);
  journal.intend(fault, [unpause("b")]);
  journal.close();
  const path = join(folder, "undo.jsonl");
  truncateSync(path, statSync(path).size - 10);
  expect(openSteps(folder)).toEqual([unpause("a")]);
  appendFileSync(path, '\n{"fault":7,"undo":[{"step":"rm -rf","container":"x"}]}\n{"fault":8,"undo":[]}\n');
  expect(openSteps(folder)).toEqual([unpause("a")]);
});
