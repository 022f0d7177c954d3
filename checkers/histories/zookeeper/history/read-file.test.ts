import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type Event, encodeEvent, encodeHeader } from "../../../../model/index.ts";
import { ScriptedHistory } from "../testing/scripts/scripted-history.ts";
import { readZookeeperFile } from "./read-file.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck-filed-"));
afterAll(() => rmSync(folder, { recursive: true }));
const file = join(folder, "history.jsonl");

const { events } = new ScriptedHistory([`c1 create /a ${"é".repeat(5000)}`, "c1 exists /a"]);

function write(history: readonly Event[]): void {
  writeFileSync(file, (encodeHeader() + history.map(encodeEvent).join("")).trimEnd());
}

test("reads each event again: long ones, the last one without a line feed, and those after a gap", () => {
  const sparse = events.map((event) => ({ ...event, index: 2 * event.index }));
  write(sparse);
  const { history, operations, warnings } = readZookeeperFile(file);
  expect(sparse.map(({ index }) => history.events.at(index))).toEqual(sparse);
  expect([operations, warnings]).toEqual([2, []]);
});

test("notices that the file has changed", () => {
  write(events);
  const { history } = readZookeeperFile(file);
  for (const others of [events.slice(1), []]) {
    write(others);
    expect(() => history.events.at(0)).toThrow(expect.objectContaining({ code: "changed" }));
  }
});

test.each([
  ["a request of the wrong form", { ...events[1]!, value: {} }],
  ["a response without a request", events[2]!],
])("%s is bad input at its line", (_, event) => {
  write([event, events[3]!]);
  expect(() => readZookeeperFile(file)).toThrow(new RegExp(`^${file}:2(?!.*jsonl)`));
});

test("its table answers from columns, and reads the file only for values", () => {
  write(events);
  const { history, table } = readZookeeperFile(file);
  expect(events.map((_, position) => table.valueAt(position))).toEqual(events.map(({ value }) => value));
  write([]);
  const heads = events.map((_, at) => [table.processAt(at), table.typeAt(at), table.functionAt(at)]);
  expect(heads).toEqual(events.map(({ process, type, f }) => [process, type, f]));
  expect([1, events.length].map((index) => history.events.timeAt(index))).toEqual([
    events[1]!.time,
    Number.NaN,
  ]);
});
