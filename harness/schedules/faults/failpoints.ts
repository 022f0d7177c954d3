import * as fc from "fast-check";
import type { Family } from "./fault-family.ts";

/**
 * Its plans are chosen during the run (../failpoints), because only running servers show which call stacks
 * exist.
 */
export const failpointFamily: Family = {
  name: "failpoints",
  summary:
    "injects faults where the servers' code writes, syncs, sends, locks or enqueues, at the rarest failpoints first",
  needs: "breakpoint",
  plans: () => fc.constant({}),
};
