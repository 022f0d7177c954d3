import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { faultsProcess } from "../../../model/history/index.ts";
import { type Event, faultEventDraft } from "../../../model/index.ts";
import { readMessages } from "./server-records.ts";
import { Missing, historyInMemory, loadEvidenceChecker } from "../../../checkers/index.ts";
import { type RecordedMessages, checkMessages } from "../../../checkers/servers/conformance/index.ts";

let folder: string;
let path: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-messages-"));
  path = join(folder, "messages.log");
  copyFileSync(
    new URL("../../../checkers/servers/conformance/testing/three-kills.log", import.meta.url),
    path,
  );
});

afterAll(() => rmSync(folder, { recursive: true }));

const check = await loadEvidenceChecker(["messages"]);

function analyzeMessages({
  path,
  events,
  ...rest
}: Omit<RecordedMessages, "record"> & { path: string; events: readonly Event[] }) {
  const read = readMessages(path, undefined);
  const messages = read instanceof Missing ? read : checkMessages({ ...rest, ...read }, events);
  const { verdicts } = check({ history: historyInMemory(events), programs: true, messages });
  return verdicts;
}

const input = { voters: 3, zeroMs: 0, events: [] };

test("a record that was edited is unknown", () => {
  const edited = join(folder, "edited.log");
  writeFileSync(edited, "what is this?\n");
  expect(analyzeMessages({ ...input, path: edited })).toMatchObject([{ verdict: "unknown" }]);
});

test("messages are checked until a fault changed the members of the ensemble", () => {
  const fault = { kind: "reconfig", leaving: ["s3"], joining: ["s4"] };
  const event: Event = {
    index: 0,
    time: 1,
    process: faultsProcess,
    type: "info",
    f: "reconfig",
    value: { id: 0, action: "apply", fault },
  };
  const [whole] = analyzeMessages({ ...input, path });
  const [part] = analyzeMessages({ ...input, path, events: [event] });
  expect(whole).toMatchObject({ verdict: "holds" });
  expect(part?.detail).toContain("when the members of the ensemble changed");
  expect(part?.counts?.["messages"]).toBeLessThan(whole?.counts?.["messages"] ?? 0);
});

test("messages are checked until a server that a disk fault had damaged was repaired", () => {
  const event = (index: number, action: string): Event => ({
    index,
    // The record begins at 4425 s and ends long before 9999 s.
    time: action === "undo" ? 4430e9 : 9999e9,
    process: faultsProcess,
    type: "info",
    f: "disk-full",
    value: { id: 0, action },
  });
  const found = analyzeMessages({ ...input, path, events: [event(0, "undo"), event(1, "finding")] });
  expect(found[0]?.detail).toContain("when a server was repaired after a fault of its disk");
});

test("a repair began when the disk fault ended, even if its finding is recorded with another fault", () => {
  const drafts = [
    [1, { family: "disk-full", id: 0, action: "apply", fault: { kind: "disk-full", servers: ["s1"] } }],
    [4430, { family: "disk-full", id: 0, action: "undo" }],
    [9998, { family: "pause", id: 1, action: "undo" }],
    [
      9999,
      {
        family: "pause",
        id: 1,
        action: "finding",
        repair: { server: "s1", kind: "hole-in-log", isEmptied: true, summary: "" },
      },
    ],
  ] as const;
  const events = drafts.map(([seconds, event], index) => ({
    index,
    time: seconds * 1e9,
    ...faultEventDraft(event),
  }));
  const [[whole], [part]] = [
    analyzeMessages({ ...input, path }),
    analyzeMessages({ ...input, path, events }),
  ];
  expect(part?.detail).toContain("when a server was repaired");
  // The record ends at 4446 s, so only the earlier time cuts it short.
  expect(part?.counts?.["messages"]).toBeLessThan(whole?.counts?.["messages"] ?? 0);
});

test("a repair during a rolling restart began with that fault", () => {
  const fault = { kind: "rolling-restart", servers: ["s1"] } as const;
  const finding = { server: "s1", kind: "refusal", summary: "" };
  const events = [
    [4430, { action: "apply", fault }],
    [9998, { action: "undo" }],
    [9999, { action: "finding", ...finding }],
  ] as const;
  const recorded = events.map(([seconds, value], index): Event => {
    return {
      index,
      time: seconds * 1e9,
      process: faultsProcess,
      type: "info",
      f: fault.kind,
      value: { id: 0, ...value },
    };
  });
  const [verdict] = analyzeMessages({ ...input, path, events: recorded });
  expect(verdict?.detail).toContain("up to 4430.0 s");
});

test("votes name servers by their myid", () => {
  const high = join(folder, "high.log");
  writeFileSync(high, readFileSync(path, "utf8").replaceAll(/\bleader=(\d)/g, "leader=20$1"));
  const [usual] = analyzeMessages({ ...input, path });
  expect(analyzeMessages({ ...input, path: high, firstId: 201 })).toEqual([usual]);
  expect(analyzeMessages({ ...input, path: high })).not.toEqual([usual]);
});

test("a server may forget its epoch only if a repair has emptied its disk", () => {
  const forgetful = join(folder, "forgetful.log");
  const lines = [
    "1.0 pass 3>2 2888 2.1 1 FOLLOWERINFO 0 server=3",
    "2.0 pass 2>3 2888 2.1 1 LEADERINFO 100000000",
    "3.0 pass 3>2 2888 2.1 2 ACKEPOCH 0 epoch=0",
    "4.0 close 3>2 2888 2.1",
    "5.0 pass 3>2 2888 2.2 1 FOLLOWERINFO 0 server=3",
    "6.0 pass 2>3 2888 2.2 1 LEADERINFO 100000000",
  ];
  writeFileSync(forgetful, `${lines.join("\n")}\n`);
  const after = (server: string) => analyzeMessages({ ...input, path: forgetful, emptied: [server] });
  expect(after("s3")).toMatchObject([{ verdict: "holds", coverage: { examined: 3, skipped: 2 } }]);
  expect(after("s2")).toMatchObject([{ findings: [{ kind: "accepted-epoch-forgotten" }] }]);
});
