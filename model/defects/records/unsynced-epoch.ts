import type { ServerDefect } from "../defect.ts";

export const unsyncedEpoch: ServerDefect = {
  id: "unsynced-epoch",
  summary:
    "A server renames the file with its new epoch, and does not sync the directory. After a power cut it votes with an older epoch.",
  impact: "dirty reads",
  needs: "a failed election, and a power cut within seconds after the next one",
  method: "AtomicFileOutputStream.close",
  fixedIn: [],
  related: "ZOOKEEPER-2003 is about the same omission for the directory of the transaction log.",
  reportedAs: "ZOOKEEPER-2562, whose title asks for this sync of the directory. Only the title was compared.",
  patch: { rules: "unsynced-epoch", does: "a server syncs the directory after it has renamed a file" },
  mechanisms: [
    {
      trigger: "power-cut",
      symptoms: ["accepted-epoch-forgotten", "wrong-current-epoch", "current-epoch-behind"],
    },
    // A lost rename leaves currentEpoch.tmp, from which a server starts since ZOOKEEPER-4269.
    {
      trigger: "power-cut",
      symptoms: ["refuses-current-epoch"],
      fixedIn: ["3.5.10", "3.6.3", "3.7.1", "3.8.0"],
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { violates: "reads-from-snapshot" },
      quotes: /Truncating log to get in sync/,
      steps: [
        "wait until quiet",
        // Only L logs a write.
        "hold PROPOSAL from L to all",
        "write at L",
        "wait for PROPOSAL from L to A",
        // L is cut off. B is elected without the write, and takes epoch 2. It dies before it has synchronized
        // A.
        "hold DIFF from B to A",
        "reset L",
        "wait for DIFF from B to A",
        "kill B",
        "release all",
        "wait until L is down",
        // L and A commit the write in epoch 3, and a client reads it.
        "undo reset L",
        "wait until L leads",
        "read at L",
        "wait for answer 2",
        // The power cut undoes the rename of the epoch file, so A is back in epoch 1. A mere kill does not.
        { decisive: ["power-cut A"], otherwise: ["kill A"] },
        // L is cut off. B has a newer epoch than A, so it leads. A and L drop the write that the client read.
        "reset L",
        "start A",
        "start B",
        "wait until A serves",
        "undo reset L",
        "wait until L serves",
        "end",
      ],
    },
  ],
};
