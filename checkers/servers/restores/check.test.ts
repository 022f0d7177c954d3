import { expect, test } from "vitest";
import {
  type Acl,
  type RestoreResult,
  type ServerDisk,
  type SnapshotFile,
  type TransactionBody,
  ZnodeTree,
  openAcl,
} from "../../../model/index.ts";
import { attribute } from "../attribution/index.ts";
import { predictStart } from "../diagnosis/testing/index.ts";
import { analyzeServerLogs, readServerLines } from "../server-logs/index.ts";
import { checkTransactionLogs } from "../transaction-logs/index.ts";
import { disk, record, snapshot, zxidOf } from "../transaction-logs/testing/server-disks.ts";
import { AclReplay, changesOf } from "./replay.ts";
import { checkRestores, planRestores } from "./index.ts";

type Bodies = readonly TransactionBody[];

const aclOf = (id: string): readonly Acl[] => [{ permissions: 31, scheme: "digest", id }];
const create = (path: string, parentCversion: number, acl = openAcl): TransactionBody => ({
  type: "create",
  path,
  data: "",
  acl,
  ephemeral: false,
  parentCversion,
});
const write = (path: string): TransactionBody => ({ type: "setData", path, data: "x", version: 1 });
const setAcl = (path: string, id: string): TransactionBody => ({
  type: "setACL",
  path,
  acl: aclOf(id),
  version: 1,
});
const session: TransactionBody = { type: "createSession", timeoutMs: 4000 };
const nothing: TransactionBody = { type: "error", error: "NoNode" };

const logOf = (bodies: Bodies) => bodies.map((body, i) => record(i + 1, { body }));
const treeOf = (bodies: Bodies): ZnodeTree => snapshot(0, logOf(bodies)).readTree!();

/** It was begun at `zxid`, and holds all of these transactions. Its table lacks the ids in `missing`. */
function fuzzy(zxid: number, bodies: Bodies, missing: Readonly<Record<string, number>> = {}): SnapshotFile {
  const idByPath = new Map([...treeOf(bodies).entries()].map(([path]) => [path, missing[path] ?? 1]));
  return {
    ...snapshot(zxid, logOf(bodies)),
    digest: { zxid: bodies.length, version: 2, value: "0x0" },
    readAcls: () => ({ table: new Map([[1, openAcl]]), idByPath }),
  };
}

const diskOf = (bodies: Bodies, ...snapshots: SnapshotFile[]): ServerDisk =>
  disk("s1", logOf(bodies), { snapshots: [snapshot(0, []), ...snapshots] });

/** The cause of each finding. */
function causes(given: ServerDisk, result: RestoreResult, release = "3.9.6"): readonly string[] {
  const [verdict] = attribute([checkRestores([given], () => result)], { disks: [given], release });
  return verdict!.findings!.map((finding) => finding.causes?.join() ?? "new");
}

const recreation: Bodies = [
  session,
  create("/q", 1),
  create("/p", 2),
  { type: "delete", path: "/p" },
  create("/p", 3),
  create("/p/c", 1),
];
const recreated = diskOf(recreation, fuzzy(3, recreation));
const withoutChild = recreation.with(5, nothing);

test.each<[string, Bodies, string[]]>([
  ["the right tree", recreation, []],
  ["no session", recreation.with(0, nothing), ["new"]],
  ["another ACL", recreation.with(5, create("/p/c", 1, aclOf("a"))), ["new"]],
  ["no child below the new parent", withoutChild, ["lost-child", "lost-child"]],
  [
    "neither that child nor another znode",
    withoutChild.with(1, nothing),
    ["lost-child", "new", "new", "lost-child"],
  ],
])("checks a restore with %s", (_, restored, expected) => {
  expect(causes(recreated, { tree: treeOf(restored) })).toEqual(expected);
});

test("a lost child is new if its parent was deleted before the snapshot, or the release lacks the defect", () => {
  const result = { tree: treeOf(withoutChild) };
  expect(causes(diskOf(recreation, fuzzy(4, recreation)), result)).toEqual(["new", "new"]);
  expect(causes(recreated, result, "3.9.3")).toEqual(["new", "new"]);
});

test("a stale pzxid after a deletion is known only in the releases without the fix", () => {
  const bodies: Bodies = [create("/a", 1), { type: "delete", path: "/a" }];
  const tree = treeOf(bodies);
  Object.assign(tree.node("/")!, { pzxid: 1 });
  const given = diskOf(bodies, fuzzy(1, bodies));
  expect(causes(given, { tree }, "3.4.14")).toEqual(["ZOOKEEPER-3125"]);
  expect(causes(given, { tree })).toEqual(["new"]);
});

test("is unknown if the build gave no result", () => {
  expect(checkRestores([recreated], () => undefined).verdict).toBe("unknown");
});

