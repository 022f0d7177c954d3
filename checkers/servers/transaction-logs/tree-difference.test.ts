import { expect, test } from "vitest";
import { ZnodeTree } from "../../../model/index.ts";
import { stateDifferences } from "./tree-difference.ts";

test.each([
  ["/zookeeper/config", []],
  ["/zookeeper/quota", ["/zookeeper/quota", "/zookeeper"]],
])("a snapshot without %s differs from a new tree in %j", (absent, paths) => {
  const tree = new ZnodeTree();
  const nodes = [...tree.entries()].filter(([path]) => path !== absent);
  const snapshot = { name: "snapshot", tree: ZnodeTree.restore(nodes, new Map(), 0) };
  expect(stateDifferences(snapshot, { name: "log", tree }).map(({ path }) => path)).toEqual(paths);
});

test("a znode that has lost its parent is compared, too", () => {
  const [withOrphan, clean] = [new ZnodeTree(), new ZnodeTree()];
  const remove = (tree: ZnodeTree, path: string): void =>
    tree.applyWithoutResponse({ session: "0x1", cxid: 1, zxid: 1, timeMs: 0 }, { type: "delete", path });
  remove(clean, "/zookeeper/quota");
  for (const tree of [withOrphan, clean]) remove(tree, "/zookeeper");
  expect(stateDifferences({ name: "s1", tree: withOrphan }, { name: "s2", tree: clean })).toMatchObject([
    { path: "/zookeeper/quota", field: "missing" },
  ]);
});
