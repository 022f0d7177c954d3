import { expect, test } from "vitest";
import { committedLog } from "./committed.ts";
import { at } from "./testing/judged-disks.ts";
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
