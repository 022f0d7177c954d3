import type { Arbitrary } from "fast-check";
import type { FaultFamily, FaultPlan } from "./fault-family.ts";
import { linkPlans, linksOfPlan } from "./link-plans.ts";

/**
 * Connections between servers are closed at once. In a partition, both ends would wait. In one direction, one
 * end continues.
 */
export const reset: FaultFamily = {
  name: "reset",
  summary: "resets connections between servers, at both ends or at one",
  needs: "reset",
  plans(voters, observers): Arbitrary<FaultPlan> | undefined {
    return voters + observers < 2 ? undefined : linkPlans(voters + observers);
  },
  resolve(plan, view) {
    const links = linksOfPlan(plan, view);
    return links.length === 0 ? undefined : { kind: "reset", links };
  },
};
