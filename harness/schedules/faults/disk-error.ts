import * as fc from "fast-check";
import type { DiskOperation } from "../../../model/index.ts";
import { targets, type FaultFamily, type FaultPlan } from "./fault-family.ts";
import { smallPart } from "./target-plans.ts";

/** Servers cannot write or sync their log. They are restarted afterwards. */
export const diskError: FaultFamily = {
  name: "disk-error",
  summary: "fails the log's fsync or write at the leader, one or a minority",
  needs: "disk-error",
  plans(voters, observers): fc.Arbitrary<FaultPlan> {
    const operation = fc.constantFrom<DiskOperation>("fsync", "fsync", "write");
    return fc
      .tuple(smallPart(voters, observers), operation)
      .map(([plan, operation]) => ({ ...plan, operation }));
  },
  resolve(plan, view) {
    const servers = targets(plan, view);
    const operation = plan["operation"] === "write" ? "write" : "fsync";
    return servers.length === 0 ? undefined : { kind: "disk-error", servers, operation };
  },
};
