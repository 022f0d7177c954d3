import { expect, test } from "vitest";
import { type Event, type EventDraft, type WatchEventType, watchEventDraft } from "../../../model/index.ts";
import { claimDraft, lockTurns, settlingDraft } from "../../../model/recipes/index.ts";
import { checkHerd } from "./herd.ts";
import { checkTurns } from "./progress.ts";

const history = (...drafts: readonly EventDraft[]): Event[] =>
  drafts.map((draft, index) => ({ index, time: index, ...draft }));

test.each([
  ["nobody holds the lock", "acquire-write", [], "violated"],
  ["another client keeps it", "acquire-write", [{ key: "a" }], "holds"],
  ["a program keeps it", "acquire", [{}], "holds"],
  ["it was released", "acquire-write", [{ key: "a" }, undefined], "violated"],
  ["another lock is held", "acquire-write", [{ key: "b" }], "violated"],
  ["it does not ask for the lock", "release", [], "holds"],
])("a client waits forever, and %s", (_, f, claims, somebody) => {
  const events = history(
    ...claims.map((claim) => claimDraft(0, claim)),
    { process: "client-1", type: "invoke", f, value: "a" },
    settlingDraft("settling"),
    settlingDraft("settled"),
  );
  expect(checkTurns(events, lockTurns).map(({ verdict }) => verdict)).toEqual([somebody, "violated"]);
});

test.each<[string, WatchEventType, number[], string]>([
  ["one deletion of a fixed path", "NodeDeleted", [6, 6], "violated"],
  ["two deletions of it", "NodeDeleted", [6, 8], "holds"],
  ["deletions without zxids", "NodeDeleted", [-1, -1], "unknown"],
  ["a new child", "NodeChildrenChanged", [5, 5], "holds"],
  ["a change without a response", "NodeChildrenChanged", [9, 9], "holds"],
  ["a deleted child", "NodeChildrenChanged", [6, 6], "violated"],
  ["a child whose session was closed", "NodeChildrenChanged", [8, 8], "violated"],
])("two sessions are woken by %s", (_, type, zxids, verdict) => {
  const write = { process: 0, type: "ok", value: { path: "/l/held" }, session: "0x9" } as const;
  const path = type === "NodeDeleted" ? "/l/held" : "/l";
  const events = history(
    ...["create", "delete", "create", "closeSession"].map((f, at) => ({ ...write, f, zxid: 5 + at })),
    ...zxids.map((zxid, process) =>
      watchEventDraft({ type, path, zxid }, { session: `0x${process + 1}`, server: "s1", process }),
    ),
  );
  const checked = checkHerd(events, () => true);
  expect(checked.verdict).toBe(verdict);
  expect(checked.tolerated).toEqual(zxids[0] === 9 ? { "herds of unknown changes": 1 } : undefined);
});

test.each([
  [10, "holds"],
  [11, "unknown"],
])("one departure wakes one client, and %d unknown changes wake two: %s", (changes, verdict) => {
  const wake = (type: WatchEventType, zxid: number, process: number): EventDraft =>
    watchEventDraft({ type, path: "/l", zxid }, { session: `0x${process + 1}`, server: "s1", process });
  const zxids = Array.from({ length: changes }, (_, at) => 10 + at);
  const herds = zxids.flatMap((zxid) => [0, 1].map((process) => wake("NodeChildrenChanged", zxid, process)));
  expect(checkHerd(history(wake("NodeDeleted", 5, 0), ...herds), () => true).verdict).toBe(verdict);
});

test.each([
  ["has left the queue", ["exists", "delete"], "holds"],
  ["has returned to it", ["exists", "delete", "exists"], "violated"],
  ["still waits", ["exists"], "violated"],
])("two sessions are woken by one departure, and one %s", (_, requests, verdict) => {
  const path = "/l/a-0000000001";
  const events = history(
    ...requests.map((f): EventDraft => {
      const value = { path: f === "delete" ? "/l/b-0000000002" : path };
      return { process: 0, type: "ok", f, value, session: "0x0" };
    }),
    ...[0, 1].map((process) =>
      watchEventDraft(
        { type: "NodeDeleted", path, zxid: 7 },
        { session: `0x${process}`, server: "s1", process },
      ),
    ),
  );
  expect(checkHerd(events, () => true).verdict).toBe(verdict);
});

test.each([
  [["fail", "fail"], "holds"],
  [["fail", "info", "fail"], "violated"],
  [["fail", "fail", "fail", "ok"], "holds"],
] as const)("attempts that end with %j: %s", (ends, verdict) => {
  const attempts = ends.flatMap((end) =>
    (["invoke", end] as const).map((type) => ({ process: "client-1", type, f: "acquire", value: null })),
  );
  const events = history(settlingDraft("settling"), ...attempts, settlingDraft("settled"));
  expect(checkTurns(events, lockTurns).map((each) => each.verdict)).toEqual([verdict, verdict]);
});
