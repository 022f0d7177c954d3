import type { DefectFinding } from "../../../results/index.ts";

export const unsyncedEpoch: DefectFinding = {
  id: "unsynced-epoch",
  title: "A power cut undoes currentEpoch, because the rename is not synced",
  narrative: [
    "L logs a write that nobody else receives, and is cut off.",
    "B is elected with A. It writes `currentEpoch` 2, and dies before it has synchronized A.",
    "L returns, and leads epoch 3 with A. A logs the write, renames `currentEpoch.tmp`, and acknowledges NEWLEADER.",
    "The write is now committed, and a client reads it.",
    "A loses its power before the file system has committed the rename. It starts with the write, but with `currentEpoch` 1.",
    "L is cut off, and B returns. B wins the election, because epoch 2 is newer than epoch 1.",
    "A and L drop the write that the client has read.",
  ],
  places: [
    {
      file: "common/AtomicFileOutputStream",
      method: "close",
      release: "3.9.5",
      line: 87,
      says: "`close` syncs the file and renames it. Nothing syncs the directory.",
    },
  ],
  fix: "`close` must sync the parent directory after the rename. That also covers `acceptedEpoch`, and snapshots from a leader.",
  likelihood:
    "Rare. On ext4 the window lasts up to five seconds after an election, and ends with the next fsync on the same file system. It stays open longer if `dataLogDir` is on another device, as recommended. An earlier election must have failed.",
  related: "ZOOKEEPER-2003 is about the same omission for the directory of the transaction log.",
};
