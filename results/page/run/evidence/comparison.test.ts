import { expect, test } from "vitest";
import type { FindingDetails } from "../../../../model/findings/index.ts";
import { type Event, HistoryBuilder } from "../../../../model/history/index.ts";
import type { Json } from "../../../../model/json.ts";
import { comparisonOf } from "./comparison.ts";
import { describePart, describeRequest, describeResponse, partsOf } from "./event-words.ts";

const zxid = 2 ** 32;

/** The table as lines. Each pair of `values` is the request and the response of one operation. */
function tableOf(details: FindingDetails, ...values: readonly (readonly [Json, Json])[]): unknown {
  const builder = new HistoryBuilder();
  for (const [request, response] of values) builder.invoke(0, "read", request).ok(0, response);
  const steps = values.map((_, row) => ({ row, events: builder.events.slice(2 * row, 2 * row + 2) }));
  const finding = {
    kind: "other",
    severity: "violation",
    blame: { oneOf: [] },
    events: [],
    details,
  } as const;
  const table = comparisonOf(finding, steps);
  return (
    table && [
      [table.subject, ...table.sides].join(" | "),
      ...table.rows.map(({ field, values, differs }) =>
        [`${differs ? "≠ " : ""}${field}`, ...values].join(" | "),
      ),
      ...table.rest.map((field) => field.join(" ")),
    ]
  );
}

const operation = { f: "read", path: "/a", index: 0, server: "s1", zxid };
const wrongCversion = {
  operation,
  path: "/a",
  expected: { field: "cversion", value: 8 },
  found: { field: "cversion", value: 4 },
};

test("a wrong field of a response stands beside the expected one, above the rest of the response", () => {
  const request = { path: "/a", version: -1 };
  const response = { ...request, data: "", stat: { mzxid: zxid + 7, version: 2, cversion: 4 } };
  expect(tableOf(wrongCversion, [request, response])).toEqual([
    "/a | Expected | Observed",
    "≠ cversion | 8 | 4",
    'data ""',
    "mzxid 1:7",
    "version 2",
  ]);
});

test("of a multi, the table shows the result that has the wrong value", () => {
  const operations = ["/b", "/a", "/a"].map((path) => ({ op: "getData", path }));
  const reads = [4, 8, 4].map((cversion, version) => ({ op: "getData", stat: { cversion, version } }));
  expect(tableOf(wrongCversion, [{ operations }, { operations, reads }])).toEqual([
    "/a | Expected | Observed",
    "≠ cversion | 8 | 4",
    "version 2",
  ]);
});

const record = { zxid: zxid + 3, type: "setData", subject: "/a", session: "0x1", cxid: 5 };
const reads = { first: operation, second: { ...operation, index: 2, server: "s2" } };
const response = (expected: FindingDetails, found: FindingDetails): FindingDetails => ({
  path: "/a",
  expected,
  found,
});
const ofResponse = "/a | Expected | Observed";
const ofTransaction = "transaction 1:0 | Expected | Observed";

