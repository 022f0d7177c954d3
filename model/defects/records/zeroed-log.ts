import type { ServerDefect } from "../defect.ts";
import { logErrorPatch } from "../fragments.ts";

export const zeroedLog: ServerDefect = {
  id: "zeroed-log",
  summary:
    "A server that could not write the header of a new log fills the file with zeros, and then refuses to start.",
  impact: "cannot restart",
  needs: "a full disk when a new log begins, and a restart",
  method: "FileTxnLog.append",
  fixedIn: [],
  related: "The fix of ZOOKEEPER-2332 deletes the last log only if it is empty.",
  patch: logErrorPatch,
  mechanisms: [{ trigger: "disk-error-in-new-log", symptoms: ["refuses-zeroed-log"] }],
  logPatterns: [
    {
      kind: "refuses-zeroed-log",
      pattern: /\bhas invalid magic number 0 != /,
      summary: "A transaction log has zeros in place of its header, and it refuses to start.",
      preventsStart: true,
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { causes: "anomaly" },
      steps: [
        "wait until quiet",
        // A misses a write, so it will begin a new log during its next synchronization.
        "kill A",
        "write at L",
        "wait for answer 1",
        // A will fail to write that log's header. The error must come in a synchronization, because a server
        // that serves deletes the empty file when its term ends.
        { decisive: ["fail FileTxnLog.append before flush on A with IOException"] },
        // A joins again, and pads the file with zeros. It dies before the next flush, which a full disk would
        // refuse.
        "break at FileTxnLog.append after padFile on A",
        "start A",
        "wait for break",
        "kill A",
        // This starts A, which refuses the log. So the wait has a limit.
        "heal",
        "wait until A serves or 8s",
        "end",
      ],
    },
  ],
};
