import type { ServerDefect } from "../defect.ts";
import { frequentSnapshots, delaysAt } from "../fragments.ts";

/** ZooKeeper's pull request 2425 describes both effects under this issue. */
export const zookeeper4689: ServerDefect = {
  id: "ZOOKEEPER-4689",
  summary:
    "If the ACL of a znode is replaced during a snapshot, a server cannot start from that snapshot, or another znode loses its ACL.",
  impact: "replicas diverge",
  needs: "a znode whose ACL is replaced by a new one during a snapshot, and a restart or a SNAP",
  method: "ReferenceCountedACLCache.addUsage",
  fixedIn: [],
  mergedInto: ["master", "branch-3.10", "branch-3.9"],
  related:
    "ZOOKEEPER-3306 and ZOOKEEPER-4846 restore the ACL when the znode's create is replayed. Pull request 2425 fixes the rest. It was merged on 2026-11-18 (7f4ebb356 on master), and not into branch-3.8.",
  patch: {
    rules: "4689",
    does: "a server keeps the ids of missing ACLs free, and replays a transaction without them",
  },
  mechanisms: [
    {
      trigger: "acl-replaced-in-replay",
      symptoms: ["restore-failed", "restore-differs", "cannot-start"],
    },
    // The server's own log shows this, also after a SNAP, and after a purge of that snapshot.
    { trigger: "snapshot-lacks-acl", symptoms: ["refuses-missing-acl", "acl-missing"] },
    { symptoms: ["snapshot-differs-from-log"] },
  ],
  reproductions: [
    {
      affected: ["3.9.6", "3.8.7"],
      shows: [{ finds: ["restore-failed"] }, { causes: "violation" }],
      impact: "cannot restart",
      run: frequentSnapshots,
      steps: [{ decisive: delaysAt("DataTree.serializeNodes", 10) }, "wait 3s", "end"],
    },
  ],
};
