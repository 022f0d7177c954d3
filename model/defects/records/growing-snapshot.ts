import type { ServerDefect } from "../defect.ts";

export const growingSnapshot: ServerDefect = {
  id: "growing-snapshot",
  summary:
    "A snapshot that a thread still writes while its server looks for a leader gets transactions that were never committed.",
  impact: "replicas diverge",
  needs: "a leader is cut off while it takes a snapshot",
  method: "ZooKeeperServer.shutdown",
  // They came with the fix of ZOOKEEPER-2845, which adds the log to the database in memory.
  // In 3.9.0 to 3.9.3 a snapshot holds the lock that a shutdown needs. ZOOKEEPER-4858 removed that.
  since: ["3.4.12", "3.5.4", "3.6.0", "3.7.0", "3.8.0", "3.9.4"],
  fixedIn: [],
  related: "ZOOKEEPER-1549 has the same effect, with the snapshot that a new leader takes.",
  proposal: "a server waits for its snapshot before it adds the log to its database",
  patch: {
    rules: "growing-snapshot",
    does: "at the end of its term, a server waits for the snapshot in progress, or else deletes it",
  },
  mechanisms: [{ symptoms: ["snapshot-differs-from-log", "digest-mismatch"] }],
  explorations: [
    {
      release: "3.9.5",
      breaks: "SameHistory",
      states: 10,
      bounds: { snapshots: 1 },
      large: "patched",
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { finds: ["replicas-diverge"], path: "/zabcheck/register-3" },
      quotes: /Truncating log to get in sync/,
      // A snapshot after every second transaction.
      run: { set: { snapCount: 2 } },
      steps: [
        "wait until quiet",
        // Writes 1 and 2 make L begin a snapshot. Its thread stops before it has written the tree.
        { decisive: ["break at FileTxnSnapLog.save before serialize on L"] },
        "write at L",
        "wait for answer 1",
        "write at L",
        "wait for answer 2",
        { decisive: ["wait for break"] },
        "wait until quiet",
        // Only L logs write 3.
        "hold PROPOSAL from L to all",
        "write at L",
        "wait for PROPOSAL from L to A",
        "wait for PROPOSAL from L to B",
        // L is cut off, and ends its term. By the time it looks for a leader, it has applied its whole log to
        // its tree, including write 3.
        "break at FastLeaderElection.lookForLeader on L",
        "reset L",
        "release all",
        "wait for break",
        // The thread now writes that tree into the snapshot.
        "continue",
        "wait 500ms",
        // B leads without write 3. L joins and truncates its log, but loads write 3 from the snapshot.
        "wait until B leads",
        "wait until A serves",
        "undo reset L",
        "wait until L serves",
        "end",
      ],
    },
  ],
};
