import type { ServerDefect } from "../defect.ts";

export const zookeeper3145: ServerDefect = {
  id: "ZOOKEEPER-3145",
  summary:
    "If a session ends during a snapshot, a replay can leave the parent of its ephemeral znode with an old pzxid.",
  impact: "replicas diverge",
  needs: "the end of a session during a snapshot, and a restart",
  method: "DataTree.killSession",
  fixedIn: ["3.6.0"],
  mechanisms: [
    { trigger: "session-end-in-replay", symptoms: ["restore-differs", "snapshot-differs-from-log"] },
  ],
};
