import type { ServerDefect } from "../defect.ts";

export const crashInTruncate: ServerDefect = {
  id: "crash-in-truncate",
  summary:
    "A server that dies while it truncates its log keeps the later files, and so has a hole. From 3.9.4 on, it then refuses to start.",
  impact: "cannot restart",
  needs: "a crash during a TRUNC that spans two log files",
  method: "FileTxnLog.truncate",
  fixedIn: [],
  patch: {
    rules: "crash-in-truncate",
    does: "a server deletes its later logs, the newest first, before it shortens a log",
  },
  mechanisms: [{ trigger: "hole-at-truncation", symptoms: ["refuses-hole", "hole-in-log"] }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ finds: ["hole-in-log"] }, { finds: ["server-down"] }],
      quotes: /Committed proposal cached out of order/,
      // A server begins a new log after every second transaction.
      run: { set: { snapCount: 2 } },
      steps: [
        "wait until quiet",
        // A restart begins that count again. Then L is cut off, and B leads A.
        "kill B",
        "start B",
        "wait until B serves",
        "reset L",
        "wait until B leads",
        "wait until A serves",
        // A and B log write 1. B does not commit it, so its snapshots lack it.
        "hold ACK from A to B",
        "write at B",
        "wait for ACK from A to B",
        // Only B logs write 2, in the same file, and write 3, in the next one.
        "hold PROPOSAL from B to A",
        "write at B",
        "wait for PROPOSAL from B to A",
        "break at FileTxnLog.append before flush on B",
        "write at B",
        "wait for break",
        "continue",
        // B is cut off. A leads L in a new epoch, with write 1.
        "reset B",
        "wait until B is down",
        "release all",
        "undo reset L",
        "wait until A leads",
        // B joins, and dies when it has cut write 2 from the first file. In the control run, it dies when it
        // has also deleted the second one.
        {
          decisive: ["break at FileTxnLog.truncate after setLength on B"],
          otherwise: ["break at FileTxnSnapLog.truncateLog after truncate on B"],
        },
        "undo reset B",
        "wait for break",
        "kill B",
        "continue",
        "read at A",
        "wait for answer 4",
        // B starts again, and finds write 3 right after write 1.
        "end",
      ],
    },
  ],
};
