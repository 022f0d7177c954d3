import { targets, type FaultFamily } from "./fault-family.ts";
import { smallPart } from "./target-plans.ts";

/** Servers have no disk space for their log. They are restarted afterwards. */
export const diskFull: FaultFamily = {
  name: "disk-full",
  summary: "fills the disk of the leader, one or a minority",
  needs: "disk-full",
  plans: smallPart,
  resolve(plan, view) {
    const servers = targets(plan, view);
    return servers.length === 0 ? undefined : { kind: "disk-full", servers };
  },
};
