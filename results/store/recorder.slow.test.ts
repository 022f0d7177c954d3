import { mkdtempSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test } from "vitest";
import { HistoryDecoder, OperationError } from "../../model/index.ts";
import { startProcess } from "../testing/index.ts";
import { HistoryRecorder } from "./recorder.ts";

let folder = "";
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "zabcheck-recorder-"))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function read(path: string): { readonly events: number; readonly torn: boolean } {
  const decoder = new HistoryDecoder({ file: path });
  const events = decoder.write(readFileSync(path));
  const end = decoder.end();
  return { events: events.length + end.events.length, torn: end.torn !== undefined };
}

function record(path: string, count: number, through: boolean): HistoryRecorder {
  const recorder = new HistoryRecorder(path, through);
  for (let i = 0; i < count; i++) {
    const type = i % 2 === 0 ? "invoke" : "ok";
    recorder.append({ time: i, process: 0, type, f: "write", value: `ünï ${i}` });
  }
  return recorder;
}

test("writes events at once if requested", () => {
  const path = join(folder, "history.jsonl");
  const recorder = record(path, 7, true);
  expect(read(path)).toEqual({ events: 7, torn: false });
  expect(recorder.append({ time: 7, process: 0, type: "ok", f: "write", value: null }).index).toBe(7);
  recorder.close();
});

test("writes all batches when it is closed", () => {
  const path = join(folder, "history.jsonl");
  const recorder = record(path, 1001, false);
  recorder.close();
  recorder.close();
  expect(read(path).events).toBe(1001);
});

test("never overwrites a history, and reports a missing folder", () => {
  const path = join(folder, "history.jsonl");
  record(path, 2, true).close();
  expect(() => new HistoryRecorder(path, true)).toThrow(OperationError);
  expect(() => new HistoryRecorder(join(folder, "no", "history.jsonl"), true)).toThrow(/ENOENT/);
  expect(read(path).events).toBe(2);
});

test("a history that was torn anywhere can be read up to there", async () => {
  const path = join(folder, "history.jsonl");
  record(path, 40, true).close();
  const whole = readFileSync(path);
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: whole.length }), (length) => {
      const cut = new HistoryDecoder({ file: "cut" });
      const events = cut.write(whole.subarray(0, length));
      const end = cut.end();
      const lines = whole.subarray(0, length).toString("latin1").split("\n").length - 1;
      expect(events.length + end.events.length).toBeGreaterThanOrEqual(Math.max(0, lines - 1));
    }),
  );
  truncateSync(path, whole.length - 3);
  expect(read(path)).toEqual({ events: 39, torn: true });
});

const recording = join(import.meta.dirname, "record-until-killed.child.ts");

test("a process that is killed at any moment leaves every appended event", { timeout: 180_000 }, async () => {
  for (let i = 0; i < 4; i++) {
    const path = join(folder, `history-${i}.jsonl`);
    const child = startProcess(process.execPath, [recording, path, "through"]);
    await new Promise((resolve) => child.process.stdout?.once("data", resolve));
    await sleep(Math.random() * 150);
    child.process.kill("SIGKILL");
    const { stdout, signal } = await child.ended;
    expect(signal).toBe("SIGKILL");
    const reported = Number(stdout.trimEnd().split("\n").at(-1));
    expect(reported).toBeGreaterThan(0);
    expect(read(path).events).toBeGreaterThanOrEqual(reported);
  }
});
