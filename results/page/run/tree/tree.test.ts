import { expect, test } from "vitest";
import type { Event } from "../../../../model/history/index.ts";
import { differenceOf, treeAt, watchesAt } from "../history/changes.ts";
import { ObservedTree } from "./from-history.ts";
import { replayLog } from "./from-log.ts";

const acl = [{ permissions: 31, scheme: "world", id: "anyone" }];
const created = { type: "create", data: "", acl, parentCversion: -1 };

function log(...bodies: readonly (readonly [session: string, body: object])[]): string {
  return bodies
    .map(([session, body], at) => {
      const zxid = `0x${(at + 1).toString(16)}`;
      return `${JSON.stringify({ session, cxid: at, zxid, timeMs: at, committed: at !== 7, body })}\n`;
    })
    .join("");
}

const { changes, zxids, ends } = replayLog(
  log(
    ["0xa", { type: "createSession", timeoutMs: 2000 }],
    ["0xa", { ...created, path: "/a", ephemeral: false }],
    ["0xa", { ...created, path: "/a/e", ephemeral: true }],
    ["0xb", { type: "setData", path: "/a", data: "new", version: 1 }],
    [
      "0xb",
      {
        type: "multi",
        transactions: [
          { ...created, path: "/b", ephemeral: false },
          { type: "delete", path: "/b" },
        ],
      },
    ],
    ["0xa", { type: "closeSession", paths: null }],
    ["0xb", { type: "setData", path: "/a", data: "newer", version: 2 }],
    ["0xb", { type: "setData", path: "/a", data: "never committed", version: 3 }],
  ),
);

test("a refused multi changes no znode", () => {
  const transactions = [
    { ...created, path: "/a", ephemeral: false },
    { type: "error", error: "NoNode" },
  ];
  expect(replayLog(log(["0xa", { type: "multi", transactions }])).changes).toEqual([]);
});

test("a server's log gives the tree at each zxid, with Stat, writer and ephemerals", () => {
  expect([...treeAt(changes, 1).keys()]).toEqual([]);
  const then = treeAt(changes, 4);
  expect([...then.keys()].filter((path) => path !== "/")).toEqual(["/a", "/a/e"]);
  expect(then.get("/a")).toMatchObject({ data: "new", lastDataChange: { session: "0xb", zxid: 4 } });
  expect(then.get("/a")!.stat).toMatchObject({ version: 1, numChildren: 1, mzxid: 4, pzxid: 3 });
  expect(then.get("/a/e")!.stat.ephemeralOwner).toBe("0xa");
  expect(treeAt(changes, 6).has("/a/e")).toBe(false);
  expect(treeAt(changes, 99).get("/a")!.data).toBe("newer");
});

test("a log also knows transactions that change no znode, and when sessions ended", () => {
  expect([zxids, [...ends]]).toEqual([[1, 2, 3, 4, 5, 6, 7], [["0xa", 6]]]);
});

test("the difference between two zxids names what changed, and nothing else", () => {
  const paths = differenceOf(changes, 4, 6).map(({ path, after }) => [path, after === undefined]);
  expect(paths).toEqual([
    ["/", false],
    ["/a", false],
    ["/a/e", true],
  ]);
  expect(differenceOf(changes, 6, 6)).toEqual([]);
});

const stat = {
  ...{ czxid: 1, mzxid: 1, pzxid: 1, ctime: 5, mtime: 6, version: 0, cversion: 0, aversion: 0 },
  ...{ ephemeralOwner: "0x0", dataLength: 1, numChildren: 0 },
};

function observer() {
  const observed = new ObservedTree();
  const event = (zxid: number, f: string, value: object, process: number | string = 0): void =>
    observed.applyEvent({
      index: 0,
      time: 0,
      process,
      type: "ok",
      f,
      value,
      zxid,
      session: "0xa",
    } as unknown as Event);
  return { observed, event };
}

test("clients' responses give the znodes that they showed, and each watch from when it is set until it fires", () => {
  const { observed, event } = observer();
  event(5, "sync+getData", { path: "/a", data: "2", watch: true, stat: { ...stat, version: 1 } });
  event(1, "create", { path: "/a", data: "1", stat });
  event(7, "NodeDataChanged", { path: "/a" }, "watches");
  const parts = { operations: [{ op: "delete", path: "/a", version: -1 }], results: [{ op: "delete" }] };
  event(8, "multi", parts);
  expect(treeAt(observed.changes, 4).get("/a")).toMatchObject({ data: "1", lastDataChange: { zxid: 1 } });
  expect(treeAt(observed.changes, 7).get("/a")).toMatchObject({ data: "2", stat: { version: 1 } });
  expect(treeAt(observed.changes, 8).size).toBe(0);
  expect([4, 5, 6, 7].map((zxid) => watchesAt(observed.watches, zxid).length)).toEqual([0, 1, 1, 0]);
});

test.each([
  ["its session is closed", 5, "closeSession", {}, 0],
  ["a watch says so", 5, "NodeDeleted", { path: "/a/e", watchZxid: 5 }, "watches"],
  [
    "a later list lacks it",
    9,
    "getChildren",
    { path: "/a", children: [], stat: { ...stat, pzxid: 5, cversion: 2 } },
    0,
  ],
])("an ephemeral is gone if %s, and its parent counts that", (_, zxid, f, value, process) => {
  const { observed, event } = observer();
  event(1, "create", { path: "/a", data: "", stat });
  event(2, "create", { path: "/a/e", data: "", stat: { ...stat, ephemeralOwner: "0xa" } });
  event(zxid, f, value, process);
  const [before, after] = [treeAt(observed.changes, 4), treeAt(observed.changes, 5)];
  expect([before.has("/a/e"), after.has("/a/e")]).toEqual([true, false]);
  expect(before.get("/a")!.stat).toMatchObject({ numChildren: 1, cversion: 1, pzxid: 2 });
  expect(after.get("/a")!.stat).toMatchObject({ numChildren: 0, cversion: 2, pzxid: 5 });
});

test("a watch on children outlasts a change of data, but not its session", () => {
  const { observed, event } = observer();
  event(1, "getChildren", { path: "/a", watch: true, children: [], stat });
  event(2, "NodeDataChanged", { path: "/a" }, "watches");
  event(3, "closeSession", {});
  expect([2, 3].map((zxid) => watchesAt(observed.watches, zxid).length)).toEqual([1, 0]);
});

test("a late watch event does not remove a znode that the same multi created again", () => {
  const { observed, event } = observer();
  const operations = ["delete", "create"].map((op) => ({ op, path: "/a" }));
  event(2, "multi", { operations, results: [{}, { stat: { ...stat, czxid: 2 } }] });
  event(2, "NodeDeleted", { path: "/a", watchZxid: 2 }, "watches");
  expect(treeAt(observed.changes, 2).has("/a")).toBe(true);
});
