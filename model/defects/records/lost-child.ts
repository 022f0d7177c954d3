import type { ServerDefect } from "../defect.ts";
import { frequentSnapshots, delaysAt } from "../fragments.ts";

export const lostChild: ServerDefect = {
  id: "lost-child",
  summary:
    "If a znode is deleted and created again during a snapshot, a server that loads the snapshot loses the znode's new children.",
  impact: "lost writes",
  needs:
    "a znode that is deleted, created again and given a child during a snapshot, and a restart or a SNAP",
  method: "DataTree.createNode",
  since: ["3.8.5", "3.9.4"],
  fixedIn: [],
  related: "It came with the fix of ZOOKEEPER-4846. Before that, the parent's own list of children decided.",
  patch: { rules: "lost-child", does: "a replay creates a znode again if its parent does not list it" },
  mechanisms: [
    {
      trigger: "parent-recreated-in-replay",
      symptoms: ["restore-differs", "snapshot-differs-from-log", "digest-mismatch"],
    },
  ],
  reproductions: [
    {
      affected: ["3.10.0", "3.9.6", "3.8.7"],
      unaffected: ["3.9.3"],
      shows: [{ finds: ["restore-differs"] }, { causes: "violation" }],
      impact: "replicas diverge",
      run: frequentSnapshots,
      // The table of ACLs is written after the wait, which avoids ZOOKEEPER-4689.
      steps: [...delaysAt("DataTree.serialize", 8), "wait 1s", "end"],
    },
  ],
};
