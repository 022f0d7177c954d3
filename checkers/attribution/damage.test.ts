import { describe, expect, test } from "vitest";
import {
  type Event,
  type Finding,
  type FindingKind,
  type Json,
  findingKinds,
  parseZxid,
} from "../../model/index.ts";
import { checkZookeeper } from "../zookeeper/index.ts";
import { SmallHistory, client, statAt } from "../zookeeper/testing/small-history.ts";
import { attribute } from "./index.ts";
import { type Scene, causeOfLast, evidenceOf, found, logs, repaired, verdictOn } from "./testing/scene.ts";

/* The disk of s3 fails at 10 s, and its log lacks 1:7 and 1:8. What else does that explain? */

const { looks, leads, starts } = logs;
const hole = found("hole-in-log", "s3", { zxids: "1:7-1:8" });
const causeOf = (scene: Scene, ...findings: readonly Finding[]): Promise<string> =>
  causeOfLast({ ...scene, s3: { 10: logs.logFails, ...scene.s3 } }, hole, ...findings);
const read = (on: string, at = 20): Finding => found("wrong-read", on, { at });
const led = { s3: { 15: looks, 16: leads } };
const emptied = { history: { 12: repaired("s3") } };
const reportedLate = (wipeNs: number, second: number): Scene => ({
  history: { [second]: repaired("s3", { timeNs: wipeNs }) },
});
const wipedAtEnd: Scene = {
  repairs: [{ server: "s3", kind: "refusal", isEmptied: true, summary: "", timeNs: 12e9 }],
};
const lostByQuorum = (zxids: string): Finding => found("write-not-on-quorum", "s1 and s3", { zxids });
const answers = (server: string, at: number): Scene => ({
  history: { [at]: { process: 1, type: "ok", f: "getData", value: null, server } },
});
const contradicted = (on: string): Finding => found("wrong-read", on, { at: 5, events: [0] });
const wrongWrite = found("wrong-write-result", "", { at: 20, events: [0] });
const holdsAfter = (server: string, session: string): Scene => ({
  history: {
    15: { process: 1, type: "ok", f: "getChildren", value: null, server, session },
    20: { process: "client-1", type: "ok", f: "acquire", value: null, session: "0x1" },
  },
});
const secondHolder = (at: number): Finding => found("two-holders", "", { at, events: [1] });
const noStat =
  "Unexpected\njava.lang.NullPointerException\n\tat org.apache.zookeeper.proto.Create2Response.serialize(X.java:1)";
const skipped = (on: string, at: number): Finding => found("skipped-response", on, { at });
const wrongEvent = found("unexpected-watch-event", "s3", { at: 20 });
const unwatched = {
  case: "unwatched-event",
  session: "0x1",
  event: { type: "NodeDeleted", path: "/a", zxid: 1 },
};

