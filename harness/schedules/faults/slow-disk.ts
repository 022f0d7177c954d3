import * as fc from "fast-check";
import { numberOf, targets, type FaultFamily, type FaultPlan } from "./fault-family.ts";

/** Every fsync of the log takes longer, on all servers, as if they shared their storage. */
export const slowDisk: FaultFamily = {
  name: "slow-disk",
  summary: "delays every fsync of the log, by up to a second",
  needs: "slow-disk",
  plans(voters, observers): fc.Arbitrary<FaultPlan> {
    return fc.record({
      target: fc.constantFrom("leader", "one", "all", ...(voters > 2 ? ["majority"] : [])),
      first: fc.nat(voters + observers - 1),
      delayMs: fc.constantFrom(20, 100, 400, 1000),
    });
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    const delayMs = numberOf(plan, "delayMs", 100);
    return servers.length === 0 ? undefined : { kind: "slow-disk", servers, delayMs };
  },
};