test.each<[string, FindingDetails, readonly string[] | undefined]>([
  [
    "only the differing part of an outcome",
    response({ outcome: "ok", data: "x", version: 3 }, { outcome: "ok", data: "x", version: 2 }),
    [ofResponse, "outcome | ok | ok", 'data | "x" | "x"', "≠ version | 3 | 2"],
  ],
  [
    "an error of one operation of a multi",
    response(
      { op: "check", path: "/b", result: { outcome: "BadVersion" } },
      { op: "check", path: "/b", result: { outcome: "ok" } },
    ),
    ["check /b | Expected | Observed", "≠ outcome | BadVersion | ok"],
  ],
  [
    "a bound",
    response(
      { field: "a count of created children of", value: 20, bound: "at least" },
      { field: "a count of created children of", value: 19 },
    ),
    [ofResponse, "≠ created children | at least 20 | 19"],
  ],
  [
    "a child",
    response({ child: "/a/b", isListed: false }, { child: "/a/b", isListed: true }),
    [ofResponse, "≠ child b | not listed | listed"],
  ],
  [
    "parts of different shapes",
    response({ exists: false }, { outcome: "ok" }),
    [ofResponse, "≠ response | that there is no such znode | ok"],
  ],
  [
    "a Stat that contradicts itself",
    { path: "/a", wrong: { dataLength: 3, bytes: 5 } },
    ["/a | Observed", "≠ dataLength | 3", "≠ bytes | 5"],
  ],
  [
    "a snapshot, with the log first",
    {
      server: "s2",
      difference: { path: "/", field: "pzxid", on: ["snapshot", "log"], values: [zxid + 1, zxid + 2] },
    },
    ["/ | Expected from the log | Observed in the snapshot of s2", "≠ pzxid | 1:2 | 1:1"],
  ],
  [
    "a znode that a restored server lacks",
    {
      server: "s2",
      difference: { path: "/a", field: "missing", on: ["the model", "the server"], created: zxid + 1 },
    },
    ["/a | Expected from the model | Observed on s2", "≠ znode | created by 1:1 | missing"],
  ],
  [
    "a znode that only a restored server has",
    {
      server: "s2",
      difference: { path: "/a", field: "missing", on: ["the server", "the model"], created: zxid + 1 },
    },
    ["/a | Expected from the model | Observed on s2", "≠ znode | missing | created by 1:1"],
  ],
  [
    "two servers, of which neither is the expected one",
    {
      difference: { path: "/a", field: "data", on: ["s1", "s3"], values: ["x", null], written: [zxid, zxid] },
    },
    ["/a | s1 | s3", '≠ data | "x" | null', "mzxid | 1:0 | 1:0"],
  ],
  [
    "a session",
    { difference: { field: "session", session: "0x1", on: ["s1", "s3"], values: [null, 2000] } },
    ["session 0x1 | s1 | s3", "≠ session | closed | timeout 2000 ms"],
  ],
  [
    "a field that a transaction lacks",
    { logged: { zxid }, difference: { place: "ops[1].stat.mzxid", expected: zxid + 1 } },
    [ofTransaction, "≠ ops[1].stat.mzxid | 1:1 | none"],
  ],
  [
    "the length of a list in a transaction",
    { logged: { zxid }, difference: { place: "ops", length: 1, expectedLength: 2 } },
    [ofTransaction, "≠ number of ops | 2 | 1"],
  ],
  [
    "the children of two replicas",
    { ...reads, difference: { lacks: ["x", "y"], besides: [] } },
    ["/a | s1 | s2", "≠ children only here | x, y | none"],
  ],
  [
    "two transactions with one zxid",
    { servers: ["s1", "s2"], one: record, other: { ...record, cxid: 6 } },
    [
      "transaction 1:3 | s1 | s2",
      "type | setData | setData",
      "subject | /a | /a",
      "session | 0x1 | 0x1",
      "≠ cxid | 5 | 6",
    ],
  ],
  ["the epoch of a message", { epoch: 2, expected: 3 }, [" | Expected | Observed", "≠ epoch | 3 | 2"]],
  ["nothing if the details lack what differs", { mode: "DIFF", expected: "DIFF" }, undefined],
  ["nothing for the elements of lists", { list: "/a", one: "x", other: "y" }, undefined],
  ["nothing for a finding without a comparison", { session: "0x1", timeoutMs: 5 }, undefined],
])("the table shows %s", (_, details, lines) => {
  expect(tableOf(details)).toEqual(lines);
});

test("two replicas also show the fields in which they agree", () => {
  const read = (version: number) => [{ path: "/a" }, { path: "/a", data: "x", stat: { version } }] as const;
  const details = { ...reads, difference: { stats: [{ field: "version", values: [1, 2] }] } };
  expect(tableOf(details, read(1), read(2))).toEqual([
    "/a | s1 | s2",
    "≠ version | 1 | 2",
    'data | "x" | "x"',
  ]);
});

test("an event is shown without JSON: a multi by its operations, and an ACL as ZooKeeper writes it", () => {
  const acl = [{ permissions: 31, scheme: "world", id: "anyone" }];
  const operations = [
    { op: "create", acl, path: "/a-" },
    { op: "delete", path: "/b" },
  ];
  const results = [{ op: "create", path: "/a-01", stat: { version: 0, ctime: 5 } }, { op: "delete" }];
  const { events } = new HistoryBuilder().invoke(0, "multi", { operations }).ok(0, { operations, results });
  expect(partsOf(events[1]!)!.map(describePart)).toEqual([
    "create /a- acl=[world:anyone:31] → /a-01 version=0",
    "delete /b → ok",
  ]);
  const [request, response] = new HistoryBuilder().invoke(0, "cas", [1, 2]).ok(0, null).events as [
    Event,
    Event,
  ];
  expect([describeRequest(request), describeResponse(request, response)]).toEqual(["[1, 2]", "null"]);
});

test("two replicas with different children also show each other field that differs", () => {
  const read = (children: readonly string[]) =>
    [{ path: "/a" }, { path: "/a", children, stat: { version: 0, numChildren: children.length } }] as const;
  expect(tableOf({ ...reads, difference: { lacks: ["x"], besides: [] } }, read(["x"]), read([]))).toEqual([
    "/a | s1 | s2",
    "≠ children only here | x | none",
    "≠ numChildren | 1 | 0",
    "version | 0 | 0",
  ]);
});
