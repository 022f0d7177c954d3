import * as fc from "fast-check";
import type { FaultFamily } from "./fault-family.ts";
import { linkPlans, linksOfPlan } from "./link-plans.ts";

/** One of two networks fails between some servers. They should continue on the other. */
export const cutAddress: FaultFamily = {
  name: "cut-address",
  summary: "gives each server two addresses, and drops the packets between the first or the second ones",
  needs: "cut-address",
  plans(voters, observers) {
    if (voters < 2) return undefined;
    return fc
      .tuple(linkPlans(voters + observers), fc.nat(1))
      .map(([plan, network]) => ({ ...plan, network }));
  },
  resolve(plan, view) {
    const links = linksOfPlan(plan, view);
    return links.length === 0
      ? undefined
      : { kind: "cut-address", links, network: plan["network"] === 1 ? 1 : 0 };
  },
};
