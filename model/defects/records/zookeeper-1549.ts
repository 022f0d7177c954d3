import type { ServerDefect } from "../defect.ts";
import { onlyLeaderHasLogged } from "../fragments.ts";

export const zookeeper1549: ServerDefect = {
  id: "ZOOKEEPER-1549",
  summary: "A server that has to truncate its log keeps the truncated transactions in its snapshot.",
  loses: "agreement",
  needs: "crashes",
  seenOn: ["3.8.6", "3.9.5"],
  method: "ZKDatabase.truncateLog",
  fixedIn: [],
  proposal: "truncating also removes the snapshots that hold more",
  symptoms: ["has a snapshot that differs from its log", "keeps truncated transactions in its snapshot"],
  suspectIf: ["a server showed it"],
  explorations: [{ release: "3.9.5", breaks: "SameHistory", states: 11 }],
  reproductions: [
    {
      shows: { namedBy: "violated" },
      affected: ["3.9.5"],
      measured: { date: "2026-12-18", commit: "a601d3d", on: { "3.9.5": [10, 10] } },
      steps: [
        ...onlyLeaderHasLogged,
        "hold LEADERINFO from L to A",
        "start L",
        "start A",
        "wait for LEADERINFO from L to A",
        "kill L",
        "release all",
        // A write in the new epoch would make the leader send a snapshot.
        "hold PROPOSAL from all to all",
        "start B",
        "wait for UPTODATE from all to all",
        "start L",
        "wait for TRUNC from all to L",
        "release all",
        "wait until L serves",
        "end",
      ],
    },
  ],
};
