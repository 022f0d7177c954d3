import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Event, Json, ZnodeRequest } from "../../../../model/index.ts";
import { sessionEventDraft, watchEventDraft } from "../../../../model/sequential/znodes/index.ts";
import { SmallHistory, client, statAt } from "../testing/small-history.ts";
import { type Plan, type WatchMove, historyOf, lossyPlan, mortalPlan } from "../testing/watched-histories.ts";
import { checkZookeeper } from "../check.ts";

const [watcher, writer] = [client(0), client(1)];

interface Case {
  /** Up to the events. */
  readonly before: (history: SmallHistory) => SmallHistory;
  /** Type, path and zxid. */
  readonly sent: readonly (readonly [
    "NodeDataChanged" | "NodeDeleted" | "NodeChildrenChanged",
    string,
    number,
  ])[];
  readonly after: (history: SmallHistory) => SmallHistory;
  /** True if the gap has room for a setACL that hides the event, and no Stat rules that out. */
  readonly mayBeHidden?: true;
}

const read = (history: SmallHistory, watch: boolean) =>
  history.ok(watcher, "getData", { path: "/a", watch }, 10, { data: "", ...statAt(5) });
const persistent = (history: SmallHistory) =>
  read(history.ok(watcher, "addWatch", { path: "/a", mode: "persistent" }, 9), false);
const written = (version: number, mzxid: number) => statAt(5, { version, mzxid });
const write = (history: SmallHistory, version: number, zxid: number) =>
  history.ok(writer, "setData", { path: "/a", data: "", version: -1 }, zxid, written(version, zxid));
const readAgain = (history: SmallHistory) =>
  history.ok(watcher, "getData", { path: "/a", watch: false }, 20, { data: "", ...written(2, 12) });
const gone = (history: SmallHistory) =>
  history.fail(watcher, "exists", { path: "/a", watch: false }, 20, "NoNode");
const setData: Json = { op: "setData", path: "/a", data: "", version: -1 };

const cases: Readonly<Record<string, Case>> = {
  "an idle client sends only pings": {
    before: (history) => write(read(history, true), 1, 11),
    sent: [["NodeDataChanged", "/a", 11]],
    after: (history) => history.ok(watcher, "ping", {}, 11),
  },
  "two writes come between two responses": {
    before: (history) => write(write(persistent(history), 1, 11), 2, 12),
    sent: [
      ["NodeDataChanged", "/a", 11],
      ["NodeDataChanged", "/a", 12],
    ],
    after: readAgain,
  },
  "a multi writes twice": {
    before: (history) =>
      persistent(history).ok(writer, "multi", { operations: [setData, setData] }, 12, {
        results: [1, 2].map((version) => ({ op: "setData", ...written(version, 12) })),
      }),
    sent: [
      ["NodeDataChanged", "/a", 12],
      ["NodeDataChanged", "/a", 12],
    ],
    after: readAgain,
  },
  "only NoNode shows a deletion": {
    before: (history) => read(history, true),
    sent: [["NodeDeleted", "/a", 15]],
    mayBeHidden: true,
    after: gone,
  },
  "only NoNode shows a deletion to a persistent watch": {
    before: persistent,
    sent: [["NodeDeleted", "/a", 15]],
    mayBeHidden: true,
    after: gone,
  },
  "one unknown transaction has deleted the znode": {
    before: (history) => read(history, true),
    sent: [["NodeDeleted", "/a", 11]],
    after: (history) => history.fail(watcher, "exists", { path: "/a", watch: false }, 11, "NoNode"),
  },
  "only a list shows a new child": {
    before: (history) =>
      history.ok(watcher, "getChildren", { path: "/a", watch: true }, 10, { children: [] }),
    sent: [["NodeChildrenChanged", "/a", 15]],
    mayBeHidden: true,
    after: (history) =>
      history.ok(watcher, "getChildren", { path: "/a", watch: false }, 20, { children: ["b"] }),
  },
};

function watchesOf({ before, after }: Case, sent: Case["sent"], hasZxids: boolean): string | undefined {
  const connection = { session: watcher.session!, server: watcher.server!, process: 0 };
  const events = [
    ...before(new SmallHistory()).events,
    ...sent.map(([type, path, zxid]) =>
      watchEventDraft({ type, path, zxid: hasZxids ? zxid : -1 }, connection),
    ),
    ...after(new SmallHistory()).events,
  ].map((event, index): Event => ({ ...event, index, time: index }));
  return checkZookeeper(events, { partial: { hasOneClock: true } }).find(({ name }) => name === "watches")
    ?.verdict;
}

test.each(Object.entries(cases))("each missed event is found if %s", (_, each) => {
  for (const hasZxids of [true, false]) {
    expect(watchesOf(each, each.sent, hasZxids)).toBe("holds");
    for (const at of each.sent.keys())
      expect(watchesOf(each, each.sent.toSpliced(at, 1), hasZxids)).toBe(
        each.mayBeHidden ? "unknown" : "violated",
      );
  }
});

