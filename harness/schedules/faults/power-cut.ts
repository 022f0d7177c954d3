import * as fc from "fast-check";
import { targets, type FaultFamily, type FaultPlan } from "./fault-family.ts";

/**
 * Servers lose power, and everything that they had not synced. ZAB must survive it even if all servers lose
 * power at once.
 */
export const powerCut: FaultFamily = {
  name: "power-cut",
  summary: "kills servers and drops their unsynced writes: the leader, one, a minority, all",
  needs: "power-cut",
  plans(voters, observers): fc.Arbitrary<FaultPlan> {
    return fc.record({
      target: fc.constantFrom("leader", "one", "all", "all", ...(voters > 2 ? ["minority"] : [])),
      first: fc.nat(voters + observers - 1),
    });
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    return servers.length === 0 ? undefined : { kind: "power-cut", servers };
  },
};
