import type { ServerDefect } from "../defect.ts";
import { leaderIsLeftAlone, lostByQuorum } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const snapshotInPlace: ServerDefect = {
  id: "snapshot-in-place",
  summary:
    "A new leader writes its snapshot over the one with the same zxid, so that a crash leaves neither, and what only the snapshot had is gone.",
  impact: "lost writes",
  needs: "crashes, one of them while a new leader writes its snapshot",
  seenOn: ["3.9.5"],
  deviations: ["exits"],
  method: "SnapStream.getOutputStream",
  // A new leader of 3.4 takes no snapshot (ZOOKEEPER-1558).
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "every snapshot is written to another file, synced and renamed, as one that a leader sent",
  proposalTried: "With it, one run of the schedule on master (53a78e36f) showed nothing.",
  patch: { rules: "snapshot-in-place", does: "a server replaces a snapshot by a rename" },
  mechanisms: [{ symptoms: lostTransactions }],
  explorations: [
    {
      release: "3.9.5",
      breaks: "ReadIsKept",
      states: 13,
      bounds: { departures: 2, committedLog: 1 },
      large: "patched",
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: lostByQuorum,
      quotes: /Getting a snapshot from leader/,
      steps: [
        // Only L logs write 1, and is cut off. B leads A in a new epoch.
        ...leaderIsLeftAlone,
        // B and A commit write 2. Then A is cut off.
        "write at B",
        "wait for answer 2",
        "reset A",
        "wait until B is down",
        // L joins B in a newer epoch than that of A. It gets write 2 by SNAP, so only its snapshot has it.
        "undo reset L",
        "wait until L serves",
        // L is elected with A, and takes a snapshot with the same zxid and file name. It dies when it has
        // just emptied that file. In the control run, it dies when the snapshot is complete.
        {
          decisive: ["break at FileSnap.serialize after getOutputStream on L"],
          otherwise: ["break at ZooKeeperServer.loadData after takeSnapshot on L"],
        },
        "reset B",
        "undo reset A",
        "wait for break",
        "kill L",
        "continue",
        // L starts without write 2. Its epoch is still newer than that of A, so it leads.
        "start L",
        "wait until L leads",
        "undo reset B",
        "end",
      ],
    },
  ],
};
