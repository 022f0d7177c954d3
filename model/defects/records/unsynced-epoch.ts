import type { ServerDefect } from "../defect.ts";

export const unsyncedEpoch: ServerDefect = {
  id: "unsynced-epoch",
  summary:
    "A server renames the file with its new epoch, and does not sync the directory. After a power cut it has forgotten its promise.",
  loses: "agreement",
  needs: "a power cut right after an election",
  seenOn: ["3.8.7"],
  method: "AtomicFileOutputStream.close",
  fixedIn: [],
  symptoms: ["forgets its accepted epoch in a power cut"],
};
