import { targets, type FaultFamily } from "./fault-family.ts";
import { kill } from "./kill.ts";

/** Servers get SIGTERM, as in every planned restart, and are started again when the fault is undone. */
export const stop: FaultFamily = {
  name: "stop",
  summary: "stops servers with SIGTERM and restarts them: the leader, one, a minority, a majority, all",
  needs: "stop",
  plans: (voters, observers) => kill.plans(voters, observers),
  resolve(plan, view) {
    const servers = targets(plan, view);
    return servers.length === 0 ? undefined : { kind: "stop", servers };
  },
};
