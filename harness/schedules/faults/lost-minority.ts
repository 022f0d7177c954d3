import * as fc from "fast-check";
import type { FaultFamily } from "./fault-family.ts";
import { kill } from "./kill.ts";

/** The killed server must win or join an election, in which it gets no reply at all from some peers. */
export const lostMinority: FaultFamily = {
  name: "lost-minority",
  summary: "restarts the leader while a minority is off the network, which stays away until the others serve",
  needs: "kill",
  alsoNeeds: ["partition"],
  lasts: { until: "others-serve", needed: "in-quorum" },
  plans: (voters) => (voters < 3 ? undefined : fc.constant({})),
  resolve: (_, view) => kill.resolve({ target: "leader" }, view),
};
