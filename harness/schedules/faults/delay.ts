import * as fc from "fast-check";
import { numberOf, type FaultFamily, type FaultPlan } from "./fault-family.ts";
import { linkPlans, linksOfPlan } from "./link-plans.ts";

/**
 * Packets between servers are delayed, from the delay of a slow network to one at which elections barely
 * succeed.
 */
export const delay: FaultFamily = {
  name: "delay",
  summary: "delays the packets on some links, by up to a second",
  needs: "delay",
  plans(voters, observers): fc.Arbitrary<FaultPlan> | undefined {
    if (voters + observers < 2) return undefined;
    const bounds = fc.record({
      minMs: fc.integer({ min: 0, max: 300 }),
      spreadMs: fc.constantFrom(5, 50, 200, 700),
    });
    return fc
      .tuple(linkPlans(voters + observers), bounds)
      .map(([links, bounds]) => ({ ...links, ...bounds }));
  },
  resolve(plan, view) {
    const links = linksOfPlan(plan, view);
    const minMs = numberOf(plan, "minMs", 50);
    const maxMs = minMs + numberOf(plan, "spreadMs", 50);
    return links.length === 0 ? undefined : { kind: "delay", links, delayMs: [minMs, maxMs] };
  },
};
