import { describe, expect, test } from "vitest";
import type { Stat } from "../../../../model/index.ts";
import { checkZookeeper } from "../check.ts";
import { brokenIn, client, SmallHistory, statAt } from "../testing/small-history.ts";

const epoch = 2 ** 32;

/** /a with an ephemeral and a persistent child. Then another client reads it. */
function family(): SmallHistory {
  const history = new SmallHistory();
  const node = { path: "/a", data: "x", mode: "persistent" };
  history.ok(client(0), "create", node, epoch + 1, { path: "/a", ...statAt(epoch + 1, { dataLength: 1 }) });
  history.ok(client(0), "create", { ...node, path: "/a/p", data: "" }, epoch + 2, { path: "/a/p" });
  const ephemeral = { path: "/a/e", data: "", mode: "ephemeral" };
  return history.ok(client(0), "create", ephemeral, epoch + 3, { path: "/a/e" });
}

const right: Partial<Stat> = {
  pzxid: epoch + 3,
  cversion: 2,
  numChildren: 2,
  dataLength: 1,
  mtime: epoch + 1,
};

function shown(
  op: string,
  fields: Partial<Stat>,
  response: { readonly [name: string]: string | string[] } = {},
  zxid = epoch + 3,
): string[] {
  const history = family();
  const stat = statAt(epoch + 1, { ...right, ...fields });
  return Object.keys(
    brokenIn(
      checkZookeeper(history.ok(client(1), op, { path: "/a" }, zxid, { ...response, ...stat }).events),
    ),
  );
}

describe("every field of a Stat is compared", () => {
  test("and a correct one is not blamed", () => {
    expect(shown("getChildren", {}, { children: ["e", "p"] })).toEqual([]);
    expect(shown("getData", {}, { data: "x" })).toEqual([]);
    for (const op of ["exists", "getACL"]) expect(shown(op, {})).toEqual([]);
  });

  test.each<readonly [string, Partial<Stat>]>([
    ["numChildren", { numChildren: 7, cversion: 1 }],
    ["numChildren of a node with ephemeral children", { numChildren: 3, cversion: 1 }],
    ["cversion", { cversion: 4 }],
    ["cversion that does not go with numChildren", { cversion: 3 }],
    ["version", { version: 1 }],
    ["aversion", { aversion: 1 }],
    ["czxid", { czxid: epoch }],
    ["mzxid", { mzxid: epoch + 2 }],
    ["ctime", { ctime: 5 }],
    ["mtime", { mtime: 5 }],
    ["dataLength", { dataLength: 2 }],
    ["ephemeralOwner", { ephemeralOwner: "0x1" }],
  ])("%s", (_, fields) => {
    for (const op of ["exists", "getACL"]) expect(shown(op, fields)).toContain("reads-from-snapshot");
    expect(shown("getData", fields, { data: "x" })).toContain("reads-from-snapshot");
    expect(shown("getChildren", fields, { children: ["e", "p"] })).toContain("reads-from-snapshot");
  });

  test("allows for an ephemeral child whose session has ended", () => {
    expect(shown("exists", { numChildren: 1, cversion: 3, pzxid: epoch + 4 }, {}, epoch + 4)).toEqual([]);
  });

  test("also in the results of a multi", () => {
    const operations = [{ op: "setData", path: "/a", data: "yy", version: -1 }];
    const result = (fields: Partial<Stat>): SmallHistory => {
      const stat = statAt(epoch + 1, { ...right, mzxid: epoch + 4, version: 1, dataLength: 2, ...fields });
      return family().ok(client(0), "multi", { operations }, epoch + 4, {
        results: [{ op: "setData", ...stat }],
      });
    };
    expect(brokenIn(checkZookeeper(result({}).events))).toEqual({});
    expect(Object.keys(brokenIn(checkZookeeper(result({ dataLength: 3 }).events)))).toContain("multi");
  });
});

test("finds a missing child of a node that is older than the history", () => {
  const history = new SmallHistory();
  const create = { path: "/old/a", data: "", mode: "persistent" };
  history.ok(client(0), "create", create, epoch + 1, { path: "/old/a" });
  history.ok(client(1), "getChildren", { path: "/old" }, epoch + 2, { children: ["b"] });
  expect(brokenIn(checkZookeeper(history.events))["acknowledged-writes"]).toMatchObject([
    { kind: "lost-write", path: "/old/a", zxid: epoch + 1 },
  ]);
});

test.each([
  ["sasl", "ann", []],
  ["world", "anyone", ["reads-from-snapshot"]],
])("the scheme auth is shown as %s:%s", (scheme, id, broken) => {
  const history = new SmallHistory();
  const node = {
    path: "/a",
    data: "",
    mode: "persistent",
    acl: [{ permissions: 31, scheme: "auth", id: "" }],
  };
  history.ok(client(0), "create", node, epoch + 1, { path: "/a" });
  const shownAcl = { acl: [{ permissions: 31, scheme, id }], ...statAt(epoch + 1, {}) };
  history.ok(client(0), "getACL", { path: "/a" }, epoch + 1, shownAcl);
  expect(Object.keys(brokenIn(checkZookeeper(history.events)))).toEqual(broken);
});