test.for<readonly [string, string, Scene, ...Finding[]]>([
  ["s3 later contradicts an early read", "4882", answers("s3", 20), contradicted("s1 or s3")],
  ["s3 contradicts it before its disk fails", "new", answers("s3", 9), contradicted("s1 or s3")],
  ["s1 contradicts it", "new", answers("s1", 20), contradicted("s1 or s3")],
  ["s3 is only a witness", "new", answers("s3", 20), contradicted("s1 or s2")],
  ["the early read is certainly wrong", "new", answers("s3", 20), contradicted("s3")],
  ["s3 skips the response to a write that fails", "4882", { s3: { 20: noStat } }, skipped("s3", 21)],
  ["s3 skips a later response", "new", { s3: { 20: noStat } }, skipped("s3", 22)],
  ["s3 skips a response when its disk fails", "new", {}, skipped("s3", 10)],
  ["s3 skips a response when a write fails on s1", "new", { s1: { 20: noStat } }, skipped("s3", 20)],
  ["s1 skips the response to a write that fails", "new", { s1: { 20: noStat } }, skipped("s1", 20)],
  [
    "s3 sends garbage when a write fails",
    "new",
    { s3: { 20: noStat } },
    found("malformed-response", "s3", { at: 20 }),
  ],
  ["s3 sends an event that the true tree does not cause", "4882", {}, wrongEvent],
  ["s3 sends an event that nobody has asked for", "new", {}, { ...wrongEvent, details: unwatched }],
  ["a wrong read of s3", "4882", {}, read("s3", 10)],
  ["a wrong read of s3 before", "new", {}, read("s3", 9)],
  ["a wrong read of s1", "new", {}, read("s1")],
  ["a wrong tree of s3", "4882", {}, found("digest-unexplained", "s3")],
  ["a wrong tree of s1", "new", {}, found("digest-unexplained", "s1")],
  ["a warning about s3", "new", {}, found("digest-unexplained", "s3", { severity: "warning" })],
  ["s1 or s3 is wrong", "4882", {}, read("s1 or s3")],
  ["s1 or s2 is wrong", "new", {}, read("s1 or s2")],
  ["s1 and s3 are wrong", "new", {}, read("s1 and s3")],
  ["a write is lost everywhere", "new", {}, found("lost-write", "")],
  ["some server is wrong", "new", answers("s3", 20), read("")],
  ["a write through s3 has a wrong result", "4882", answers("s3", 10), wrongWrite],
  ["a write through s1 has a wrong result", "new", answers("s1", 20), wrongWrite],
  ["s3 answered that write before its disk failed", "new", answers("s3", 9), wrongWrite],
  ["a second holder has read from s3", "4882", holdsAfter("s3", "0x1"), secondHolder(20)],
  ["a second holder reads from s3 later", "new", holdsAfter("s3", "0x1"), secondHolder(14)],
  ["a second holder has read from s1", "new", holdsAfter("s1", "0x1"), secondHolder(20)],
  ["only another session has read from s3", "new", holdsAfter("s3", "0x2"), secondHolder(20)],
  ["s1, after s3 has led", "4882", led, read("s1", 15)],
  ["s1, before s3 leads", "new", led, read("s1", 14)],
  ["s1, after s3 only looked for a leader", "new", { s3: { 15: looks } }, read("s1")],
  ["s1, if s3 led while its disk failed", "4882", { s3: { 1: leads, 11: looks } }, read("s1")],
  ["s1, if s3 led before", "new", { s3: { 1: leads, 5: looks } }, read("s1")],
  ["s1, if s3 led and died before", "new", { s3: { 1: leads, 5: starts } }, read("s1")],
  ["s1, if s3 may be its observer master", "4882", { relayed: ["s1"] }, read("s1")],
  ["s1, if a quorum has lost the transaction", "4882", {}, lostByQuorum("1:8"), read("s1")],
  ["s1, if a quorum has lost another one", "new", {}, lostByQuorum("1:9"), read("s1")],
  ["s3, until it gets an empty disk", "4882", emptied, read("s3", 12)],
  ["s3, after it got an empty disk", "new", emptied, read("s3")],
  [
    "some server, after that",
    "new",
    { history: { ...emptied.history, ...answers("s3", 20).history } },
    { ...wrongWrite, events: [1] },
  ],
  ["s1, if s3 leads only after that", "new", { ...led, ...emptied }, read("s1")],
  ["s3, if it kept its disk", "4882", { history: { 12: repaired("s3", { isEmptied: false }) } }, read("s3")],
  ["s3, if it got an empty disk before the error", "4882", { history: { 9: repaired("s3") } }, read("s3")],
  ["s3, if a wipe before the error is recorded after it", "4882", reportedLate(9e9, 12), read("s3")],
  ["s3, if a wipe before the read is recorded after it", "new", reportedLate(12e9, 25), read("s3")],
  ["s3, before a wipe that only the manifest has", "4882", wipedAtEnd, read("s3", 11)],
  ["s3, after a wipe that only the manifest has", "new", wipedAtEnd, read("s3")],
  ["s3, if s1 got an empty disk", "4882", { history: { 12: repaired("s1") } }, read("s3")],
  ["the same hole on a follower of s3", "4882", led, found("hole-in-log", "s1", { zxids: "1:5-1:7" })],
  ["an earlier hole on a follower of s3", "new", led, found("hole-in-log", "s1", { zxids: "1:5-1:6" })],
  ["a later hole on a follower of s3", "new", led, found("epoch-end-missing", "s1", { zxids: "1:9" })],
])("%s: %s", async ([, cause, scene, ...findings]) => {
  expect(await causeOf(scene, ...findings)).toBe(cause);
});

