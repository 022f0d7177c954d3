import type { ServerDefect } from "../defect.ts";

export const paddedLog: ServerDefect = {
  id: "padded-log",
  summary:
    "A server that preallocates its log can write a zero into a record, and then cannot start from that log.",
  loses: "a server",
  needs: "a record that is larger than preAllocSize, and another one before the next flush",
  method: "FileTxnLog.append",
  since: ["3.9.0"],
  fixedIn: [],
  mechanisms: [
    {
      trigger: "padding-in-record",
      symptoms: ["damaged-log", "records-behind-end"],
      echoes: ["server-down", "cannot-start"],
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      unaffected: ["3.8.7"],
      shows: { finds: ["damaged-log"] },
      run: { servers: 1, rate: 100, options: { size: 100_000 } },
      steps: [
        // Several writes queue up, and share the next flush.
        ...Array.from({ length: 6 }, () => [
          "break at FileTxnLog.commit on s1",
          "wait for break",
          "wait 300ms",
          "continue",
          "wait 200ms",
        ]).flat(),
        "end",
      ],
    },
  ],
};
