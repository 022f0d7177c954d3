import type { ServerDefect } from "../defect.ts";
import { leaderIsAhead } from "../fragments.ts";

export const acceptedEpoch: ServerDefect = {
  id: "accepted-epoch",
  summary:
    "A server that accepted a newer epoch, which then got no leader, cannot follow the leader of an older one.",
  impact: "cannot restart",
  needs: "two elections that fail",
  method: "Learner.registerWithLeader",
  fixedIn: [],
  proposal: "a leader ends its term when a server tells it of a newer epoch",
  reportedAs:
    "Probably ZOOKEEPER-4040, according to a third party's review of the tracker. We could not read the issue.",
  mechanisms: [{ trigger: "newer-epoch-accepted", symptoms: ["not-serving"] }],
  explorations: [
    {
      release: "3.9.5",
      breaks: "CanJoin",
      states: 8,
      bounds: { crashesInDiscovery: true, crashes: 2, transactions: 0 },
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { logs: /Leaders epoch, \d+ is less than accepted epoch, \d+/ },
      steps: [
        ...leaderIsAhead,
        // L accepts a new epoch, and dies before A does.
        "hold LEADERINFO from L to A",
        "undo reset A",
        "wait for LEADERINFO from L to A",
        "kill L",
        { decisive: ["start L", "wait for LEADERINFO from L to A", "kill L"] },
        "release all",
        "undo reset B",
        "wait until A serves",
        "start L",
        "wait for LEADERINFO from B to L",
        // L tries again and again, until there is another election.
        {
          decisive: [
            "wait for LEADERINFO from B to L",
            "wait for LEADERINFO from B to L",
            "wait for LEADERINFO from B to L",
          ],
          otherwise: ["wait until L serves"],
        },
        "reset A",
        "reset B",
        "wait until B is down",
        "heal",
        "end",
      ],
    },
  ],
};
