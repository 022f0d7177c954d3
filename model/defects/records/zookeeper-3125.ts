import type { ServerDefect } from "../defect.ts";

export const zookeeper3125: ServerDefect = {
  id: "ZOOKEEPER-3125",
  summary: "A replayed deletion of a znode that a fuzzy snapshot lacks leaves the parent with an old pzxid.",
  impact: "replicas diverge",
  needs: "a deletion during a snapshot, and a restart",
  method: "DataTree.deleteNode",
  fixedIn: ["3.5.5"],
  mechanisms: [{ trigger: "delete-in-replay", symptoms: ["restore-differs"] }],
};
