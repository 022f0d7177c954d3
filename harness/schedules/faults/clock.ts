import * as fc from "fast-check";
import { numberOf, targets, type FaultFamily, type FaultPlan } from "./fault-family.ts";
import { anyPart } from "./target-plans.ts";

const secondMs = 1_000;
const dayMs = 86_400_000;

/** Wall clocks jump forwards or backwards by a second, a minute, an hour or a day. */
export const clock: FaultFamily = {
  name: "clock",
  summary: "moves wall clocks forwards or backwards, by up to a day",
  needs: "clock",
  plans(voters, observers): fc.Arbitrary<FaultPlan> {
    const offsetMs = fc
      .tuple(fc.constantFrom(secondMs, 60 * secondMs, 3600 * secondMs, dayMs), fc.constantFrom(1, -1))
      .map(([ms, sign]) => ms * sign);
    return fc.tuple(anyPart(voters, observers), offsetMs).map(([plan, offsetMs]) => ({ ...plan, offsetMs }));
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    const offsetMs = numberOf(plan, "offsetMs", 60 * secondMs);
    return servers.length === 0 ? undefined : { kind: "clock", servers, offsetMs };
  },
};
