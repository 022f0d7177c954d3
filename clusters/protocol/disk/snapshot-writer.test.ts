import { expect, test } from "vitest";
import { countMax, initialTree } from "../../../model/index.ts";
import { readSnapshot, readSnapshotTree } from "./snapshot-reader.ts";
import { snapshotOf } from "./snapshot-writer.ts";

test("a snapshot has the tree that it was written from", () => {
  const znodes = [
    { path: "/a", version: -2, aversion: countMax, creates: 1 },
    { path: "/b", version: 0, aversion: 0, creates: 0 },
    { path: "/a/c", version: countMax, aversion: -2, creates: countMax },
  ];
  const tree = initialTree(znodes, { digests: true });
  const bytes = snapshotOf(tree);
  expect(readSnapshot(bytes)).toMatchObject({ newestZxid: 0, treeDigest: tree.digest });
  expect(readSnapshotTree(bytes, 0).key()).toBe(tree.key());
});
