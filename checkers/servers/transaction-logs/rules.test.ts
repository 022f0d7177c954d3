import { describe, expect, test } from "vitest";
import {
  type DiskFindingKind,
  type Event,
  type LogEnd,
  type ServerDisk,
  type SnapshotFile,
  diskKinds,
} from "../../../model/index.ts";
import { expectDetails, type RowFindings } from "../../testing/details.ts";
import { at } from "./testing/checked-disks.ts";
import {
  type ShortLog,
  creation,
  digested,
  fieldsIn,
  findingsOn,
  request,
  s1,
  s2,
  s3,
  snap,
  txn,
  zx,
} from "./testing/rows.ts";
import { record, snapshot, zxidOf } from "./testing/server-disks.ts";

/** All findings of all checks, and the input. */
type Row = readonly [
  what: string,
  findings: string,
  disks: readonly ServerDisk[],
  history?: readonly Event[],
];

const ending = (kind: LogEnd["kind"], log: ShortLog = [11], offset = 16): ServerDisk =>
  s1(log, { end: { kind, offset, reason: "" } });
const behind = (...digits: readonly number[]): LogEnd => ({
  kind: "clean",
  offset: 16,
  salvaged: { records: digits.map((each) => at(each)), isIncomplete: false },
});
const twoFiles = (first: ServerDisk, second: ServerDisk): ServerDisk => ({
  ...second,
  logs: [...first.logs, ...second.logs],
});
const taken = (...digits: readonly number[]) => ({ snapshots: digits.map(zx) });
const withTrees = (...more: readonly SnapshotFile[]) => ({ snapshots: [snap(0, []), ...more] });
const only = (file: SnapshotFile) => ({ snapshots: [file] });
const none = { snapshots: [] };
const far = (counter: number) => record(zxidOf(1, counter));

const a = txn(11, creation("/a"));
const otherA = txn(11, creation("/a", "other"));
const b = txn(12, creation("/b"));
const noted = (value: string, version = 2) => ({ ...at(11), digest: { version, value } });
const endsWith = (value: string) =>
  only({ ...snapshot(zx(11)), digest: { zxid: zx(11), version: 2, value } });
const { readTree: _readTree, ...unreadable } = snap(11, [otherA]);
const inVersion = (version: number) => txn(12, { type: "setData", path: "/a", data: "", version });
const session = txn(11, { type: "createSession", timeoutMs: 1 });
const closing = (paths: readonly string[] | null) => txn(11, { type: "closeSession", paths });
const refusal = txn(11, { type: "error", error: "BadVersion" });
const failed = request(11, { type: "fail", error: "BadVersion" });
const create = (path: string, mode = "persistent") => request(11, { f: "create", value: { path, mode } });

/**
 * For each rule: first the smallest input that breaks it, then a neighbour that passes, then its other edges.
 */
