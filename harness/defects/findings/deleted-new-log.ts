import type { DefectFinding } from "../../../results/index.ts";

export const deletedNewLog: DefectFinding = {
  id: "deleted-new-log",
  title: "A leader deletes the transaction log that it is creating, and acknowledges writes into it",
  narrative: [
    "B is far behind. L has none of the transactions that B lacks in its memory.",
    "L begins a new log. It has created the file, and has not written its header yet.",
    "B joins. L reads its logs for B, takes the empty one for a remnant of a crash, and deletes it.",
    "B is cut off. A client writes. L syncs the write to the deleted file, and counts its own ACK.",
    "L crashes, and starts without that write.",
    "A is cut off. L and B elect a leader, and neither has the acknowledged write.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "goToNextLog",
      release: "3.9.5",
      line: 729,
      says: "The reader deletes an empty last log. It takes no lock, and runs in the thread that synchronizes a follower.",
    },
    {
      file: "server/persistence/FileTxnLog",
      method: "append",
      release: "3.9.5",
      line: 290,
      says: "The file exists for a moment before it has its header.",
    },
  ],
  fix: "Only a server that loads its database should delete an empty log. Other readers should skip it.",
  likelihood:
    "Rare. The file is empty only until its first write, unless the thread or the disk stalls there. The leader must then restart before its next snapshot.",
  related:
    "The deletion is the fix of ZOOKEEPER-2332. In `unlinked-log`, the same deletion follows a disk error. This one needs none.",
};
