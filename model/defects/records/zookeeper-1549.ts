import type { ServerDefect } from "../defect.ts";

export const zookeeper1549: ServerDefect = {
  id: "ZOOKEEPER-1549",
  summary: "A server that has to truncate its log keeps the truncated transactions in its snapshot.",
  impact: "replicas diverge",
  needs: "crashes",
  method: "ZKDatabase.truncateLog",
  // A new leader of 3.4 takes no snapshot (ZOOKEEPER-1558).
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "truncating also removes the snapshots that hold more",
  patch: { rules: "1549", does: "a server deletes the snapshots of the transactions that it truncates" },
  mechanisms: [
    {
      trigger: "snapshot-survives-truncation",
      symptoms: ["snapshot-survives-truncation", "snapshot-differs-from-log"],
    },
  ],
  explorations: [{ release: "3.9.5", breaks: "SameHistory", states: 11 }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ violates: "final-agreement" }, { causes: "violation" }],
      steps: [
        "wait until quiet",
        // Only L logs a write. B and then L are cut off.
        "reset B",
        "wait until B is down",
        "hold PROPOSAL from L to A",
        "write at L",
        "wait for PROPOSAL from L to A",
        "reset L",
        "wait until L is down",
        // L is elected again. It takes a snapshot with the write, before A has joined it.
        { decisive: ["hold LEADERINFO from L to A", "undo reset L", "wait for LEADERINFO from L to A"] },
        // L dies, and A and B begin a new epoch without the write.
        "kill L",
        "release all",
        "undo reset L",
        "undo reset B",
        "wait until A serves",
        // L joins, and truncates the write from its log. Nobody writes in the new epoch, because the leader
        // would then send a snapshot instead of TRUNC.
        "start L",
        "wait for TRUNC from all to L",
        "wait until L serves",
        // L still has the write from its snapshot, and a client reads it.
        "read at L",
        "wait for answer 2",
        "end",
      ],
    },
  ],
};
