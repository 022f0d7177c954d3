import * as fc from "fast-check";
import { leaderLast, type FaultFamily, type FaultPlan } from "./fault-family.ts";

/** Every server switches to another release, one at a time, followers first. */
export const upgrade: FaultFamily = {
  name: "upgrade",
  summary: "moves every server from the previous release to the one under test, one after the other",
  needs: "upgrade",
  once: true,
  plans: (): fc.Arbitrary<FaultPlan> => fc.constant({}),
  resolve(_plan, view) {
    const servers = leaderLast(view);
    return servers === undefined ? undefined : { kind: "upgrade", servers };
  },
};

/** Operators undo an upgrade that went wrong, so the old release must read what the new one has written. */
export const rollback: FaultFamily = {
  ...upgrade,
  name: "rollback",
  summary: "upgrades every server, and then moves each back to the previous release",
  resolve(_plan, view) {
    const servers = leaderLast(view);
    return servers === undefined ? undefined : { kind: "upgrade", servers, andBack: true };
  },
};
