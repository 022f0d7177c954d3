import fc from "fast-check";
import * as step from "../build-steps.ts";
import { type TargetedFamily, majorityOf, numberOf } from "./fault-family.ts";

const followers = "ABCDEFGH".split("");

/**
 * A minority's machines are gone, and the others must recover without them. Other faults heal after seconds,
 * which hides a server that waits for an absent one. This one lasts until the majority serves again.
 */
export const lostMinority: TargetedFamily = {
  name: "lost-minority",
  summary: "takes a minority off the network, and keeps it away until the others have survived a restart",
  needs: "partition",
  alsoNeeds: ["kill"],
  lastsMs: 12_000,
  plans(voters) {
    if (voters < 3) return undefined;
    return fc.record({
      lost: fc.constant(voters - majorityOf(voters)),
      downMs: fc.integer({ min: 1000, max: 4000 }),
    });
  },
  steps(plan) {
    const lost = followers.slice(0, numberOf(plan, "lost", 1, [1, followers.length]));
    return [
      // The kill closes their connections. After the cut, an attempt to connect gets no reply at all.
      ...lost.map(step.kill),
      ...lost.map((server) => step.fault("partition", server)),
      step.kill("L"),
      step.sleep(Math.round(numberOf(plan, "downMs", 1000, [1, 60_000]))),
      step.start("L"),
      step.awaitRole("L", "serves", 60_000),
      step.sleep(2000),
    ];
  },
};
