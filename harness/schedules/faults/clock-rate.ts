import * as fc from "fast-check";
import { numberOf, targets, type FaultFamily, type FaultPlan } from "./fault-family.ts";
import { anyPart } from "./target-plans.ts";

/** Timers run too fast or too slowly. So sessions end early or late, and servers time each other out. */
export const clockRate: FaultFamily = {
  name: "clock-rate",
  summary: "runs the servers' timers at half to one and a half times their rate",
  needs: "clock-rate",
  plans(voters, observers): fc.Arbitrary<FaultPlan> {
    const percent = fc.constantFrom(50, 80, 120, 150);
    return fc.tuple(anyPart(voters, observers), percent).map(([plan, percent]) => ({ ...plan, percent }));
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    const rate = numberOf(plan, "percent", 120) / 100;
    return servers.length === 0 ? undefined : { kind: "clock-rate", servers, rate };
  },
};