describe("s3 lacks the creation of /a, and a logged write gets an error", () => {
  const usual = { server: "s3", error: "NoNode", path: "/a", zxid: "2:5", at: 20 };
  test.for<readonly [string, string, Partial<typeof usual>, Scene?]>([
    ["NoNode from s3", "4882", {}],
    ["NodeExists from s3", "4882", { error: "NodeExists" }],
    ["an error that only the leader finds", "new", { error: "BadVersion" }],
    ["for another znode", "new", { path: "/b" }],
    ["before s3 has applied the write", "new", { zxid: "2:4" }],
    ["before the disk fails", "new", { at: 9 }],
    ["from s1", "new", { server: "s1" }],
    ["from s1, after s3 has led", "4882", { server: "s1" }, led],
    ["from s1, before s3 leads", "new", { server: "s1", at: 14 }, led],
  ])("%s: %s", async ([, cause, changes, scene]) => {
    const { server, error, path, zxid, at } = { ...usual, ...changes };
    const history: Scene["history"] = {
      8: { process: 0, type: "ok", f: "create", value: { path: "/a" }, zxid: parseZxid("1:7") },
      [at]: { process: 1, type: "fail", f: "delete", value: { path }, server, error, zxid: parseZxid(zxid) },
    };
    const refusal = found("failed-write-logged", "", { zxids: "2:5", path, events: [1] });
    expect(await causeOf({ ...scene, history }, refusal)).toBe(cause);
  });
});

test("a trigger without a symptom of wrong data explains nothing", async () => {
  const full = { s3: { 10: logs.logFails } };
  expect(await causeOfLast(full, read("s3"))).toBe("new");
  expect(await causeOfLast(full, found("logged-twice", "s3"), read("s3"))).toBe("new");
});

test("wrong data never explain a server's conduct, however far they have spread", async () => {
  const kinds = (Object.keys(findingKinds) as FindingKind[]).filter(
    (kind) => findingKinds[kind] === "conduct",
  );
  for (const kind of kinds)
    expect([kind, await causeOf(led, found(kind, "s1", { at: 20 }))]).not.toContain("4882");
});

test("a defect that only makes one server differ does not take a write from a quorum", async () => {
  const truncated = found("snapshot-survives-truncation", "s3", { at: 10 });
  const causeOfKind = (kind: FindingKind): Promise<string> =>
    causeOfLast(led, truncated, found(kind, "s1 and s3", { at: 20, path: "/a" }));
  expect(await causeOfKind("lost-write")).toBe("new");
  expect(await causeOfKind("write-not-on-quorum")).toBe("new");
  expect(await causeOfKind("missing-write")).toBe("1549");
  expect(await causeOfKind("uncommitted-kept")).toBe("1549");
});

test.each<readonly [string, Event["type"], string, Json, string, string]>([
  ["setData", "ok", "1:7", { path: "/a/b" }, "/a/b", "4882"],
  ["setACL", "ok", "1:8", { path: "/a/b" }, "/a/b", "4882"],
  ["setData", "ok", "1:6", { path: "/a/b" }, "/a/b", "new"],
  ["setData", "ok", "1:9", { path: "/a/b" }, "/a/b", "new"],
  ["setData", "info", "0:0", { path: "/a/b" }, "/a/b", "4882"],
  ["setData", "fail", "1:7", { path: "/a/b" }, "/a/b", "new"],
  ["getData", "ok", "1:7", { path: "/a/b" }, "/a/b", "new"],
  ["delete", "ok", "1:7", { path: "/a/b" }, "/a", "4882"],
  ["create", "ok", "1:7", { path: "/a/b" }, "/a/b/c", "4882"],
  ["create", "ok", "1:7", { path: "/a/b" }, "/a/c", "new"],
  ["create", "ok", "1:7", { path: "/a/b", mode: "persistent-sequential" }, "/a/c", "4882"],
  ["create", "ok", "1:2", { path: "/a/b", mode: "persistent-sequential" }, "/a/b", "new"],
  ["create", "ok", "1:2", { path: "/a/b", mode: "ephemeral" }, "/a/b", "4882"],
  ["create", "invoke", "0:0", { path: "/a/b", mode: "ephemeral" }, "/a/b", "new"],
  ["multi", "ok", "1:7", { operations: [{}, { path: "/a/b" }] }, "/a/b", "4882"],
])("after %s (%s at %s) of %j, a wrong read of %s on s3: %s", async (f, type, zxid, value, path, cause) => {
  const history = { 10: { process: 0, type, f, value, zxid: parseZxid(zxid) } };
  expect(await causeOf({ history }, { ...read("s3"), path })).toBe(cause);
});

