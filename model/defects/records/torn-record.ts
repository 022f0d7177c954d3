import type { ServerDefect } from "../defect.ts";
import { lostByQuorum, logErrorPatch } from "../fragments.ts";
import { lostTransactions } from "../triggers.ts";

export const tornRecord: ServerDefect = {
  id: "torn-record",
  summary:
    "After a disk error that left a part of a record, a server appends behind it, where it never reads again.",
  impact: "lost writes",
  needs: "a disk that is full for a moment, and crashes",
  seenOn: ["3.4.14", "3.5.10", "3.8.6", "3.9.3", "3.9.5"],
  method: "FileTxnLog.append",
  fixedIn: [],
  related:
    "ZOOKEEPER-4882 is about the hole that a failed write leaves. ZOOKEEPER-3701 is about a full disk during a truncation.",
  proposal: "the server begins another log file after an error",
  patch: logErrorPatch,
  mechanisms: [
    { trigger: "append-after-torn-record", symptoms: ["records-behind-end", ...lostTransactions] },
  ],
  explorations: [
    {
      release: "3.9.5",
      breaks: "ReadIsKept",
      states: 16,
      bounds: { crashes: 2, departures: 0, diskErrors: 1, tornRecords: true },
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [lostByQuorum, { finds: ["records-behind-end"] }],
      steps: [
        "wait until quiet",
        // A logs only a part of write 1: a torn record. It joins L again, with the same log file still open.
        {
          decisive: [
            "fail FileTxnLog.commit on A with IOException after a short write",
            "write at L",
            "wait for UPTODATE from L to A",
          ],
          otherwise: ["write at L"],
        },
        "wait for answer 1",
        "wait until A serves",
        // B is cut off, so write 2 needs the ACK of A. A logs it behind the torn record, and acknowledges it.
        "reset B",
        "wait until B is down",
        "write at L",
        "wait for answer 2",
        // A crashes, and reads its log only up to the torn record. L is cut off, so A and B continue without
        // write 2.
        "kill A",
        "reset L",
        "undo reset B",
        "start A",
        "wait until A serves",
        "undo reset L",
        "end",
      ],
    },
    {
      name: "disk-full",
      shows: { causes: "anomaly" },
      impact: "cannot restart",
      affected: ["3.9.5"],
      steps: [
        // After a restart, A begins a new log file.
        "kill A",
        "start A",
        "wait until A serves",
        // The workload's proposals pile up, and reach A when its disk is really full.
        "hold PROPOSAL from L to A",
        "wait for PROPOSAL from L to A",
        "wait 500ms",
        "disk-full A",
        "release all",
        "wait until A is down or 10s",
        // The disk gets space again, and the same process of A joins again.
        "undo disk-full A",
        "wait until A serves",
        "end",
      ],
    },
  ],
};
