import type { ServerDefect } from "../defect.ts";

export const paddedLog: ServerDefect = {
  id: "padded-log",
  summary:
    "A server that preallocates its log can write a zero into a record, and then cannot start from that log.",
  impact: "cannot restart",
  needs: "a record that is larger than preAllocSize, and another one before the next flush",
  method: "FileTxnLog.append",
  since: ["3.9.0"],
  fixedIn: [],
  related: "ZOOKEEPER-2249 had the same effect. By the sources, the position comes from ZOOKEEPER-4714.",
  patch: { rules: "padded-log", does: "a server does not pad a log that is long enough" },
  mechanisms: [{ trigger: "record-padded", symptoms: ["damaged-log", "records-behind-end", "hole-in-log"] }],
  reproductions: [
    {
      affected: ["3.9.6"],
      unaffected: ["3.8.7"],
      shows: { finds: ["damaged-log"] },
      // With blocks of 64 KiB, only one such flush in 16 begins close enough to the end of a block.
      run: { servers: 1, rate: 100, set: { preAllocSize: 4 }, options: { size: 20_000 } },
      steps: [
        // Several writes queue up, and share the next flush.
        ...Array.from({ length: 4 }, () => [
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
