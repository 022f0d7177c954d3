import type { ServerDefect } from "../defect.ts";

export const zeroedLog: ServerDefect = {
  id: "zeroed-log",
  summary:
    "A server that could not write the header of a new log fills the file with zeros, and then refuses to start.",
  impact: "cannot restart",
  needs: "a full disk when a new log begins, and a restart",
  method: "FileTxnLog.append",
  fixedIn: [],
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
        "kill A",
        "write at L",
        "wait for answer 1",
        // The error must come in a synchronization. A server that serves deletes the empty file when its term
        // ends.
        { decisive: ["fail FileTxnLog.append before flush on A with IOException"] },
        // A dies before the next flush, which a full disk would refuse.
        "break at FileTxnLog.append after padFile on A",
        "start A",
        "wait for break",
        "kill A",
        "heal",
        "wait until A serves or 8s",
        "end",
      ],
    },
  ],
};
