import type { ServerDefect } from "../defect.ts";

export const tornRecord: ServerDefect = {
  id: "torn-record",
  summary:
    "After a disk error that left a part of a record, a server appends behind it, where it never reads again.",
  loses: "acknowledged writes",
  needs: "a disk that is full for a moment, and crashes",
  seenOn: ["3.4.14", "3.5.10", "3.8.6", "3.9.3", "3.9.5"],
  method: "FileTxnLog.append",
  fixedIn: [],
  proposal: "the server begins another log file after an error",
  explorations: [
    {
      release: "3.9.5",
      breaks: "ReadIsKept",
      states: 16,
      bounds: { crashes: 2, departures: 0, diskErrors: 1, tornRecords: true },
    },
  ],
};
