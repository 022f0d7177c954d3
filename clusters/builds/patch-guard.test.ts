import { expect, test } from "vitest";
import type { JavaClass } from "./bytecode/index.ts";
import { classOf } from "./bytecode/testing/classes.ts";
import { guardOf } from "./patch-guard.ts";

const call = (method: string): string => `invokevirtual #1 // Method ${method}:()V`;
const leader = {
  propose: [call("count"), call("zk/Log.append"), call("zk/Log.roll")],
  count: ["iconst_0"],
  resign: ["putfield #1 // Field waiting:Z"],
  ping: ["iconst_0"],
};
const log = { append: ["iconst_0"], sync: ["iconst_0"], roll: ["iconst_0"] };

const rules = `# $0.ping() stands only in this comment.
RULE sync first
CLASS zk.Leader
METHOD propose
AT INVOKE append
IF true
DO $0.log.sync();
   $0.waiting = false
ENDRULE`;

type Methods = Readonly<Record<string, readonly string[]>>;

function classes(ofLeader: Methods, ofLog: Methods): readonly JavaClass[] {
  const fields = [{ name: "waiting", descriptor: "Z", flags: [] }];
  return [{ ...classOf("zk/Leader", ofLeader), fields }, classOf("zk/Log", ofLog)];
}

function reasonFor(ofLeader: Methods, ofLog: Methods, copies = ["zk.jar"]): string | undefined {
  const build = { classes: classes(ofLeader, ofLog), places: new Map([["zk/Leader", copies]]) };
  return guardOf(build, classes(leader, log), "3.9.5")(rules);
}

const other = ["iconst_1"];

test.each([
  ["the method of its rule", { propose: other }, {}, "Leader.propose"],
  ["a helper of that method", { count: other }, {}, "Leader.count"],
  ["a method that no longer assigns a field that it assigns", { resign: other }, {}, "Leader.resign"],
  ["the method at whose call it stands", {}, { append: other }, "Log.append"],
  ["a method that it calls", {}, { sync: other }, "Log.sync"],
])("refuses a patch after a change of %s", (_, ofLeader, ofLog, method) => {
  expect(reasonFor({ ...leader, ...ofLeader }, { ...log, ...ofLog })).toBe(
    `it could hide that ${method} changed since 3.9.5`,
  );
});

test("refuses a patch whose helper is gone", () => {
  const { count: _, ...rest } = leader;
  expect(reasonFor(rest, log)).toContain("Leader.count");
});

test("refuses a patch whose class is on the class path twice", () => {
  expect(reasonFor(leader, log, ["fix.jar", "zk.jar"])).toBe("Leader is in fix.jar and zk.jar");
});

test("allows a patch if only other methods have changed", () => {
  expect(reasonFor({ ...leader, ping: other }, { ...log, roll: other })).toBeUndefined();
});
