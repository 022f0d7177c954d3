import * as fc from "fast-check";
import type { FaultFamily, FaultPlan } from "./fault-family.ts";

/** The user's own command breaks something in an ensemble that is already running. */
export const command: FaultFamily = {
  name: "command",
  summary: "calls the --fault-command of an ensemble of your own",
  needs: "command",
  plans: (): fc.Arbitrary<FaultPlan> => fc.constant({}),
  resolve: () => ({ kind: "command" }),
};
