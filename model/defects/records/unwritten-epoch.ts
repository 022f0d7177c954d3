import type { ServerDefect } from "../defect.ts";
import { leaderIsAhead } from "../fragments.ts";

export const unwrittenEpoch: ServerDefect = {
  id: "unwritten-epoch",
  summary:
    "A leader that cannot write which epoch it accepts leads that epoch anyway, and can later lead it again with other writes.",
  impact: "lost writes",
  needs: "a disk error during an election of three servers, and another election",
  method: "Leader.getEpochToPropose",
  fixedIn: [],
  proposal: "the leader writes the epoch before it sets waitingForNewEpoch to false",
  reportedAs:
    "Probably ZOOKEEPER-4781, according to a third party's review of the tracker. We could not read the issue.",
  mechanisms: [
    {
      trigger: "disk-error-in-election",
      symptoms: ["accepted-epoch-forgotten", "conflicting-proposals"],
      echoes: [
        "repeated-zxid",
        "write-against-real-time",
        "zxid-logged-differently",
        "conflicting-transactions",
      ],
    },
    { trigger: "disk-error-in-new-epoch", symptoms: ["accepted-epoch-behind", "refuses-accepted-epoch"] },
  ],
  explorations: [
    {
      release: "3.9.5",
      breaks: "StartsAgain",
      states: 4,
      bounds: { transactions: 0, crashes: 2, departures: 0, diskErrors: 1 },
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ finds: ["missing-write"] }, { finds: ["repeated-zxid"] }],
      impact: "replicas diverge",
      // After the error nobody wakes the leader's main thread, so it waits for all of initLimit.
      run: { set: { initLimit: 50 } },
      steps: [
        ...leaderIsAhead,
        "hold FOLLOWERINFO from A to L",
        "hold FOLLOWERINFO from B to L",
        "hold LEADERINFO from L to A",
        "undo reset A",
        "wait for FOLLOWERINFO from A to L",
        "undo reset B",
        "wait for FOLLOWERINFO from B to L",
        {
          decisive: [
            "fail QuorumPeer.setAcceptedEpoch on L with IOException",
            "release FOLLOWERINFO from A to L",
            "wait for break",
          ],
        },
        // Only B accepts the new epoch.
        "reset A",
        "release all",
        "wait until B serves",
        "write at L",
        "wait for answer 2",
        "reset B",
        "wait until L is down",
        // L and A begin the same epoch again, and the third write gets the zxid of the second.
        "undo reset A",
        "wait until A serves",
        "write at L",
        "wait for answer 3",
        "undo reset B",
        "wait until B serves",
        "end",
      ],
    },
  ],
};
