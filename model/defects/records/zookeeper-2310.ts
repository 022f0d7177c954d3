import type { ServerDefect } from "../defect.ts";
import { commitAfterTruncation, leaderIsLeftAlone, lostByQuorum } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const zookeeper2310: ServerDefect = {
  id: "ZOOKEEPER-2310",
  summary:
    "A snapshot that is not synced to the disk is lost with the power, and so are the transactions that the log lacks.",
  impact: "lost writes",
  needs: "a power cut after an election",
  deviations: ["exits"],
  method: "FileTxnSnapLog.save",
  fixedIn: [],
  proposal: "every snapshot is synced to the disk",
  patch: {
    rules: "2310",
    does: "a server syncs its first snapshot, the one that completes a TRUNC, and the oldest that a purge keeps",
  },
  mechanisms: [
    { symptoms: lostTransactions },
    { trigger: "power-cut", symptoms: ["refuses-without-snapshot"] },
    { trigger: "disk-error", symptoms: ["refuses-without-snapshot"] },
  ],
  logPatterns: [
    {
      kind: "refuses-without-snapshot",
      // Seen on 3.9.5, although the tracker says that 3.6.0 fixed it. The server does not sync its first
      // snapshot. With snapshot.trust.empty, these words are only a warning, and the server starts.
      pattern: /Exception: No snapshot found, but there are log entries/,
      summary: "It has a log and no snapshot, and refuses to start.",
      preventsStart: true,
    },
  ],
  explorations: [
    {
      release: "3.9.5",
      breaks: "AcknowledgedIsKept",
      states: 16,
      bounds: { departures: 2, committedLog: 1, powerCuts: true },
      large: "both",
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [lostByQuorum, { finds: ["hole-in-log"] }],
      steps: [
        // Only L logs write 1, and is cut off. B leads A in a new epoch.
        ...leaderIsLeftAlone,
        // L returns, and B tells it to truncate write 1. B commits write 2 while its thread for L waits at a
        // breakpoint, so L will apply write 2 without logging it.
        ...commitAfterTruncation,
        // L ends the synchronization with a snapshot that has write 2. It does not sync that file.
        "continue",
        "wait until L serves",
        // L logs write 3, which A lacks. So L will win an election against A.
        "reset A",
        "wait until A is down",
        "write at B",
        "wait for answer 3",
        // The power cut destroys the snapshot, and write 2 with it. A mere kill does not.
        { decisive: ["power-cut L"], otherwise: ["kill L"] },
        // B is cut off, and L leads with a log that has write 3, but not write 2.
        "reset B",
        "undo reset A",
        "start L",
        "wait until L leads",
        "undo reset B",
        "end",
      ],
    },
    {
      name: "purge",
      affected: ["3.10.0"],
      shows: { causes: "anomaly" },
      impact: "cannot restart",
      run: { servers: 1, rate: 400, dimensions: "purge", set: { snapCount: 100 } },
      steps: [
        // The server writes four snapshots, and syncs none of them.
        ...Array.from({ length: 4 }, () => [
          "break at ZooKeeperServer.takeSnapshot after save on s1",
          "wait for break",
          "continue",
        ]).flat(),
        "kill s1",
        // When it starts, it keeps the newest three. It deletes the others, and the first logs.
        "start s1",
        "wait until s1 serves",
        "wait 1s",
        { decisive: ["power-cut s1"], otherwise: ["kill s1"] },
        "start s1",
        "wait until s1 serves or 10s",
        "end",
      ],
    },
  ],
};
