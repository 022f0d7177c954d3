import * as fc from "fast-check";
import { targets, type FaultFamily, type FaultPlan } from "./fault-family.ts";

/** Servers stop as in a long garbage collection, and continue later. */
export const pause: FaultFamily = {
  name: "pause",
  summary: "freezes servers for a while: the leader, one, a majority",
  needs: "pause",
  plans(voters, observers): fc.Arbitrary<FaultPlan> {
    return fc.record({
      target: fc.constantFrom("leader", "leader", "one", ...(voters > 2 ? ["majority"] : [])),
      first: fc.nat(voters + observers - 1),
    });
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    return servers.length === 0 ? undefined : { kind: "pause", servers };
  },
};
