import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test } from "vitest";
import { job } from "../testing/jobs.ts";
import { Journal, readJournal, type OwnedJournalLine } from "./journal.ts";
import { notRun } from "./job-result.ts";

let path = "";
let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-journal-"));
  path = join(folder, "journal.jsonl");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const owner = { pid: 7, start: "1", host: "h", boot: "b", namespace: "n" };
const at = (second: number): string => new Date(Date.UTC(2026, 0, 1, 0, 0, second)).toISOString();
const result = notRun(job("a", ["holds"]), "no reason");

const lines: readonly OwnedJournalLine[] = [
  { event: "session", at: at(0), owner },
  { event: "started", at: at(1), job: "a" },
  { event: "running", at: at(1), job: "a", owner },
  { event: "ended", at: at(10), job: "a", result },
  { event: "started", at: at(10), job: "b" },
  { event: "postponed", at: at(12), job: "b", reason: "no engine" },
  { event: "started", at: at(14), job: "b" },
  { event: "running", at: at(14), job: "b", owner },
  { event: "started", at: at(15), job: "c" },
  // Another session begins an hour later.
  { event: "session", at: at(3600), owner: { ...owner, pid: 8 } },
  { event: "ended", at: at(3605), job: "b", result },
];

function write(all: readonly OwnedJournalLine[]): void {
  const journal = new Journal(path);
  for (const line of all) journal.write(line);
  journal.close();
}

test("reads back finished jobs, running jobs and the active time", () => {
  write(lines);
  const state = readJournal(path);
  expect([...state.results.keys()]).toEqual(["a", "b"]);
  expect([...state.underWay]).toEqual([["c", null]]);
  expect(Object.fromEntries(state.starts)).toEqual({ a: 1, b: 2, c: 1 });
  expect(Object.fromEntries(state.postponed)).toEqual({ b: 1 });
  expect([state.owner?.pid, state.finished]).toEqual([8, false]);
  expect(state.activeMs).toBe(15_000 + 5000);
  write([{ event: "finished", at: at(3606) }]);
  expect(readJournal(path).finished).toBe(true);
});

test("a journal that was torn anywhere keeps its complete lines, and can continue", async () => {
  write(lines);
  const whole = readFileSync(path);
  await fc.assert(
    fc.property(fc.nat(whole.length), (length) => {
      writeFileSync(path, whole.subarray(0, length));
      const kept = whole.subarray(0, length).toString().split("\n");
      const complete = kept
        .filter((line, i) => i < kept.length - 1 || line.endsWith("}"))
        .filter(isJson).length;
      const before = readJournal(path);
      write([{ event: "ended", at: at(4000), job: "late", result }]);
      const after = readJournal(path);
      expect([...after.results.keys()]).toEqual([...before.results.keys(), "late"]);
      const counted = lines.slice(0, complete).filter(({ event }) => event === "ended").length;
      expect(before.results.size).toBe(counted);
    }),
  );
});

function isJson(line: string): boolean {
  try {
    JSON.parse(line);
    return true;
  } catch {
    return false;
  }
}

test("leaves out invalid lines", () => {
  write(lines.slice(0, 2));
  appendFileSync(path, '{"event":"ended","job":"a"}\nnonsense\n');
  expect(readJournal(path).results.size).toBe(0);
  expect(readJournal(join(folder, "missing")).results.size).toBe(0);
});

test("whenever its writer is killed, a resumed nightly run knows exactly what was written whole", async () => {
  interface Known {
    readonly underWay: Set<string>;
    readonly ended: Set<string>;
  }
  const entries = fc.record({
    event: fc.constantFrom("started", "ended"),
    id: fc.constantFrom("a", "b", "c"),
    tornAt: fc.option(fc.nat(40), { freq: 2 }),
  });
  const commands = entries.map(({ event, id, tornAt }): fc.Command<Known, { journal: Journal }> => ({
    check: ({ underWay, ended }) => !ended.has(id) && (event === "started" || underWay.has(id)),
    run({ underWay, ended }, nightlyRun) {
      const line =
        event === "started" ? { event, at: at(1), job: id } : { event, at: at(2), job: id, result };
      if (tornAt === null) {
        nightlyRun.journal.write(line);
        if (event === "started") underWay.add(id);
        else if (underWay.delete(id)) ended.add(id);
      } else {
        nightlyRun.journal.close();
        appendFileSync(path, JSON.stringify(line).slice(0, tornAt));
        nightlyRun.journal = new Journal(path);
      }
      const state = readJournal(path);
      expect([new Set(state.underWay.keys()), new Set(state.results.keys())]).toEqual([underWay, ended]);
    },
    toString: () => `${event} ${id}${tornAt === null ? "" : `, killed after ${tornAt} bytes and resumed`}`,
  }));
  await fc.assert(
    fc.property(fc.commands([commands]), (all) => {
      rmSync(path, { force: true });
      const real = { journal: new Journal(path) };
      fc.modelRun(() => ({ model: { underWay: new Set<string>(), ended: new Set<string>() }, real }), all);
      real.journal.close();
    }),
    { numRuns: 40 },
  );
});
