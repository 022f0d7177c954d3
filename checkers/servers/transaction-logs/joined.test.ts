import { expect, test } from "vitest";
import { type Json, type TransactionBody, pairOperations } from "../../../model/index.ts";
import { type ShortLog, creation, request, snap, txn, zx } from "./testing/rows.ts";
import { mostVisibleDifference, treeDifferences } from "./tree-difference.ts";
import { findMissingEffects } from "./joined.ts";

const treeOf = (log: ShortLog) => snap(0, log).readTree!();
const made = (digits: number, path = "/a", data = "") => txn(digits, creation(path, data));
const deletion = { type: "delete", path: "/a" } as const;
const write = { type: "setData", path: "/a", data: "", version: 1 } as const;
const multi = (...transactions: readonly object[]) => ({ type: "multi", transactions }) as TransactionBody;

/** How many effects of the write 1:5 the tree lacks. */
function lacking(body: TransactionBody | undefined, log: ShortLog, f = "sync", value: Json = null): number {
  return findMissingEffects(pairOperations(request(15, { f, value }))[0]!, body, zx(15), treeOf(log)).length;
}

test.each<readonly [string, number, object, ShortLog]>([
  ["a create is there", 0, creation("/a"), [made(15)]],
  ["a create is not", 1, creation("/a"), []],
  ["a container is not", 1, { type: "createContainer", path: "/a" }, []],
  ["a znode with a TTL is not", 1, { type: "createTTL", path: "/a" }, []],
  ["an older znode has its place", 1, creation("/a"), [made(11), 16]],
  ["its parent has changed since", 0, creation("/a/b"), [made(11), made(16, "/a/c")]],
  ["only the root has", 1, creation("/a/b"), [made(11), txn(16, { ...creation("/c"), parentCversion: 2 })]],
  ["its ancestors are gone, and the root has changed", 0, creation("/a/b/c"), [made(16, "/c")]],
  ["its ancestors are gone, and the root has not", 1, creation("/a/b/c"), []],
  ["a delete is there", 0, deletion, [made(11), txn(15, deletion)]],
  ["a delete is not", 1, deletion, [made(11), 16]],
  ["that of a container is not", 1, { ...deletion, type: "deleteContainer" }, [made(11)]],
  ["the znode was created again", 0, deletion, [made(16)]],
  ["data are there", 0, write, [made(11), 15]],
  ["data are not", 1, write, [made(11), 14]],
  ["two parts of a multi are not", 2, multi(write, creation("/b")), [made(11)]],
  ["one part undoes the other", 0, multi(deletion, creation("/a")), [made(15)]],
  ["an ACL leaves no zxid", 0, { type: "setACL", path: "/a" }, []],
])("%s: %i missing", (_, missing, body, log) => {
  expect(lacking(body as TransactionBody, log)).toBe(missing);
});

test.each<readonly [string, Json, number]>([
  ["create", { path: "/a", mode: "ephemeral" }, 1],
  ["create", { path: "/a", mode: "ephemeral-sequential" }, 0],
  ["delete", { path: "/a" }, 1],
  ["setData", { path: "/a" }, 1],
  ["setACL", { path: "/a" }, 0],
  ["create", null, 0],
])("without its record, %s %j has %i known effects", (f, value, effects) => {
  expect(lacking(undefined, [], f, value)).toBe(effects);
});

test.each<readonly [string, string | undefined, ShortLog, ShortLog]>([
  ["", undefined, [made(11)], [made(11)]],
  ["/a mzxid", "/a", [made(11)], [made(11), 12]],
  ["/ cversion, /b missing", "/b", [made(11)], [made(11), made(11, "/b")]],
  ["/a missing, /b missing", "/a", [made(11, "/b")], [made(11)]],
  ["/a mzxid, /b data", "/b", [made(11), made(11, "/b")], [made(11), made(11, "/b", "x"), 12]],
  ["/zookeeper/a data", "/zookeeper/a", [made(11, "/zookeeper/a")], [made(11, "/zookeeper/a", "x")]],
  [
    "",
    undefined,
    [made(11, "/zookeeper/quota/zookeeper_stats")],
    [made(11, "/zookeeper/quota/zookeeper_stats", "x")],
  ],
])("trees differ in '%s', most plainly at %s", (all, plainest, first, second) => {
  const [one, other] = [
    { name: "s1", tree: treeOf(first) },
    { name: "s2", tree: treeOf(second) },
  ];
  expect([...treeDifferences(one, other)].map(({ path, field }) => `${path} ${field}`).join(", ")).toBe(all);
  expect(mostVisibleDifference(one, other)?.path).toBe(plainest);
});
