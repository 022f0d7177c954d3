import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Fault } from "../../../model/index.ts";
import { plainFamilies } from "../faults/index.ts";
import { linksAcross, linksBetween } from "../links.ts";
import { isQuorum, victimsOf, without } from "./minority.ts";
import { awayForLeadership, awayForQuorum } from "./victim.ts";

const names = (count: number) => Array.from({ length: count }, (_, i) => `s${i + 1}`);
const viewOf = (voters: number, observers = 0) => ({
  servers: names(voters + observers),
  voters: names(voters),
  spares: [],
  leader: "s1",
});
const three = names(3);

test.each<[string, Fault, string[] | undefined]>([
  ["a dead leader", { kind: "kill", servers: ["s1"] }, ["s1"]],
  ["a frozen majority", { kind: "pause", servers: ["s2", "s3"] }, undefined],
  ["a leader that is cut off", { kind: "partition", cuts: linksAcross(["s1"], three) }, ["s1"]],
  ["a leader that only hears", { kind: "partition", cuts: linksBetween(["s1"], three) }, undefined],
  ["a follower that only hears", { kind: "partition", cuts: linksBetween(["s2"], three) }, ["s2"]],
  ["one link of the leader", { kind: "partition", cuts: [["s1", "s3"]] }, ["s3"]],
  ["all links", { kind: "reset", links: linksBetween(three, three) }, undefined],
  ["a slow follower", { kind: "slow-disk", servers: ["s2"], delayMs: 400 }, ["s2"]],
  ["a slow leader", { kind: "slow-disk", servers: ["s1"], delayMs: 400 }, undefined],
  ["a fault that ends by itself", { kind: "rolling-restart", servers: ["s2"] }, undefined],
])("the victims of %s", (_, fault, victims) => {
  expect(victimsOf(fault, viewOf(3))).toEqual(victims);
});

test("whatever is away leaves a quorum, and that needs the victims", async () => {
  const cases = fc.tuple(fc.integer({ min: 3, max: 7 }), fc.nat(2), fc.constantFrom(...plainFamilies));
  const withPlans = cases.chain(([voters, observers, family]) =>
    fc.record({
      view: fc.constant(viewOf(voters, observers)),
      family: fc.constant(family),
      plan: family.plans(voters, observers) ?? fc.constant({}),
    }),
  );
  let needed = 0;
  const property = fc.property(withPlans, ({ view, family, plan }) => {
    const fault = family.resolve(plan, view);
    const victims = fault && victimsOf(fault, view);
    if (victims === undefined) return;
    expect(isQuorum(without(view.servers, victims), view)).toBe(true);

    const after = { ...view, leader: without(view.voters, victims)[0] };
    const away = awayForQuorum(victims, after);
    const left = without(view.voters, away);
    expect(isQuorum(left, view)).toBe(true);
    for (const victim of victims.filter((server) => view.voters.includes(server))) {
      expect(isQuorum(without(left, [victim]), view)).toBe(false);
      needed++;
    }

    const groups = awayForLeadership(victims, after);
    for (const group of groups) expect(isQuorum(without(view.voters, group), view)).toBe(true);
    if (groups.length > 0)
      expect(without(view.voters, groups.flat())).toEqual(
        without(view.voters, without(view.voters, victims)),
      );
  });
  await fc.assert(property, { numRuns: 500 });
  expect(needed).toBeGreaterThan(50);
});
