import type { DefectFinding } from "../../../results/index.ts";

export const unsyncedRestore: DefectFinding = {
  id: "unsynced-restore",
  title: "A restarted server relies on records that were never synced, and loses them in a power cut",
  narrative: [
    "L and B acknowledge a write. A has written it to its log, and crashes before its fsync.",
    "A restarts, and reads that write from the page cache. So L does not send it again.",
    "B is cut off. A logs a second write in a new file, and syncs only that file.",
    "A loses power, and starts with the second write, but without the first.",
    "L is cut off. A has a newer epoch than B, so it leads, and B drops the acknowledged write.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnSnapLog",
      method: "restore",
      release: "3.9.5",
      line: 252,
      says: "It reads the newest snapshot and the logs after it, and syncs none of them.",
    },
    {
      file: "server/persistence/FileTxnLog",
      method: "commit",
      release: "3.9.5",
      line: 411,
      says: "It syncs only the logs that this process has created.",
    },
  ],
  fix: "A server should sync the snapshot and the logs that it has loaded, before it votes.",
  likelihood:
    "Rare. The power must fail before the kernel writes those pages back, which Linux does after about 30 s. A busy server often has unsynced records when it crashes.",
  related:
    "`unsynced-restore-snapshot` shows the same with a snapshot that is ahead of the log. ZOOKEEPER-2310 is about other snapshots that are not synced.",
};
