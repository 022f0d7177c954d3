import type { DefectFinding } from "../../../results/index.ts";

export const snapshotInPlace: DefectFinding = {
  id: "snapshot-in-place",
  title: "A new leader overwrites its only good snapshot in place",
  narrative: [
    "A client writes while L is away. A and B acknowledge the write.",
    "L returns, and gets the write by SNAP. So it has the write in a snapshot, but not in its log.",
    "L is elected before anybody writes again. It takes a snapshot, which has the same zxid and so the same name.",
    "It opens that file for writing, which empties it, and crashes.",
    "L starts from an older snapshot and its log, without the write. Its `currentEpoch` is still newer than that of A.",
    "L wins the election with A. The acknowledged write is lost.",
  ],
  places: [
    {
      file: "server/ZooKeeperServer",
      method: "loadData",
      release: "3.9.5",
      line: 551,
      says: "`loadData` takes a snapshot without `syncSnap`.",
    },
    {
      file: "server/persistence/SnapStream",
      method: "getOutputStream",
      release: "3.9.5",
      line: 133,
      says: "Without `fsync`, the existing file is truncated and written in place.",
    },
  ],
  fix: "Every snapshot must be written to another file, synced, and renamed. Or `loadData` must skip a snapshot that exists already.",
  likelihood:
    "Rare. A server must be elected right after a SNAP, with no write in between, and crash while it writes the snapshot. A large tree makes both SNAP and the crash likelier.",
};
