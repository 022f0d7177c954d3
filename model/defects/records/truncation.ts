import type { ServerDefect } from "../defect.ts";

export const truncation: ServerDefect = {
  id: "truncation",
  summary:
    "A server that has to truncate its log to the start of an epoch keeps the first transaction of that epoch.",
  impact: "replicas diverge",
  needs: "crashes, and a server that is late for an election",
  method: "FileTxnLog.truncate",
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "truncating removes every transaction after the zxid",
  proposalTried: "With it, one run of the schedule on master (53a78e36f) showed nothing.",
  mechanisms: [{ trigger: "trunc-to-epoch-start", symptoms: ["uncommitted-kept"] }],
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
      affected: ["3.9.6"],
      shows: { finds: ["uncommitted-kept"], counter: 1 },
      quotes: /Truncating log to get in sync with the leader 0x300000000/,
      steps: [
        "wait until quiet",
        "reset B",
        "wait until B is down",
        // L takes a snapshot when it is elected, and starts from it. So it has nothing to send with a DIFF.
        "reset A",
        "wait until L is down",
        "undo reset A",
        "wait until L leads",
        "kill L",
        "wait until A is down",
        "start L",
        "wait until L leads",
        // B gets a snapshot whose zxid is the start of epoch 3.
        "undo reset B",
        "wait for SNAP from L to B",
        "wait until B serves",
        "hold PROPOSAL from L to all",
        "write at L",
        "wait for PROPOSAL from L to A",
        // L joins B before B has started its own epoch.
        { decisive: ["hold ACK from A to B"] },
        "reset L",
        "wait for ACK from A to B",
        "wait until L is down",
        {
          decisive: ["undo reset L", "wait for TRUNC from B to L"],
          otherwise: ["wait until B leads", "undo reset L"],
        },
        "release all",
        "wait until L serves",
        "read at L",
        "wait for answer 2",
        "end",
      ],
    },
  ],
};
