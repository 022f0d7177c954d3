import type { ServerDefect } from "../defect.ts";
import { lostByQuorum } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const unsyncedRestore: ServerDefect = {
  id: "unsynced-restore",
  summary:
    "A server that restarts reads files that were never synced, and relies on them. A power cut then leaves a hole in its log.",
  impact: "lost writes",
  needs: "a crash or a disk error before an fsync, and a power cut soon after the restart",
  deviations: ["files-not-synced"],
  method: "FileTxnSnapLog.restore",
  fixedIn: [],
  related:
    "`unsynced-restore-snapshot` shows the same with a snapshot that is ahead of the log. ZOOKEEPER-2310 is about other snapshots that are not synced.",
  patch: { rules: "unsynced-restore", does: "a server syncs the snapshot and the logs that it loads" },
  mechanisms: [{ symptoms: lostTransactions }],
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: lostByQuorum,
      steps: [
        "wait until quiet",
        // L and B acknowledge write 1. A has written it, and dies before its fsync.
        "break at FileTxnLog.commit before force on A",
        "write at L",
        "wait for break",
        "wait for answer 1",
        "kill A",
        "continue",
        // A reads write 1 from the page cache, and so L does not send it again.
        "reset B",
        "wait until L is down",
        "start A",
        "wait until A serves",
        // A syncs write 2, which is in a new file. B lacks it, so A will win an election against B.
        "write at L",
        "wait for answer 2",
        { decisive: ["power-cut A"], otherwise: ["kill A"] },
        "reset L",
        "undo reset B",
        "start A",
        "wait until A leads",
        "wait until B serves",
        "undo reset L",
        "end",
      ],
    },
    {
      name: "snapshot",
      affected: ["3.10.0"],
      shows: [{ violates: "server-logs" }, { logs: /Committed proposal cached out of order/ }],
      impact: "cannot restart",
      run: { observers: 1, rate: 50, set: { snapCount: 100 } },
      steps: [
        // An observer applies a transaction before it logs it. So its snapshot can be ahead of its log.
        "break at FileTxnSnapLog.save on s4",
        "wait for break",
        "hold thread SyncThread of s4",
        "wait 1s",
        "continue",
        "wait 1s",
        "kill s4",
        "release all",
        // It continues its log after that snapshot, which is only in the page cache.
        "start s4",
        "wait until s4 serves",
        "wait 1s",
        { decisive: ["power-cut s4"], otherwise: ["kill s4"] },
        "end",
      ],
    },
  ],
};
