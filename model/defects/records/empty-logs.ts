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
  related: "The fix of ZOOKEEPER-2332 handles one empty log.",
  patch: { rules: "empty-logs", does: "a server deletes all but one of the empty logs at the end" },
  mechanisms: [{ symptoms: ["refuses-empty-log"] }],
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: [{ violates: "server-logs" }, { logs: /Caused by: java\.io\.EOFException/ }],
      run: { rate: 500, set: { snapCount: 30, syncLimit: 100 } },
      steps: [
        "wait 3s",
        // One fsync of A is slow, so its next batch fills several logs.
        "break at FileTxnLog.commit after force on A",
        "wait for break",
        "wait 2s",
        // The pause keeps that thread from passing the next breakpoint before it is set.
        "pause A",
        "continue",
        // A later snapshot could survive, and the server would then skip those logs.
        "break at FileTxnSnapLog.save on A",
        "break at FileTxnLog.commit on A",
        "undo pause A",
        "wait for break",
        // The file system's journal stores the names of these files, but not their data.
        "wait 6s",
        { decisive: ["power-cut A"], otherwise: ["kill A"] },
        "end",
      ],
    },
  ],
};