test.each<[string, number[], number[]]>([
  ["replays one record past the range", [3, 4, 5, 6, 7, 8], [7]],
  ["skips a snapshot that is ahead of its log", [3, 4, 5], []],
  ["skips a range with a gap", [4, 6, 7], []],
  ["skips a range that was truncated", [4, 2 ** 32 + 1], []],
  ["stops at a gap after the range", [4, 5, 6, 9], [6]],
])("%s", (_, zxids, ends) => {
  const torn = { ...fuzzy(4, recreation), invalid: "torn" };
  const given = disk(
    "s1",
    zxids.map((zxid) => record(zxid)),
    { snapshots: [0, fuzzy(3, recreation), torn] },
  );
  expect(planRestores(given).map(({ to }) => to)).toEqual(ends);
});

const [one, two, three] = [zxidOf(1, 1), zxidOf(2, 1), zxidOf(3, 1)];

test.each<[string, number[], number[], string[]]>([
  ["is judged if all servers had its last write", [], [one, one + 1, three], ["new"]],
  ["is judged beside a server that has purged that write", [], [three], ["new"]],
  ["is judged after the start of an epoch", [three - 1], [one, one + 1, three], ["new"]],
  ["is skipped if that write was never committed", [], [one, three], []],
  ["is skipped if a SNAP has superseded it", [two], [], []],
])("a snapshot before the first record of an epoch %s", (_, later, ofOther, expected) => {
  const own = [one, one + 1, three].map((zxid) => record(zxid));
  const disks = [
    disk("s1", own, { snapshots: [snapshot(one + 1, own.slice(0, 2)), ...later] }),
    disk(
      "s2",
      ofOther.map((zxid) => record(zxid)),
    ),
  ];
  const verdicts = [checkRestores(disks, () => ({ tree: treeOf([session]) }))];
  const { findings = [] } = attribute(verdicts, { disks, release: "3.9.5" })[0]!;
  expect(findings.map((finding) => finding.causes?.join() ?? "new")).toEqual(expected);
});

test("only the transaction that needs a replaced ACL may fail", () => {
  const bodies = [create("/a", 1), create("/b", 2, aclOf("b")), write("/b"), write("/a"), setAcl("/a", "a")];
  const given = diskOf(bodies, fuzzy(1, bodies, { "/b": 2, "/a": 3 }));
  expect(causes(given, { exception: "", applied: 3 })).toEqual(["ZOOKEEPER-4689"]);
  expect(causes(given, { exception: "", applied: 2 })).toEqual(["new"]);
  expect(predictStart(given, { release: "3.9.6", needsId: false })).toMatchObject({
    starts: "no",
    failsAt: 4,
  });
});

const loads = "INFO X - Reading snapshot /data/snapshot.3";
const fails = "ERROR X - Odd";

test.each([
  ["is not checked after the server has loaded that snapshot", true, withoutChild, [loads, fails]],
  ["is new before that", undefined, withoutChild, [fails, loads]],
  ["is new after another snapshot", undefined, withoutChild, [`${loads}0`, fails]],
  ["is new if no known defect explains the restore", undefined, recreation.with(1, nothing), [loads, fails]],
])("if a restore loses a znode, an error %s", async (_, expected, restored, entries) => {
  const lines = entries.map((entry, at) => `${new Date(1000 * (at + 1)).toISOString()} ${entry}`);
  const logs = [(await readServerLines(lines, { server: "s1" }))!];
  const disks = [recreated];
  const verdicts = [checkRestores(disks, () => ({ tree: treeOf(restored) })), analyzeServerLogs(logs)];
  const logged = attribute(verdicts, { disks, logs, release: "3.9.6", isRun: true }).at(-1)!;
  expect(logged.findings!.map(({ isUnchecked }) => isUnchecked)).toEqual([expected]);
});

test.each([
  [2, ["/b"]],
  [3, []],
])("a replay that replaces the missing id %i takes the ACL from %j", (id, harmed) => {
  const bodies = [create("/a", 1), create("/b", 2, aclOf("b")), setAcl("/a", "a")];
  const changes = logOf(bodies.slice(1)).flatMap(({ transaction }) => changesOf(transaction));
  expect(new AclReplay(fuzzy(1, bodies, { "/a": id }).readAcls!(), changes).pathsWithoutAcl).toEqual(harmed);
});

test.each<[string, number, TransactionBody]>([
  ["a session", 0, nothing],
  ["an ACL", 1, create("/a", 1, aclOf("a"))],
  ["a write", 2, nothing],
])("a snapshot that lacks %s is a finding, although the next one is right", (_, at, instead) => {
  const bodies = [session, create("/a", 1), write("/a"), nothing, write("/a")];
  const files = (held: Bodies) =>
    checkTransactionLogs([diskOf(bodies, fuzzy(3, held.slice(0, 3)), fuzzy(5, bodies))]).flatMap(
      ({ findings = [] }) => findings.map(({ file }) => file),
    );
  expect(files(bodies)).toEqual([]);
  expect(files(bodies.with(at, instead))).toEqual(["snapshot.3"]);
});
