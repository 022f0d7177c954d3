import { expect, test } from "vitest";
import { describeFinding } from "../../../verdicts/sentences/index.ts";
import { checkZookeeper } from "../check.ts";
import { SmallHistory, client, statAt } from "../testing/small-history.ts";

const zx = (counter: number): number => 2 ** 32 + counter;
const node = (data: string, path = "/a") => ({ path, data, mode: "persistent" });
const any = { path: "/a", version: -1 };

/** /a is created at 1:1. */
function created(): SmallHistory {
  const history = new SmallHistory();
  history.ok(client(0), "create", node("x"), zx(1), { path: "/a" });
  return history;
}

/** It is deleted at 1:2, and then a create is refused. */
function refusedCreate(zxid = 3): SmallHistory {
  const history = created();
  history.ok(client(0), "delete", any, zx(2));
  history.fail(client(1), "create", node("y"), zx(zxid), "NodeExists");
  return history;
}

function read(history: SmallHistory, data: string, czxid: number, fields = {}): SmallHistory {
  const stat = statAt(zx(czxid), { dataLength: 1, ...fields });
  history.ok(client(2), "getData", { path: "/a" }, zx(3), { data, ...stat });
  return history;
}

function reportsOf({ events }: SmallHistory): { readonly losses: string; readonly all: string } {
  const verdicts = checkZookeeper(events);
  expect(verdicts.map(({ verdict }) => verdict)).toContain("violated");
  const [losses = [], ...others] = verdicts.map(({ findings = [] }) => findings.map(describeFinding));
  return { losses: losses.join("\n"), all: others.flat().join("\n") };
}

test.each([
  ["by its zxid", 3],
  ["by its data, if it has the zxid of another write", 2],
])("a refused create that a read shows %s is named, and no write is lost", (_, zxid) => {
  const { losses, all } = reportsOf(read(refusedCreate(zxid), "y", 3));
  expect(losses).toBe("");
  expect(all).toContain(
    "create /a (event 4) was refused with NodeExists, but getData /a (event 6) shows its effect",
  );
});

test("a refused create that has replaced its znode has lost no write", () => {
  const history = created();
  history.fail(client(1), "create", node("y"), zx(2), "NodeExists");
  const { losses, all } = reportsOf(read(history, "y", 2));
  expect([losses, all]).toEqual(["", expect.stringContaining("refused with NodeExists, but")]);
});

test("a refused setData that has made a version again has lost no write", () => {
  const history = created();
  const fields = { version: 1, dataLength: 1 };
  history.ok(client(0), "setData", { ...any, data: "y" }, zx(2), statAt(zx(1), { ...fields, mzxid: zx(2) }));
  history.fail(client(1), "setData", { path: "/a", data: "z", version: 0 }, zx(3), "BadVersion");
  const { losses, all } = reportsOf(read(history, "z", 1, { ...fields, mzxid: zx(3) }));
  expect([losses, all]).toEqual(["", expect.stringContaining("refused with BadVersion, but")]);
});

test("the pzxid of the parent shows a refused delete", () => {
  const history = created();
  history.ok(client(0), "create", node("y", "/a/b"), zx(2), { path: "/a/b" });
  history.fail(client(1), "delete", { path: "/a/b", version: 7 }, zx(3), "BadVersion");
  const stat = statAt(zx(1), { pzxid: zx(3), cversion: 2, dataLength: 1 });
  history.ok(client(2), "getChildren", { path: "/a" }, zx(3), { children: [], ...stat });
  const { losses, all } = reportsOf(history);
  expect([losses, all]).toEqual(["", expect.stringContaining("delete /a/b (event 4) was refused")]);
});

test("a delete is lost if a read shows the old znode, whatever was refused", () => {
  const { losses, all } = reportsOf(read(refusedCreate(), "x", 1));
  expect(losses).toMatch(/^1 acknowledged write was lost: delete \/a/);
  expect(losses + all).not.toContain("refused");
});

test.each([
  ["after", 3, /was lost, unless a refused write took effect: .* delete \/a \(event 2\) would explain that/],
  ["before", 1, /was lost: create \/a[^;]*$/],
])("a znode is absent %s a refused delete, and no Stat shows why", (_, zxid, expected) => {
  const history = created();
  history.fail(client(1), "delete", { path: "/a", version: 7 }, zx(2), "BadVersion");
  history.fail(client(2), "exists", { path: "/a" }, zx(zxid), "NoNode");
  expect(reportsOf(history).losses).toMatch(expected);
});

test("a refusal does not explain itself", () => {
  expect(reportsOf(refusedCreate()).losses).toMatch(/was lost: delete \/a[^;]*$/);
});
