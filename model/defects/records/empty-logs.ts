import type { ServerDefect } from "../defect.ts";

export const emptyLogs: ServerDefect = {
  id: "empty-logs",
  summary:
    "A server can begin several logs between two fsyncs. A power cut leaves them empty, and it then refuses to start.",
  impact: "cannot restart",
  needs: "a snapCount below the size of a batch, a slow disk, and a power cut",
  method: "FileTxnLog.FileTxnIterator.goToNextLog",
  // Before, one empty log was enough (ZOOKEEPER-2332).
  since: ["3.9.3"],
  fixedIn: [],
  repair: { rules: "empty-logs", does: "a server deletes all but one of the empty logs at the end" },
  mechanisms: [{ symptoms: ["refuses-empty-log"] }],
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: [{ violates: "server-logs" }, { logs: /Caused by: java\.io\.EOFException/ }],
      // The delay stands for a slow disk: each batch has a write of every client, and fills several logs.
      run: { clients: 40, set: { snapCount: 10, flushDelay: 300 } },
      steps: [
        "wait 3s",
        "break at FileTxnLog.commit on A",
        "wait for break",
        // The file system's journal stores the names of these files, but not their data.
        "pause A",
        "wait 6s",
        { decisive: ["power-cut A"], otherwise: ["kill A"] },
        "end",
      ],
    },
  ],
};