describe.each([
  [
    "data that nobody wrote",
    { data: "odd", ...statAt(parseZxid("1:6"), { mzxid: parseZxid("1:7"), version: 1, dataLength: 3 }) },
  ],
  [
    "old data with a new Stat",
    { data: "old", ...statAt(parseZxid("1:6"), { mzxid: parseZxid("1:7"), version: 1, dataLength: 3 }) },
  ],
  ["the znode without the lost write", { data: "old", ...statAt(parseZxid("1:6"), { dataLength: 3 }) }],
])("reads on healthy servers that show %s are new findings", (_, wrong) => {
  const twenty = Array.from({ length: 20 }, (_, at) => `s${1 + (at % 2)}`);
  test.each([
    ["one on s1", "/bucket", "s2", ["s1"]],
    ["one whose path has the name of s3", "/s3-bucket", "s2", ["s1"]],
    ["one whose writer was connected to s3", "/bucket", "s3", ["s1"]],
    ["twenty on s1 and s2", "/bucket", "s2", twenty],
    ["the same after one on s3", "/bucket", "s2", ["s3", ...twenty]],
  ])("%s", async (_, path, writer, readers) => {
    const [created, written] = [parseZxid("1:6"), parseZxid("1:7")];
    const history = new SmallHistory()
      .ok(client(0, writer), "create", { path, data: "old", mode: "persistent" }, created)
      .ok(client(0, writer), "setData", { path, data: "new", version: -1 }, written);
    for (const [at, server] of readers.entries())
      history.ok(client(at + 1, server), "getData", { path }, written, wrong);
    const { events } = history;
    const evidence = { ...(await evidenceOf({ s3: { 0: logs.logFails } })), events };
    const [ofDisk, ...ofHistory] = attribute([verdictOn(hole), ...checkZookeeper(events)], evidence);
    expect(ofDisk?.causedBy).toBe("ZOOKEEPER-4882");
    const news = ofHistory.filter(
      ({ verdict, causedBy }) => verdict === "violated" && causedBy === undefined,
    );
    expect(news).not.toEqual([]);
  });
});

test("records behind a torn one name the write that a quorum has lost", async () => {
  const behind = found("records-behind-end", "s3", { zxids: "1:7" });
  expect(await causeOfLast({ s3: { 10: logs.logFails } }, behind, lostByQuorum("1:7"))).toBe("torn-record");
});

test.each([
  ["s3", "1:9", true, "4882"],
  ["s3", "1:9", undefined, "new"],
  ["s1", "1:9", true, "new"],
  ["s3", "1:6", true, "new"],
])(
  "s3 logs 1:7 twice; a wrong digest of %s at %s, right behind a copy (%s): %s",
  async (on, zxids, followsRepeat, cause) => {
    const digest = found("digest-unexplained", on, {
      zxids,
      details: { case: "other", text: "", followsRepeat },
    });
    const twice = found("logged-twice", "s3", { zxids: "1:7" });
    expect(await causeOfLast({ s3: { 10: logs.logFails } }, twice, digest)).toBe(cause);
  },
);

test.each<readonly [FindingKind, string, string]>([
  ["unreadable-check", "s3", "2623"],
  ["unreadable-check", "s1", "new"],
  ["commit-without-proposal", "s3", "new"],
])("after %s on s3, %s does not serve: %s", async (kind, on, cause) => {
  const findings = [found(kind, "s3", { at: 10 }), found("not-serving", on, { at: 20 })];
  expect(await causeOfLast({ release: "3.6.4" }, ...findings)).toBe(cause);
});
