import fc, { type Arbitrary } from "fast-check";
import { leaderLast, type FaultFamily, type FaultPlan } from "./fault-family.ts";

/** Every server switches to another release, one at a time, followers first. */
export const upgrade: FaultFamily = {
  name: "upgrade",
  summary: "moves every server to another release (--upgrade-to), one after the other",
  needs: "upgrade",
  once: true,
  plans: (): Arbitrary<FaultPlan> => fc.constant({}),
  resolve(_plan, view) {
    const servers = leaderLast(view);
    return servers === undefined ? undefined : { kind: "upgrade", servers };
  },
};