test("an event without a zxid does not report a change that came after the next response", () => {
  // The event belongs to a write at 11, which the history lacks.
  const sent = [["NodeDataChanged", "/a", 11]] as const;
  const after = (history: SmallHistory) => readAgain(write(history.ok(watcher, "ping", {}, 11), 2, 12));
  expect(watchesOf({ before: persistent, sent, after }, sent, false)).toBe("violated");
});

test.each([
  [["/a"], []],
  [["/b"], ["missed-watch-event"]],
])(
  "before 3.9, setWatches with recursive watches on %j and a child watch on /a: %j",
  (persistentRecursive, kinds) => {
    const lists = { data: [], exists: [], children: ["/a"], persistent: [], persistentRecursive };
    const { events } = new SmallHistory()
      .ok(watcher, "setWatches", { relativeZxid: 10, ...lists }, 10)
      .ok(watcher, "getData", { path: "/a", watch: false }, 20, {
        data: "",
        ...statAt(5, { pzxid: 11, cversion: 1, numChildren: 1 }),
      });
    const watches = checkZookeeper(events, { partial: { hasOneClock: true } }).find(
      ({ name }) => name === "watches",
    );
    expect(watches?.findings?.map(({ kind }) => kind)).toEqual(kinds);
  },
);

test.each([
  [0, ["missed-watch-event"]],
  [1, []],
])("a silent watch whose client can read the znode later, in aversion %i: %j", (aversion, kinds) => {
  const history = new SmallHistory().ok(watcher, "addWatch", { path: "/a", mode: "persistent" }, 9);
  const later = { data: "", ...statAt(5, { version: 1, mzxid: 11, aversion }) };
  const { events } = write(history, 1, 11).ok(watcher, "getData", { path: "/a", watch: false }, 20, later);
  const watches = checkZookeeper(events, { partial: { hasOneClock: true } }).find(
    ({ name }) => name === "watches",
  );
  expect(watches?.findings?.map(({ kind }) => kind)).toEqual(kinds);
});

test.each([
  ["before", 2, "violated"],
  ["after", 1, "holds"],
])("an event on a new connection, from a watch that was confirmed %s its handshake", (_, place, verdict) => {
  const connection = { session: watcher.session!, server: watcher.server!, process: 0 };
  const handshake = { resumed: true, timeoutMs: 10_000, lastZxidSeen: 0 };
  const connect = sessionEventDraft({ f: "connect", ...connection, ...handshake });
  const operation = read(new SmallHistory(), true).events;
  const events = [
    connect,
    ...operation.slice(0, place),
    connect,
    ...operation.slice(place),
    watchEventDraft({ type: "NodeDataChanged", path: "/a", zxid: 11 }, connection),
  ].map((event, index): Event => ({ ...event, index, time: index }));
  const watches = checkZookeeper(events, { partial: { hasOneClock: true } }).find(
    ({ name }) => name === "watches",
  );
  expect(watches?.verdict).toBe(verdict);
});

const undamaged = { startsOld: false, losesAny: true, damage: "none", which: 0, by: 0 } as const;
const findingsOf = (plan: Plan) =>
  checkZookeeper(historyOf(plan), { partial: { hasOneClock: true } }).flatMap(
    ({ findings = [] }) => findings,
  );

// A run on 3.9.6 recorded this order.
test("a watch is set again, although its response was recorded after the end of the connection", () => {
  const meanwhile = [{ op: "delete", path: "/a", version: -1 }] as const;
  const moves = [
    { what: "ask", session: 0, request: { op: "getData", path: "/a", watch: true } },
    { what: "cut", session: 0, isLost: false, notesLate: true, toOld: false, meanwhile },
  ] as const;
  expect(findingsOf({ ...undamaged, moves })).toEqual([]);
});

test("a read replaces a recursive watch on an old server, although another server has sent zxids", () => {
  const write = { what: "write", request: { op: "setData", path: "/a", data: "", version: -1 } } as const;
  const ask = (request: ZnodeRequest): readonly WatchMove[] => [
    { what: "apply", session: 0 },
    { what: "ask", session: 0, request },
    { what: "serve", session: 0 },
    { what: "note", session: 0, which: 0 },
  ];
  const moves: readonly WatchMove[] = [
    ...ask({ op: "addWatch", path: "/a", mode: "persistent-recursive" }),
    write,
    { what: "apply", session: 0 },
    { what: "cut", session: 0, isLost: false, toOld: true, meanwhile: [] },
    ...ask({ op: "getData", path: "/a", watch: true }),
    ...ask({ op: "create", path: "/a/b", data: "", mode: "persistent" }),
  ];
  expect(findingsOf({ ...undamaged, moves })).toEqual([]);
});

test("correct servers hold, however late their responses are recorded, and whichever are lost", async () => {
  await fc.assert(
    fc.property(fc.oneof(mortalPlan, lossyPlan), (plan) => {
      expect(findingsOf(plan)).toEqual([]);
    }),
    { numRuns: 300 },
  );
});
