import * as fc from "fast-check";
import { expect, test } from "vitest";
import { creation, s1, snap, txn } from "../transaction-logs/testing/rows.ts";
import { diagnosed } from "./testing/diagnosed.ts";
import { rankTree } from "./tree-sizes.ts";

const znode = (path: string, dataBytes = 0, ephemeralOwner = "0x0") => ({ path, dataBytes, ephemeralOwner });
const below = (parent: string, count: number, owner?: string) =>
  Array.from({ length: count }, (_, at) => znode(`${parent}/${at}`, 0, owner));

test("a chain of parents is named by its last znode, and bytes have their own ranking", () => {
  const chain = ["/", "/app", "/app/jobs"].map((path) => znode(path));
  const { byZnodes, byBytes } = rankTree([...chain, ...below("/app/jobs", 100), znode("/blob", 1_000_000)]);
  expect(byZnodes).toMatchObject([{ path: "/app/jobs", znodes: 101, children: 100 }]);
  expect(byBytes[0]).toMatchObject({ path: "/blob", bytes: 1_000_005 });
});

test("containers and znodes with a TTL belong to no session", () => {
  const owners = ["0x1", "0x2", "0x2", "0x8000000000000000", "0xff00000000001000"];
  const { sessions } = rankTree([znode("/"), ...owners.map((owner, at) => znode(`/${at}`, 0, owner))]);
  expect(sessions).toEqual([
    { session: "0x2", ephemerals: 2, example: "/1" },
    { session: "0x1", ephemerals: 1, example: "/0" },
  ]);
});

test("the ranking by bytes equals that of sums over all paths", async () => {
  const names = fc.array(fc.constantFrom("a", "ab", "b"), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(fc.array(fc.tuple(names, fc.nat(500))), (drawn) => {
      const bytesOf = new Map([["/", 0]]);
      for (const [parts, bytes] of drawn)
        for (let length = 1; length <= parts.length; length++)
          bytesOf.set(`/${parts.slice(0, length).join("/")}`, bytes);
      const paths = [...bytesOf.keys()].toSorted();
      const under = (top: string) => paths.filter((path) => top === "/" || `${path}/`.startsWith(`${top}/`));
      const sum = (top: string) =>
        under(top).reduce((total, path) => total + path.length + bytesOf.get(path)!, 0);
      const named = paths.filter((top) =>
        under(top).every((path) => path === top || sum(path) < 0.9 * sum(top)),
      );

      const { byBytes, znodes } = rankTree(paths.map((path) => znode(path, bytesOf.get(path))));
      expect(znodes).toBe(paths.length);
      expect(byBytes.map(({ bytes }) => bytes)).toEqual(
        named
          .map(sum)
          .toSorted((a, b) => b - a)
          .slice(0, 10),
      );
      for (const { path, ...size } of byBytes)
        expect(size).toMatchObject({ bytes: sum(path), znodes: under(path).length });
    }),
  );
});

const slowSync = `WARN Exception when following the leader
java.net.SocketTimeoutException: Read timed out
at org.apache.zookeeper.server.quorum.Learner.syncWithLeader(Learner.java:1)`;

test.for<readonly [string, string, object, boolean]>([
  ["a synchronization that timed out", slowSync, {}, true],
  ["a full heap", "WARN x\njava.lang.OutOfMemoryError: Java heap space", {}, true],
  ["a healthy log", "Established session 0x1", {}, false],
  ["a healthy log, if the user asks", "Established session 0x1", { measuresTree: true }, true],
])("with %s, the tree is measured or not", async ([, line, options, isMeasured]) => {
  const disk = s1([txn(11, creation("/a")), txn(12, creation("/a/b"))], { snapshots: [snap(0, [])] });
  const { tree } = await diagnosed([{ disk, log: { 1: line } }], options);
  expect(tree?.byZnodes.find(({ path }) => path === "/a")?.znodes).toBe(isMeasured ? 2 : undefined);
});
