import type { DefectFinding } from "../../../results/index.ts";

export const emptyLogs: DefectFinding = {
  id: "empty-logs",
  title: "A server refuses to start if a power cut has left two empty transaction logs",
  narrative: [
    "The disk of A is slow, so A logs large batches. Within one batch, it begins several logs.",
    "A loses power before it syncs that batch. The files exist, and are empty.",
    "A starts, fails to read the header of the first one, and exits.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "goToNextLog",
      release: "3.9.5",
      line: 724,
      says: "It tolerates an empty log only if that is the last one.",
    },
  ],
  fix: "A server should delete all empty logs at the end.",
  likelihood:
    "It needs a snapCount far below the default, because a batch has at most 1,000 transactions by default.",
  related: "The fix of ZOOKEEPER-2332 handles one empty log.",
};
