import * as fc from "fast-check";
import { expect, test } from "vitest";
import { allFamilies } from "./faults/index.ts";
import { requirePlans } from "./plan-fields.ts";

const checking = (family: string, plan) => () =>
  requirePlans({ faults: [{ startMs: 0, holdMs: 1, family, plan }] });

test.for(allFamilies)("the plans that $name draws are valid", async (family) => {
  for (const plan of await fc.sample(family.plans(5, 1)!, { numRuns: 50, seed: 1 }))
    expect(checking(family.name, plan)).not.toThrow();
});

test.for<[string, object, RegExp]>([
  ["kill", { target: "Leader" }, /^fault 1 of the schedule, kill: target: .*"leader"/],
  ["kill", {}, /target/],
  ["kill", { target: "one", frist: 1 }, /unknown key 'frist'/],
  ["partition", { shape: "split" }, /shape/],
  ["delay", { around: "leader", minMs: "50" }, /minMs/],
  ["loss", { percent: 500 }, /percent/],
  ["rolling-restart", { target: "leader" }, /unknown key/],
  ["lose-reply", { request: "write" }, /request/],
])("%s refuses %j", ([family, plan, message]) => {
  expect(checking(family, plan)).toThrow(message);
});
