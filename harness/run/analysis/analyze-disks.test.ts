import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { incidentsOf } from "../../../checkers/verdicts/incidents/index.ts";
import { type Verdict, attribute, Missing, present, summarizeDisks } from "../../../checkers/index.ts";
import { logRecord } from "../../../clusters/index.ts";
import { logFile } from "../../../clusters/protocol/disk/testing/index.ts";
import { faultsProcess } from "../../../model/history/index.ts";
import type { Event, Transaction } from "../../../model/index.ts";
import { type DiskInput, compareDisks, damagedOnPurpose, commonLogOf } from "./analyze-disks.ts";
import { writeReadableLogs } from "./readable-log.ts";

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-disks-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const session = "0x1000012ab340000";
const voters = ["s1", "s2", "s3"];
const transactions = [1, 2, 3, 4].map((counter): Transaction => {
  const header = { session, cxid: counter, zxid: 0x1_0000_0000 + counter, timeMs: counter };
  if (counter > 1)
    return { header, body: { type: "setData", path: "/a", data: `${counter}`, version: counter } };
  const body = {
    type: "create",
    path: "/a",
    data: "",
    acl: [],
    ephemeral: false,
    parentCversion: 1,
  } as const;
  return { header, body };
});
const events = transactions.slice(1).flatMap(({ header }, at): Event[] => {
  const request = { process: 1, f: "setData", value: { path: "/a", data: `${header.cxid}`, version: -1 } };
  return [
    { index: 2 * at, time: 2 * at, type: "invoke", ...request },
    {
      index: 2 * at + 1,
      time: 2 * at + 1,
      type: "ok",
      ...request,
      zxid: header.zxid,
      session,
      xid: header.cxid,
    },
  ];
});

function put(server: string, log: Buffer): void {
  const data = join(folder, server, "data", "version-2");
  mkdirSync(data, { recursive: true });
  for (const epoch of ["currentEpoch", "acceptedEpoch"]) writeFileSync(join(data, epoch), "1");
  writeFileSync(join(data, "log.100000001"), log);
}

function analyzeDisks(input: DiskInput): readonly Verdict[] {
  return attribute(summarizeDisks(present(compareDisks(input))!, 1));
}

test("gives one verdict for disks that agree, with the amount of compared data", () => {
  for (const server of voters) put(server, logFile(transactions));
  expect(analyzeDisks({ folder, events, voters })).toMatchObject([
    { name: "disks", verdict: "holds", counts: { servers: 3, transactions: 4, acknowledged: 3 } },
  ]);
});

test("reports missing transactions with their consequences", () => {
  for (const server of voters.slice(1)) put(server, logFile(transactions));
  put("s1", logFile([transactions[0]!, transactions[3]!]));
  const verdicts = analyzeDisks({ folder, events, voters });
  expect(incidentsOf(verdicts)).toMatchObject([
    {
      title: "transactions missing from a log",
      servers: ["s1"],
      checks: ["nothing-missing", "prefixes-agree", "acknowledged-on-disk"],
    },
  ]);
  expect(verdicts[1]?.findings).toMatchObject([
    { blame: { all: ["s1"] }, zxid: 0x1_0000_0002, lastZxid: 0x1_0000_0003 },
  ]);
  expect(commonLogOf(present(compareDisks({ folder, events, voters })))).toBeUndefined();
});

test("does not blame a server for a log that a fault has damaged", () => {
  for (const server of voters.slice(1)) put(server, logFile(transactions));
  const flipped = Buffer.from(logRecord(transactions[3]!));
  flipped[20]! ^= 1;
  put("s1", logFile([...transactions.slice(0, 3), flipped]));
  expect(analyzeDisks({ folder, events, voters })).toMatchObject([
    { name: "logs-readable", verdict: "violated" },
  ]);
  const fault = { kind: "corrupt-log", servers: ["s1"], damage: "flipped" };
  const damage: Event = {
    index: 99,
    time: 99,
    process: faultsProcess,
    type: "info",
    f: "corrupt-log",
    value: { id: 1, action: "apply", fault },
  };
  expect(analyzeDisks({ folder, events: [...events, damage], voters })).toMatchObject([{ verdict: "holds" }]);
});

test("the evidence is missing if the disks were not collected or are empty", () => {
  expect(compareDisks({ folder, events, voters })).toBeInstanceOf(Missing);
  mkdirSync(join(folder, "s1"));
  expect(compareDisks({ folder, events, voters })).toMatchObject({
    reason: expect.stringMatching(/found no version-2 folder/),
  });
});

test("checks a single server by its responses", () => {
  put("s1", logFile(transactions));
  expect(analyzeDisks({ folder, events, voters: ["s1"] })).toMatchObject([{ verdict: "holds" }]);
});

test("the page gets each server's log up to its first gap", () => {
  put("s1", logFile(transactions.toSpliced(1, 1)));
  put("s2", logFile(transactions.toSpliced(2, 1)));
  writeReadableLogs(folder, present(compareDisks({ folder, events, voters }))!.disks);
  const texts = ["s1", "s2"].map((name) => readFileSync(join(folder, name, "log.jsonl"), "utf8"));
  expect(texts.map((text) => text.match(/0x1\d{8}\b/g))).toEqual([
    ["0x100000001"],
    ["0x100000001", "0x100000002"],
  ]);
});

test.each([
  ["applied", ["s1"]],
  ["failed", ["s1"]],
  ["skipped", []],
])("a corruption that was %s excuses the damage of %j", (action, excused) => {
  const fault = { kind: "corrupt-log", servers: ["s1"] };
  const values: readonly Event["value"][] = [
    { id: 0, action: "apply", fault },
    { id: 0, action },
  ];
  const events = values.map((value, index): Event => ({
    index,
    time: index,
    process: faultsProcess,
    type: "info",
    f: "corrupt-log",
    value,
  }));
  expect(damagedOnPurpose(events)).toEqual(excused);
});

test.each([
  [1, { name: "disks", tolerated: { "incomplete files": 1 }, counts: { "skipped by same-transaction": 4 } }],
  [-1, { name: "logs-readable", verdict: "unknown", detail: expect.stringContaining("no fault of the run") }],
])("a kill that ends at %i explains only a torn log that may have existed then", (time, expected) => {
  const data = join(folder, "s1", "data", "version-2");
  put("s1", logFile(transactions.slice(0, 2)));
  writeFileSync(
    join(data, "log.100000003"),
    logFile([transactions[2]!, Buffer.from(logRecord(transactions[3]!)).subarray(0, 20)]),
  );
  writeFileSync(join(data, "log.100000004"), logFile(transactions.slice(3)));
  const event = { index: 0, time, process: faultsProcess, type: "info", f: "kill" } as const;
  const kill: readonly Event[] = [
    { ...event, value: { id: 0, action: "apply", fault: { kind: "kill", servers: ["s1"] } } },
    { ...event, value: { id: 0, action: "undone" } },
  ];
  const history = [...events, ...kill]
    .sort((a, b) => a.time - b.time)
    .map((each, index) => ({ ...each, index, time: each.time + 1 }));
  expect(analyzeDisks({ folder, events: history, voters: ["s1"] })).toMatchObject([expected]);
});
