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
  related: "ZOOKEEPER-2307 fixed the order of memory and disk inside `setAcceptedEpoch`.",
  proposal: "the leader writes the epoch before it sets waitingForNewEpoch to false",
  reportedAs:
    "Possibly ZOOKEEPER-4781. That is unconfirmed: the issue's text was not compared with this defect.",
  patch: { rules: "unwritten-epoch", does: "a leader announces its epoch only after it has written it" },
  mechanisms: [
    {
      trigger: "disk-error-in-election",
      symptoms: ["accepted-epoch-forgotten", "conflicting-proposals"],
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
        // L and B have write 1, which A lacks. A and B are cut off, and nobody leads.
        ...leaderIsAhead,
        // L is elected. It cannot choose the new epoch until a FOLLOWERINFO arrives, and both are held.
        "hold FOLLOWERINFO from A to L",
        "hold FOLLOWERINFO from B to L",
        "hold LEADERINFO from L to A",
        "undo reset A",
        "wait for FOLLOWERINFO from A to L",
        "undo reset B",
        "wait for FOLLOWERINFO from B to L",
        // The FOLLOWERINFO of A completes the quorum. L chooses the epoch, fails to write it, and continues.
        {
          decisive: [
            "fail QuorumPeer.setAcceptedEpoch on L with IOException",
            "release FOLLOWERINFO from A to L",
            "wait for break",
          ],
        },
        // A is cut off, so only B accepts the new epoch. L and B commit write 2 in it.
        "reset A",
        "release all",
        "wait until B serves",
        "write at L",
        "wait for answer 2",
        "reset B",
        "wait until L is down",
        // Neither L nor A has accepted that epoch, so they begin it again. Write 3 gets the zxid of write 2.
        "undo reset A",
        "wait until A serves",
        "write at L",
        "wait for answer 3",
        // B returns with that zxid, and seems to be up to date. It never gets write 3.
        "undo reset B",
        "wait until B serves",
        "end",
      ],
    },
  ],
};
