import * as fc from "fast-check";
import type { FaultPlan } from "./fault-family.ts";

/** Plans that name servers, for `targets` to resolve. */

/** Any part of the ensemble, for faults that destroy nothing. */
export function anyPart(voters: number, observers: number): fc.Arbitrary<FaultPlan> {
  return fc.record({
    target: fc.constantFrom("leader", "leader", "one", "all", ...(voters > 2 ? ["majority"] : [])),
    first: fc.nat(voters + observers - 1),
  });
}

/**
 * At most a minority of the voters. A fault that destroys more ends the ensemble, which is a different
 * experiment.
 */
export function smallPart(voters: number, observers: number): fc.Arbitrary<FaultPlan> {
  return fc.record({
    target: fc.constantFrom("leader", "one", ...(voters > 2 ? ["minority"] : [])),
    first: fc.nat(voters + observers - 1),
  });
}
