import * as fc from "fast-check";
import { targets, type FaultFamily } from "./fault-family.ts";
import { kill } from "./kill.ts";

/** Servers die, and return under their old names with new addresses, as the pods of a StatefulSet do. */
export const move: FaultFamily = {
  name: "move",
  summary: "kills servers and restarts them under new addresses, as Kubernetes does",
  needs: "move",
  plans(voters, observers) {
    if (voters < 2) return undefined;
    return fc
      .tuple(kill.plans(voters, observers)!, fc.constantFrom("fails", "stale"))
      .map(([plan, lookup]) => ({ ...plan, lookup }));
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    const lookup = plan["lookup"] === "stale" ? "stale" : "fails";
    return servers.length === 0 ? undefined : { kind: "move", servers, lookup };
  },
};
