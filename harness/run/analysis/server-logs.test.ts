import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { analyzeServerLogs } from "../../../checkers/index.ts";
import { type Event, HistoryBuilder } from "../../../model/index.ts";
import { readServerLogs } from "./server-logs.ts";

/** s1 logs three unknown errors, and then a forbidden one. s2 logs the forbidden one earlier. */
async function violationWith(events: readonly Event[]) {
  const logs = mkdtempSync(join(tmpdir(), "zabcheck-servers-"));
  onTestFinished(() => rmSync(logs, { recursive: true }));
  const errors = { s1: { 1: "one", 2: "two", 3: "three", 9: "forbidden" }, s2: { 7: "forbidden" } };
  for (const [server, bySecond] of Object.entries(errors)) {
    const lines = Object.entries(bySecond).map(
      ([second, text]) => `2026-01-01 00:00:0${second},000 [main] ERROR Leader - ${text}\n`,
    );
    mkdirSync(join(logs, server));
    writeFileSync(join(logs, server, "server.log"), lines.join(""));
  }
  const patterns = [{ pattern: /forbidden/, verdict: "violated", summary: "It is forbidden." }] as const;
  const zeroMs = Date.UTC(2026, 0, 1);
  const read = await readServerLogs({ events, kind: "zookeeper", folder: logs, zeroMs, patterns });
  return analyzeServerLogs(read, { events, zeroMs }).violation;
}

test("a violation in the logs begins with the earliest of the worst errors, and has its time", async () => {
  expect(await violationWith([])).toMatchObject({
    summary: expect.stringMatching(/^s2 at 7\.0 s: It is forbidden\. s1 at 9\.0 s/),
    time: 7e9,
  });
});

test("it has no time if a fault changed the servers' clocks", async () => {
  const fault = { kind: "clock", servers: ["s1", "s2"], offsetMs: 5000 };
  const value = { id: 0, action: "apply", plan: {}, fault };
  const history = new HistoryBuilder();
  history.add({ process: "faults", type: "info", f: "clock", value });
  expect(await violationWith(history.events)).toEqual({
    summary: expect.any(String),
    isInDetail: true,
    events: [],
  });
});

/** A fault of s1 begins and ends at 0 s. The workload ends at 100 s. */
async function verdictAfter(kind: string, action: string, second: number, text: string, count = 1) {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-servers-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "s1"));
  writeFileSync(
    join(folder, "s1", "server.log"),
    `${new Date(1000 * second).toISOString()} ERROR X - ${text}\n`.repeat(count),
  );
  const event = { time: 0, process: "faults", type: "info", f: kind } as const;
  const events: readonly Event[] = [
    { ...event, index: 0, value: { id: 0, action: "apply", fault: { kind, servers: ["s1"] } } },
    { ...event, index: 1, value: { id: 0, action } },
  ];
  return analyzeServerLogs(
    await readServerLogs({ events, kind: "zookeeper", folder, zeroMs: 0, stoppedNs: 100e9 }),
  );
}

const full = "No space left on device";
const partial = "Last transaction was partial";

test.each([
  ["1 s before a full disk", true, "disk-full", "undone", -1, full],
  ["2 s before a full disk", false, "disk-full", "undone", -2, full],
  ["30 s after a full disk", true, "disk-full", "undone", 30, full],
  ["31 s after a full disk", false, "disk-full", "undone", 31, full],
  ["about a torn log after a kill", true, "kill", "undone", 99, partial],
  ["after a skipped kill", false, "kill", "skipped", 1, partial],
  ["about a checksum after a kill", false, "kill", "undone", 1, "CRC check failed"],
  ["about a checksum after a power cut", true, "power-cut", "undone", 1, "CRC check failed"],
])("an error %s is explained: %s", async (_, isExplained, kind, action, second, text) => {
  const { verdict, tolerated } = await verdictAfter(kind, action, second, text);
  expect([verdict, tolerated]).toEqual(
    isExplained ? ["holds", { "errors after faults": 1 }] : ["unknown", undefined],
  );
});

test.each([
  ["before the workload", "holds", -2],
  ["30 s after a fault", "holds", 30],
  ["31 s after a fault", "unknown", 31],
  ["at the end of the workload", "unknown", 100],
  ["after the workload", "holds", 101],
])("a flood of routine errors %s gives %s", async (_, expected, second) => {
  const { verdict } = await verdictAfter("pause", "undone", second, "x\njava.net.ConnectException", 31);
  expect(verdict).toBe(expected);
});
