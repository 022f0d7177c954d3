import type { ServerDefect } from "../defect.ts";

export const zookeeper2845: ServerDefect = {
  id: "ZOOKEEPER-2845",
  summary: "A deposed leader keeps a transaction that was never committed, and serves it after a restart.",
  loses: "agreement",
  needs: "a leader is cut off, and crashes later",
  seenOn: ["3.4.10", "3.4.11", "3.5.3"],
  method: "ZooKeeperServer.shutdown",
  since: ["3.4.10", "3.5.3"],
  fixedIn: ["3.4.12", "3.5.4"],
  symptoms: [
    "changes its history",
    "keeps transactions through a synchronization",
    "keeps an uncommitted transaction",
  ],
  suspectIf: ["a leader was deposed"],
  explorations: [{ release: "3.4.11", fixed: "3.4.12", breaks: "AcknowledgedIsKept", states: 10 }],
  reproductions: [
    {
      shows: { namedBy: "violated" },
      affected: ["3.4.11"],
      unaffected: ["3.4.12"],
      measured: {
        date: "2026-12-18",
        commit: "a601d3d",
        results: [
          { on: "3.4.11", shown: 10, runs: 10 },
          { on: "3.4.12", shown: 0, runs: 5 },
        ],
      },
      steps: [
        "hold PROPOSAL from L to all",
        "wait for PROPOSAL from L to A",
        "wait 500ms",
        "reset L",
        "wait until L is down",
        "release all",
        "wait for UPTODATE from all to all",
        "wait 1s",
        "undo reset L",
        "wait until L follows",
        "wait 500ms",
        "kill L",
        "start L",
        "wait until L serves",
        "end",
      ],
    },
    {
      name: "model",
      shows: "any violation",
      affected: ["3.4.11"],
      unaffected: ["3.4.12"],
      measured: {
        date: "2026-12-23",
        commit: "f4b1c7b",
        results: [
          { on: "3.4.11", shown: 10, runs: 10 },
          { on: "3.4.12", shown: 0, runs: 3 },
        ],
      },
      steps: "from the model",
    },
  ],
};
