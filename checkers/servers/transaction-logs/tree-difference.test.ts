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
