import type { ServerDefect } from "../defect.ts";
import { delaysAt } from "../fragments.ts";

export const zookeeper3249: ServerDefect = {
  id: "ZOOKEEPER-3249",
  summary: "A create that is replayed over a fuzzy snapshot gives its parent an older cversion and pzxid.",
  impact: "replicas diverge",
  needs: "creates and deletions under one parent during a snapshot, and a restart",
  method: "DataTree.createNode",
  fixedIn: ["3.6.0"],
  reproductions: [
    {
      affected: ["3.5.10"],
      unaffected: ["3.6.4"],
      shows: { finds: ["restore-differs"] },
      // This workload has no ephemeral znodes and no ACLs, whose replay has other defects.
      run: { workload: "queue", servers: 1, rate: 1000, set: { snapCount: 100 } },
      steps: [...delaysAt("DataTree.serialize", 8), "wait 1s", "end"],
    },
  ],
};
