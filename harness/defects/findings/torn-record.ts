import type { DefectFinding } from "../../../results/index.ts";

export const tornRecord: DefectFinding = {
  id: "torn-record",
  title: "After a short write, a server appends to its log behind a torn record",
  narrative: [
    "A's disk is full for a moment. A flush writes only a part of a record, and fails.",
    "A ends its term, and joins the leader again in the same process. Its log file stays open.",
    "B is cut off. A client writes. A appends the write behind the torn record, syncs it, and acknowledges it.",
    "A crashes. When it starts, it reads its log only up to the torn record.",
    "L is cut off. A and B elect a leader, and neither has the acknowledged write.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "append",
      release: "3.9.5",
      line: 290,
      says: "`append` keeps its stream after an error, so it continues in the damaged file.",
    },
    {
      file: "server/persistence/FileTxnLog",
      method: "next",
      release: "3.9.5",
      line: 793,
      says: "The reader takes the damage for the end of the file.",
    },
  ],
  fix: "After an error of a write, the server must begin a new log file, or cut the old one behind its last whole record.",
  likelihood:
    "Plausible. Preallocation does not reserve blocks, so a full disk can fail any write. The disk must get space again while the process lives, and the server must restart before its next snapshot.",
  related:
    "ZOOKEEPER-4882 is about the hole that a failed write leaves. ZOOKEEPER-3701 is about a full disk during a truncation.",
};
