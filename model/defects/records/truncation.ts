import type { ServerDefect } from "../defect.ts";

export const truncation: ServerDefect = {
  id: "truncation",
  summary: "A server that has to truncate to a zxid that is not in its log keeps the next transaction.",
  impact: "replicas diverge",
  needs: "crashes, and a TRUNC to the start of an epoch, or to a zxid that the server has only from a SNAP",
  deviations: ["files-keep-too-much"],
  method: "FileTxnLog.truncate",
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "truncating removes every transaction after the zxid",
  proposalTried: "With it, one run of the schedule on master (53a78e36f) showed nothing.",
  patch: { rules: "truncation", does: "a server truncates every transaction after the zxid" },
  mechanisms: [{ symptoms: ["uncommitted-kept"] }],
  explorations: [
    {
      release: "3.9.5",
      breaks: "SameHistory",
      states: 18,
      bounds: { crashes: 2, committedLog: 1 },
      large: "both",
    },
  ],
  reproductions: [
    {
      affected: ["3.10.0", "3.9.6"],
      shows: { finds: ["uncommitted-kept"], counter: 1 },
      quotes: /Truncating log to get in sync with the leader 0x300000000/,
      steps: [
        "wait until quiet",
        // B is cut off, and misses the next two elections.
        "reset B",
        "wait until B is down",
        // L is elected for epoch 2, and takes a snapshot.
        "reset A",
        "wait until L is down",
        "undo reset A",
        "wait until L leads",
        // L restarts from that snapshot, and leads epoch 3. It has no transactions to send with a DIFF.
        "kill L",
        "wait until A is down",
        "start L",
        "wait until L leads",
        // So B gets a SNAP. Its zxid is 3:0, the start of the epoch, which no transaction has.
        "undo reset B",
        "wait for SNAP from L to B",
        "wait until B serves",
        // Only L logs write 1, with the zxid 3:1.
        "hold PROPOSAL from L to all",
        "write at L",
        "wait for PROPOSAL from L to A",
        // L is cut off, and B is elected. Without the ACK of A, B cannot start its own epoch yet.
        { decisive: ["hold ACK from A to B"] },
        "reset L",
        "wait for ACK from A to B",
        "wait until L is down",
        // L joins now, and is told to truncate to 3:0. It keeps 3:1. In the control run, it joins later.
        {
          decisive: ["undo reset L", "wait for TRUNC from B to L"],
          otherwise: ["wait until B leads", "undo reset L"],
        },
        "release all",
        "wait until L serves",
        // A client reads write 1 at L, although A and B do not have it.
        "read at L",
        "wait for answer 2",
        "end",
      ],
    },
  ],
};
