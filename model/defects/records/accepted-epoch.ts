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
  related: "ZOOKEEPER-2307 is about a server whose own two epochs disagree.",
  proposal: "a leader ends its term when a server tells it of a newer epoch",
  reportedAs:
    "Possibly ZOOKEEPER-4040. That is unconfirmed: the issue's text was not compared with this defect.",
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
        // L and B have write 1, which A lacks. A and B are cut off, and nobody leads.
        ...leaderIsAhead,
        // L is elected with A, and accepts epoch 2. It dies before A hears of that epoch.
        "hold LEADERINFO from L to A",
        "undo reset A",
        "wait for LEADERINFO from L to A",
        "kill L",
        // The same happens again, so L has accepted epoch 3.
        { decisive: ["start L", "wait for LEADERINFO from L to A", "kill L"] },
        // A and B know neither epoch, so B leads epoch 2.
        "release all",
        "undo reset B",
        "wait until A serves",
        // L returns. It refuses the epoch of B, and tries again and again. In the control run, it joins.
        "start L",
        "wait for LEADERINFO from B to L",
        {
          decisive: [
            "wait for LEADERINFO from B to L",
            "wait for LEADERINFO from B to L",
            "wait for LEADERINFO from B to L",
          ],
          otherwise: ["wait until L serves"],
        },
        // Another election lets L join, so that the run can end.
        "reset A",
        "reset B",
        "wait until B is down",
        "heal",
        "end",
      ],
    },
  ],
};
