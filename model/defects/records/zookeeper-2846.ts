import type { ServerDefect } from "../defect.ts";
import { leaderIsLeftAlone } from "../fragments.ts";

export const zookeeper2846: ServerDefect = {
  id: "ZOOKEEPER-2846",
  summary:
    "A leader that synchronizes a follower from its log files sends what was never committed, or leaves out what it got by a snapshot.",
  impact: "lost writes",
  needs: "elections, a slow connection, and crashes",
  seenOn: ["3.9.5"],
  method: "ZKDatabase.getProposalsFromTxnLog",
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "the leader sends a snapshot, as with snapshotSizeFactor=-1",
  mechanisms: [
    { trigger: "diff-across-snapshot", symptoms: ["hole-in-log", "epoch-end-missing", "uncommitted-kept"] },
  ],
  explorations: [
    {
      release: "3.9.5",
      breaks: "SynchronizationSucceeds",
      states: 18,
      bounds: { transactions: 3, crashes: 0, departures: 2, committedLog: 1, logSync: 2 },
      large: "both",
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ violates: "final-agreement" }, { violates: "acknowledged-writes" }],
      quotes: /Use txnlog and committedLog for peer sid: 4/,
      impact: "replicas diverge",
      run: { observers: 1 },
      steps: [
        // C is an observer. Of three servers, none could lack a write that L has only by SNAP.
        "wait until quiet",
        "reset C",
        "wait until C is down",
        ...leaderIsLeftAlone,
        "write at B",
        "wait for answer 2",
        // After SNAP, the log of L still has the first write, and lacks the second.
        "undo reset L",
        "wait until L serves",
        "reset A",
        "wait until A is down",
        "write at B",
        "wait for answer 3",
        { decisive: ["reset B", "undo reset A", "wait until L leads"] },
        "undo reset C",
        "wait until C serves",
        "heal",
        "end",
      ],
    },
  ],
};
