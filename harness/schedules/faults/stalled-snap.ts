import * as fc from "fast-check";
import { type FaultFamily, numberOf, rotated } from "./fault-family.ts";

const breakpoint = { method: "ZKDatabase.deserializeSnapshot" };

/** The leader is then blocked in the middle of its tree, once the snapshot exceeds the sockets' buffers. */
export const stalledSnap: FaultFamily = {
  name: "stalled-snap",
  summary: "a learner stops reading in the middle of a SNAP, until the others serve",
  needs: "breakpoint",
  alsoNeeds: ["reset"],
  setup: { breakpoints: [breakpoint], jvmFlags: ["-Dzookeeper.forceSnapshotSync=true"] },
  isMetOnJoining: true,
  lasts: { until: "others-serve" },
  plans: (voters, observers) =>
    voters < 3 ? undefined : fc.record({ first: fc.nat(voters + observers - 1) }),
  resolve(plan, { servers, leader }) {
    const first = numberOf(plan, "first", 0);
    const learner = rotated(servers, first).find((server) => server !== leader);
    if (leader === undefined || learner === undefined) return undefined;
    return { kind: "breakpoint", servers: [learner], ...breakpoint };
  },
};
