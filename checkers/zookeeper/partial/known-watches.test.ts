import { expect, test } from "vitest";
import type { Event, Json } from "../../../model/index.ts";
import { watchEventDraft } from "../../../model/sequential/znodes/index.ts";
import { SmallHistory, client, statAt } from "../testing/small-history.ts";
import { checkPartial } from "./check.ts";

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
    after: gone,
  },
  "only NoNode shows a deletion to a persistent watch": {
    before: persistent,
    sent: [["NodeDeleted", "/a", 15]],
    after: gone,
  },
  "only a list shows a new child": {
    before: (history) =>
      history.ok(watcher, "getChildren", { path: "/a", watch: true }, 10, { children: [] }),
    sent: [["NodeChildrenChanged", "/a", 15]],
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
  return checkPartial(events, { hasOneClock: true }).find(({ name }) => name === "watches")?.verdict;
}

test.each(Object.entries(cases))("each missed event is found if %s", (_, each) => {
  for (const hasZxids of [true, false]) {
    expect(watchesOf(each, each.sent, hasZxids)).toBe("holds");
    for (const at of each.sent.keys())
      expect(watchesOf(each, each.sent.toSpliced(at, 1), hasZxids)).toBe("violated");
  }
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
    const watches = checkPartial(events, { hasOneClock: true }).find(({ name }) => name === "watches");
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
  const watches = checkPartial(events, { hasOneClock: true }).find(({ name }) => name === "watches");
  expect(watches?.findings?.map(({ kind }) => kind)).toEqual(kinds);
});
