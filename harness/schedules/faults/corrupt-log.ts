import * as fc from "fast-check";
import type { LogDamage } from "../../../model/index.ts";
import { targets, type FaultFamily, type FaultPlan } from "./fault-family.ts";

/**
 * The newest log of a minority of the servers gets a torn last record or a flipped bit, while everything else
 * is healthy.
 */
export const corruptLog: FaultFamily = {
  name: "corrupt-log",
  summary: "tears the log of stopped voters, or flips a bit in it: the leader's or a minority's",
  needs: "corrupt-log",
  plans(voters): fc.Arbitrary<FaultPlan> | undefined {
    if (voters < 3) return undefined;
    return fc.record({
      target: fc.constantFrom("leader", "minority"),
      first: fc.nat(voters - 1),
      damage: fc.constantFrom<LogDamage>("torn", "flipped"),
    });
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    const damage = plan["damage"] === "flipped" ? "flipped" : "torn";
    return servers.length === 0 ? undefined : { kind: "corrupt-log", servers, damage };
  },
};
