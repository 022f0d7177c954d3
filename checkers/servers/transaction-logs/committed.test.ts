import { expect, test } from "vitest";
import { digestVersion, type ServerDisk, ZnodeTree } from "../../../model/index.ts";
import { LogStream, committedLog, unbrokenLog } from "./committed.ts";
import { at } from "./testing/checked-disks.ts";
import { s1, s2, s3, zx } from "./testing/rows.ts";
import { disk, snapshot, zxidOf } from "./testing/server-disks.ts";

const whole = new ZnodeTree({ digests: true });
const log = [21, 22, 23, 24].map((digits) => {
  const record = at(digits);
  whole.apply(record.transaction.header, record.transaction.body);
  return { ...record, digest: { version: digestVersion, value: String(whole.digest) } };
});

/** A stream over these disks, each of whose files is one run for each record. */
function streamOf(disks: readonly ServerDisk[]): LogStream {
  const files = disks.flatMap(({ logs }) => logs);
  const skimmed = disks.map((each) => ({
    ...each,
    logs: [],
    skimmed: each.logs.map((file) => ({
      ...file,
      path: String(files.indexOf(file)),
      runs: file.records.map(({ transaction: { header } }) => ({
        from: header.zxid,
        to: header.zxid,
        sum: 0,
      })),
    })),
  }));
  return new LogStream(skimmed, (path) => files[Number(path)]!.records);
}

// Seen on 3.9.6: a busy machine ended the first leader's term before any client had connected.
test("a log may begin at the snapshot of an epoch without transactions", () => {
  const snapshots = [snapshot(0, []), snapshot(zxidOf(1, 0), [])];
  expect(committedLog([disk("s1", log, { snapshots })]).tree?.lastProcessedZxid).toBe(zx(21));
});

test("a log does not begin at an older snapshot if the one before it cannot be read", () => {
  const snapshots = [snapshot(0, []), snapshot(zxidOf(1, 0))];
  expect(committedLog([disk("s1", log, { snapshots })]).tree).toBeUndefined();
});

const taken = (...digits: readonly number[]) => ({ snapshots: digits.map(zx) });

test.each([
  ["two epochs", [s1([11, 12, 21])], [11, 12, 21], 0],
  ["parts on two servers", [s1([11, 12]), s2([13], taken(12))], [11, 12, 13], 0],
  ["an uncommitted end", [s1([11, 12]), s2([11, 21])], [11, 21], 0],
  ["the same before a SNAP", [s1([11, 12, 21], taken(0, 20)), s2([11, 21], taken(11, 21))], [11, 21], 0],
  [
    "an end that only a snapshot names",
    [s1([21], taken(20)), s2([21], taken(12)), s3([11, 12, 13])],
    [11, 12, 21],
    0,
  ],
  ["a gap", [s1([11, 13])], [13], zx(12)],
  ["a purged beginning", [s1([21], taken(21))], [21], undefined],
])("the unbroken log of %s", (_, disks, digits, after) => {
  expect(unbrokenLog(disks)).toEqual({ records: digits.map((each) => at(each)), after });
  const stream = streamOf(disks);
  stream.readUpTo(Infinity, Infinity);
  expect(stream.current.transactions).toEqual(digits.map((each) => at(each).transaction));
});

test("a complete log begins at the empty tree", () => {
  expect(committedLog([s1([11])]).tree?.key()).toBe(new ZnodeTree().key());
});

test("a snapshot is no reference without a digest, nor if it has lost an ACL", () => {
  const first = snapshot(zx(21), log.slice(0, 1));
  const treeFrom = (records: ServerDisk["logs"][0]["records"], readTree = first.readTree!) =>
    committedLog([disk("s1", records, { snapshots: [{ ...first, readTree }] })]).tree;
  const damaged = first.readTree!();
  Object.assign(damaged.node("/")!, { acl: [] });
  expect(treeFrom(log.slice(1))?.lastProcessedZxid).toBe(zx(22));
  expect(treeFrom([at(22), at(23)])).toBeUndefined();
  expect(treeFrom(log.slice(1), () => damaged)).toBeUndefined();
});

test("a stream applies the transactions that it drops to its tree", () => {
  const stream = streamOf([disk("s1", log.slice(1), { snapshots: [snapshot(zx(21), log.slice(0, 1))] })]);
  expect([21, 22, 24, 25].map((digits) => stream.positionOf(zx(digits)))).toEqual([
    undefined,
    1,
    3,
    undefined,
  ]);
  expect(stream.current.tree).toBeUndefined();
  stream.readUpTo(3, 1);
  expect(stream.current.transactions).toEqual([log[3]!.transaction]);
  expect(String(stream.current.tree?.digest)).toBe(log[2]!.digest.value);
});