const rules: { readonly [kind in DiskFindingKind]: readonly [Row, Row, ...Row[]] } = {
  "unread-log": [
    ["a log that we cannot read", "unread-log s1 (undecided)", [ending("unread")]],
    ["one that we can", "", [ending("clean")]],
    [
      "it may have what the server lacks",
      "unread-log s1 (undecided), hole-in-log s1 1:2 (undecided)",
      [twoFiles(ending("unread"), s1([13])), s2([11, 12])],
    ],
    [
      "it cannot have what a later file lacks",
      "unread-log s1 (undecided), hole-in-log s1 1:3",
      [twoFiles(ending("unread"), s1([12, 14]))],
    ],
    [
      "nor what an earlier one lacks",
      "unread-log s1 (undecided), hole-in-log s1 1:2",
      [twoFiles(s1([11, 13]), ending("unread", [14]))],
    ],
  ],
  "ignored-file": [
    [
      "an invalid snapshot",
      "ignored-file s1 1:1 (warning)",
      [s1([11], only({ ...snapshot(zx(11)), invalid: "" }))],
    ],
    ["a valid one", "", [s1([11], taken(11))]],
    [
      "an unreadable one",
      "ignored-file s1 1:1 (warning)",
      [s1([11], only({ ...snapshot(zx(11)), unread: "" }))],
    ],
    [
      "a file with other content",
      "ignored-file s1 (warning)",
      [{ ...s1([11]), malformedFiles: [{ path: "myid", reason: "" }] }],
    ],
  ],
  "torn-log": [
    ["a torn record", "torn-log s1 (warning)", [ending("torn")]],
    ["a whole one", "", [s1([11])]],
    ["a torn header", "torn-log s1 (warning)", [ending("torn", [], 0)]],
  ],
  "damaged-log": [
    ["in the last file", "damaged-log s1", [ending("damaged")]],
    ["no damage", "", [twoFiles(s1([11]), s1([12]))]],
    [
      "in a file that a snapshot covers",
      "damaged-log s1 (warning)",
      [twoFiles(ending("damaged"), s1([12], taken(0, 11, 12)))],
    ],
    [
      "in the file where the server begins to read",
      "damaged-log s1",
      [twoFiles(ending("damaged"), s1([12], taken(11)))],
    ],
  ],
  "records-behind-end": [
    ["new records", "records-behind-end s1 1:2-1:3", [s1([11], { end: behind(11, 12, 13) })]],
    ["the same before the end", "", [s1([11, 12, 13])]],
    ["records that it logged again", "records-behind-end s1 (warning)", [s1([11], { end: behind(11) })]],
    [
      "records that a snapshot has",
      "records-behind-end s1 (warning)",
      [s1([11], { end: behind(12), ...taken(12) })],
    ],
    ["records that it went past", "records-behind-end s1 1:2", [s1([11, 21], { end: behind(12) })]],
    [
      "records that others have",
      "records-behind-end s1 1:2, hole-in-log s1 1:2",
      [s1([11, 13], { end: behind(11, 12) }), s2([11, 12])],
    ],
  ],
  "accepted-epoch-behind": [
    ["below the current one", "accepted-epoch-behind s1", [s1([11], { currentEpoch: 2, acceptedEpoch: 1 })]],
    ["equal to it", "", [s1([11], { currentEpoch: 2, acceptedEpoch: 2 })]],
    ["alone", "", [s1([11], { acceptedEpoch: 0 })]],
  ],
  "current-epoch-behind": [
    ["below the log", "current-epoch-behind s1 2:1", [s1([21], { currentEpoch: 1 })]],
    ["that of the log", "", [s1([21], { currentEpoch: 2 })]],
    ["below a snapshot", "current-epoch-behind s1 2:0", [s1([11], { currentEpoch: 1, ...taken(20) })]],
    [
      "with the new one in a temporary file",
      "",
      [{ ...s1([21], { currentEpoch: 1 }), unfinishedEpoch: { path: "", epoch: 2 } }],
    ],
  ],
  "logged-out-of-order": [
    ["after a greater zxid", "logged-out-of-order s1 1:2", [s1([11, 21, 12])]],
    ["before it", "", [s1([11, 12, 21])]],
  ],
  "logged-twice": [
    ["it goes back", "logged-twice s1 1:1-1:3 (anomaly)", [s1([11, 12, 13, 11, 12, 13, 14])]],
    ["it does not", "", [s1([11, 12, 13, 14])]],
    ["it repeats its last record", "logged-twice s1 1:2 (warning)", [s1([11, 12, 12])]],
  ],
  "zxid-logged-differently": [
    ["other content", "zxid-logged-differently s1 1:1", [s1([11, at(11, "x")])]],
    ["another zxid", "", [s1([11, at(12, "x")])]],
    [
      "replaced by a snapshot",
      "zxid-logged-differently s1 1:1 (warning)",
      [s1([11, at(11, "x")], taken(20))],
    ],
  ],
  "conflicting-transactions": [
    ["other content", "conflicting-transactions s1|s2 1:1", [s1([11]), s2([at(11, "x")])]],
    ["the same content", "", [s1([11]), s2([11])]],
    ["a closeSession of 3.5 has no paths", "", [s1([closing(null)]), s2([closing(["/a"])])]],
    [
      "other paths",
      "conflicting-transactions s2|s3 1:1",
      [s1([closing(null)]), s2([closing([])]), s3([closing(["/a"])])],
    ],
    [
      "replaced by a snapshot",
      "conflicting-transactions s1|s2 1:1 (warning)",
      [s1([11]), s2([at(11, "x")], taken(20))],
    ],
  ],
  // One of the two logs always lacks or keeps the transaction, too.
  "prefixes-differ": [
    [
      "before a shared transaction",
      "prefixes-differ s1|s2 1:2, hole-in-log s2 1:2",
      [s1([11, 12, 13]), s2([11, 13])],
    ],
    ["after the last shared one", "", [s1([11, 12, 13]), s2([11])]],
    ["before a snapshot", "hole-in-log s2 1:2", [s1([11, 12, 13], taken(0, 12)), s2([11, 13])]],
  ],
  "hole-in-log": [
    ["that nobody logged", "hole-in-log s1 1:2-1:3", [s1([11, 14])]],
    ["with a snapshot in it", "", [s1([11, 14], taken(13))]],
    ["with a snapshot in its middle", "hole-in-log s1 1:3", [s1([11, 14], taken(12))]],
    [
      "with an invalid snapshot in it",
      "ignored-file s1 1:3 (warning), hole-in-log s1 1:2-1:3",
      [s1([11, 14], only({ ...snapshot(zx(13)), invalid: "" }))],
    ],
    ["with a snapshot after it", "hole-in-log s1 1:2-1:3", [s1([11, 14], taken(14))]],
    ["whose snapshot a purge may have deleted", "", [s1([11, 13, 14, 15], taken(13, 14, 15))]],
    ["after the oldest of three snapshots", "hole-in-log s1 1:2", [s1([11, 13, 14], taken(11, 13, 14))]],
    ["at the start of an epoch", "hole-in-log s1 2:1", [s1([11, 22])]],
    [
      "two of them",
      "hole-in-log s1 1:2, hole-in-log s1 1:4",
      [s1([11, 13, 15]), s2([11, 12, 13, 14], taken(14))],
    ],
    ["without its snapshots, too short for a SNAP", "hole-in-log s1 1:2-1:500", [s1([11, far(501)], none)]],
    ["long enough for one", "", [s1([11, far(502)], none)]],
    [
      "the same in a data folder without snapshots",
      "hole-in-log s1 1:2-1:501",
      [s1([11, far(502)], { ...none, currentEpoch: 1 })],
    ],
    [
      "the same with the other epoch file",
      "hole-in-log s1 1:2-1:501",
      [s1([11, far(502)], { ...none, acceptedEpoch: 1 })],
    ],
  ],
  "epoch-end-missing": [
    [
      "that a quorum logged",
      "epoch-end-missing s3 1:2-1:3",
      [s1([11, 12, 13]), s2([11, 12, 13]), s3([11, 21])],
    ],
    ["that one server logged", "", [s1([11, 12, 13]), s2([11]), s3([11, 21])]],
    [
      "that a snapshot may complete to a quorum",
      "epoch-end-missing s3 1:2",
      [s1([11, 12, 21], taken(21)), s2([], taken(21)), s3([11, 21])],
    ],
    [
      "without its snapshots",
      "epoch-end-missing s3 1:2 (undecided)",
      [s1([11, 12]), s2([11, 12]), s3([11, 21], none)],
    ],
    ["the same without a quorum", "", [s1([11, 12]), s2([11]), s3([11, 21], none)]],
  ],
  "uncommitted-kept": [
    [
      "into the next epoch",
      "uncommitted-kept s1 1:2",
      [s1([11, 12, 21], taken(21)), s2([11, 21]), s3([11, 21])],
    ],
    ["before a SNAP", "", [s1([11, 12, 21], taken(20)), s2([11, 21]), s3([11, 21])]],
    [
      "beside a server that is behind",
      "uncommitted-kept s1 1:2",
      [s1([11, 12, 21], taken(21)), s2([11]), s3([11, 21])],
    ],
  ],
  // The tree then also differs from that of the server whose log explains the digest.
  "digest-unexplained": [
    [
      "that another log explains",
      "digest-unexplained s2 1:2, trees-differ s1|s2 1:2",
      [s1([a, digested(a, b)], withTrees()), s2([digested(a, b)], only(snap(11, [otherA])))],
    ],
    [
      "that both explain",
      "",
      [s1([a, digested(a, b)], withTrees()), s2([digested(a, b)], only(snap(11, [a])))],
    ],
    [
      "that no log explains",
      "digest-unexplained s1 1:1 (undecided), digest-unexplained s2 1:1 (undecided)",
      [s1([noted("0x1")], none), s2([noted("0x1")], none)],
    ],
    [
      "beside a server without a tree",
      "digest-unexplained s1 1:1 (undecided)",
      [s1([noted("0x1")], none), s2([noted("0x1")])],
    ],
    [
      "although the next one fits",
      "digest-unexplained s1 1:1 (undecided)",
      [s1([noted("0x1"), digested(b)], none)],
    ],
    [
      "only the first one",
      "digest-unexplained s1 1:1 (undecided)",
      [s1([noted("0x1"), digested(a, b)], none)],
    ],
    ["none, without a snapshot", "", [s1([digested(a), digested(a, b)], none)]],
    [
      "the first after an empty snapshot",
      "digest-unexplained s1 1:1 (undecided)",
      [s1([noted("0x1"), digested(b)], withTrees())],
    ],
    [
      "of records that come again",
      "logged-twice s1 1:1-1:2 (anomaly)",
      [s1([digested(a), digested(a, b), digested(a), digested(a, b)], none)],
    ],
    [
      "beside a log that ends before it",
      "digest-unexplained s1 1:2 (undecided)",
      [s1([digested(a), digested(b)], none), s2([digested(a)], none)],
    ],
    [
      "beside a log without that digest",
      "digest-unexplained s1 1:2 (undecided)",
      [s1([digested(a), digested(b)], none), s2([digested(a), b], none)],
    ],
    ["of another version", "", [s1([noted("0x1", 1)], none)]],
    [
      "while a fuzzy snapshot settles",
      "",
      [s1([digested(a, b), digested(a, b, 13)], only(snap(11, [a, b, 13])))],
    ],
    [
      "after it has settled",
      "digest-unexplained s1 1:3 (undecided)",
      [s1([digested(a, b), digested(13), digested(a, b, 13, 14)], only(snap(11, [a])))],
    ],
    ["in a log whose beginning is missing", "", [s1([digested(a, b)], none)]],
    ["in a log that begins in a later epoch", "", [s1([digested(a, 21)], none)]],
  ],
  "snapshot-differs-from-log": [
    ["other data", "snapshot-differs-from-log s1 1:1", [s1([a], withTrees(snap(11, [otherA])))]],
    ["the same data", "", [s1([a], withTrees(snap(11, [a])))]],
    ["a later write corrects it", "", [s1([a, 12], withTrees(snap(11, [otherA])))]],
    ["a later write does not", "snapshot-differs-from-log s1 1:1", [s1([a, b], only(snap(11, [otherA])))]],
    [
      "a later snapshot is right",
      "snapshot-differs-from-log s1 1:1",
      [s1([a, b], withTrees(snap(11, [otherA]), snap(12, [a, b])))],
    ],
  ],
  "trees-differ": [
    [
      "after a wrong SNAP",
      "trees-differ s1|s2 1:2",
      [s1([b], only(snap(11, [otherA]))), s2([a, b], withTrees()), s3([a, b], withTrees())],
    ],
    ["after a right one", "", [s1([b], only(snap(11, [a]))), s2([a, b], withTrees())]],
    [
      "where the slower server ends",
      "trees-differ s1|s2 1:1",
      [s1([], only(snap(11, [otherA]))), s2([a, b], withTrees())],
    ],
    ["inside a fuzzy snapshot", "", [s1([], only(snap(11, [a, b]))), s2([a], withTrees())]],
  ],
  "digests-differ": [
    ["in two logs", "digests-differ s1|s2 1:1", [s1([noted("0x1")]), s2([noted("0x2")])]],
    ["equal ones", "", [s1([noted("0x1")]), s2([noted("0x01")])]],
    ["before a log without digests", "", [s1([noted("0x1")]), s2([11])]],
    ["of different versions", "", [s1([noted("0x1")]), s2([noted("0x2", 1)])]],
    [
      "beside a log without digests",
      "digests-differ s2|s3 1:1",
      [s1([11]), s2([noted("0x1")]), s3([noted("0x2")])],
    ],
    ["in a log and a snapshot", "digests-differ s1|s2 1:1", [s1([], endsWith("0x2")), s2([noted("0x1")])]],
  ],
  "snapshots-differ": [
    [
      "in their data",
      "snapshots-differ s1|s2 1:1",
      [s1([12], only(snap(11, [a]))), s2([12], only(snap(11, [otherA])))],
    ],
    ["equal ones", "", [s1([12], only(snap(11, [a]))), s2([12], only(snap(11, [a])))]],
    ["one is too large to read", "", [s1([12], only(snap(11, [a]))), s2([12], only(unreadable))]],
    ["the other one is", "", [s1([12], only(unreadable)), s2([12], only(snap(11, [a])))]],
    [
      "from that of the first server",
      "snapshots-differ s1|s2 1:1, snapshots-differ s1|s3 1:1",
      [s1([12], only(snap(11, [a]))), s2([12], only(snap(11, [otherA]))), s3([12], only(snap(11, [otherA])))],
    ],
    [
      "in a version",
      "snapshots-differ s1|s2 1:2",
      [s1([13], only(snap(12, [a, inVersion(1)]))), s2([13], only(snap(12, [a, inVersion(2)])))],
    ],
    ["one is fuzzy", "", [s1([12], only(snap(11, [a]))), s2([12], only(snap(11, [a, 12])))]],
    [
      "in the last write of a znode",
      "snapshots-differ s1|s2 1:2",
      [s1([13], only(snap(12, [a]))), s2([13], only(snap(12, [a, 12])))],
    ],
    [
      "one lacks a znode",
      "",
      [s1([], { snapshots: [snap(11, [a]), zx(12)] }), s2([], { snapshots: [snap(11, []), zx(12)] })],
    ],
  ],
  "write-not-on-quorum": [
    ["on one of three", "write-not-on-quorum s2+s3 1:2", [s1([11, 12]), s2([11]), s3([11])], request(12)],
    ["on two", "", [s1([11, 12]), s2([11, 12]), s3([11])], request(12)],
    ["in a snapshot of the second", "", [s1([11, 12]), s2([], taken(12)), s3([11])], request(12)],
    ["before a snapshot that lacks it", "write-not-on-quorum s1 1:2", [s1([11, 21], taken(21))], request(12)],
    ["on no disk, without snapshots", "write-not-on-quorum s1 1:2", [s1([11], none)], request(12)],
    ["a read", "", [s1([11])], request(12, { f: "getData" })],
    ["a write without a response", "", [s1([11])], request(12, { type: "info" })],
  ],
  // The logs alone show that, too.
  "write-skipped": [
    [
      "by the third server",
      "epoch-end-missing s3 1:2, write-skipped s3 1:2",
      [s1([11, 12]), s2([11, 12]), s3([11, 21])],
      request(12),
    ],
    ["it is only behind", "", [s1([11, 12]), s2([11, 12]), s3([11])], request(12)],
  ],
  "write-without-effect": [
    ["a snapshot lacks it", "write-without-effect s1 1:2", [s1([], only(snap(12, [a])))], request(12)],
    ["a snapshot has it", "", [s1([], only(snap(12, [a, 12])))], request(12)],
    ["a server has not reached it", "", [s1([a, 12]), s2([a, 12]), s3([a], withTrees())], request(12)],
  ],
  "write-replaced": [
    ["other data", "write-replaced s1 1:1", [s1([at(11, "x")])], request(11)],
    ["its own", "", [s1([11])], request(11, { session: "0X01" })],
    ["data that are not text", "", [s1([{ ...at(11, "x"), binary: true }])], request(11)],
    ["another session", "write-replaced s1 1:1", [s1([11])], request(11, { session: "mine" })],
    [
      "a session that only contains a number",
      "write-replaced s1 1:1",
      [s1([11])],
      request(11, { session: "0x1 0x1" }),
    ],
    [
      "on the later servers",
      "write-replaced s1+s2+s3 1:1",
      [s1([], taken(11)), s2([at(11, "x")]), s3([at(11, "x")])],
      request(11),
    ],
    [
      "only on a server that got a snapshot",
      "conflicting-transactions s1|s2 1:1 (warning)",
      [s1([at(11, "x")], taken(20)), s2([11])],
      request(11),
    ],
    ["a request without fields", "", [s1([11])], request(11, { value: null })],
    ["another request", "write-replaced s1 1:1", [s1([11])], request(11, { xid: 1 })],
    ["another kind", "write-replaced s1 1:1", [s1([session])], request(11)],
    ["a refusal", "write-replaced s1 1:1", [s1([refusal])], request(11)],
    ["a longer path", "write-replaced s1 1:1", [s1([txn(11, creation("/a1"))])], create("/a")],
    ["a sequential znode", "", [s1([txn(11, creation("/a1"))])], create("/a", "persistent-sequential")],
    ["another sequential znode", "write-replaced s1 1:1", [s1([a])], create("/b", "persistent-sequential")],
  ],
  "failed-write-logged": [
    ["with its effect", "failed-write-logged 1:1", [s1([11])], failed],
    ["as a refusal", "", [s1([refusal])], failed],
    ["another request with that number", "", [s1([at(11, "x")])], failed],
    [
      "after such a request",
      "failed-write-logged 1:2",
      [s1([at(11, "x"), record(zx(12), { body: at(12).transaction.body, cxid: failed[1]!.xid! })])],
      failed,
    ],
  ],
};

test("every kind of finding has its rows", () => {
  expect(Object.keys(rules).toSorted()).toEqual(Object.keys(diskKinds).toSorted());
});

describe.each(Object.entries(rules))("%s", (kind, rows) => {
  test("has a row that breaks it, and a neighbour that passes", () => {
    expect([rows[0][1], rows[1][1]]).toEqual([expect.stringContaining(kind), ""]);
  });

  test.for(rows)("%s", ([, expected, disks, history]) => {
    expect(
      findingsOn(disks, history && { history })
        .map(fieldsIn)
        .join(", "),
    ).toBe(expected);
  });
});

test("the findings of all rows have their details", async () => {
  const rows = Object.values(rules)
    .flat()
    .map(([what, , disks, history]): RowFindings => [what, findingsOn(disks, history && { history })]);
  await expectDetails("rules", rows);
});
