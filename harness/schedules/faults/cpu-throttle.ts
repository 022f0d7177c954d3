import * as fc from "fast-check";
import { numberOf, targets, type FaultFamily, type FaultPlan } from "./fault-family.ts";
import { anyPart } from "./target-plans.ts";

/** Servers get little processor time, so that they do everything late. */
export const cpuThrottle: FaultFamily = {
  name: "cpu-throttle",
  summary: "gives the leader, one, a majority or all only 2 to 20 percent of a processor",
  needs: "cpu-throttle",
  plans(voters, observers): fc.Arbitrary<FaultPlan> {
    const percent = fc.constantFrom(2, 5, 20);
    return fc.tuple(anyPart(voters, observers), percent).map(([plan, percent]) => ({ ...plan, percent }));
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    const share = numberOf(plan, "percent", 5) / 100;
    return servers.length === 0 ? undefined : { kind: "cpu-throttle", servers, share };
  },
};
