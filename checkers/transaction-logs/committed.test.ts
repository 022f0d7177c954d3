import { expect, test } from "vitest";
import { committedLog, unbrokenLog } from "./committed.ts";
import { at } from "./testing/checked-disks.ts";
import { s1, s2, s3, snap, zx } from "./testing/rows.ts";
import { disk, snapshot, zxidOf } from "./testing/server-disks.ts";

const log = [at(21), at(22)];

// Seen on 3.9.6: a busy machine ended the first leader's term before any client had connected.
test("a log may begin at the snapshot of an epoch without transactions", () => {
  const snapshots = [snapshot(0, []), snapshot(zxidOf(1, 0), [])];
  expect(committedLog([disk("s1", log, { snapshots })])?.records).toEqual(log);
});

test("a log does not begin at an older snapshot if the one before it cannot be read", () => {
  const snapshots = [snapshot(0, []), snapshot(zxidOf(1, 0))];
  expect(committedLog([disk("s1", log, { snapshots })])).toBeUndefined();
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
});

test("a log begins at the empty tree, or else at the oldest snapshot in it", () => {
  expect(committedLog([s1([11])])).toMatchObject({
    records: [at(11)],
    start: { digest: snap(0, []).treeDigest },
  });
  const disks = [
    s1([13, 14], { snapshots: [zx(12), snap(14, [])] }),
    s2([14], { snapshots: [snap(13, [])] }),
  ];
  expect(committedLog(disks)?.records).toEqual([at(14)]);
});
