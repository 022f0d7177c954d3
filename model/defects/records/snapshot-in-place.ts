import type { ServerDefect } from "../defect.ts";

export const snapshotInPlace: ServerDefect = {
  id: "snapshot-in-place",
  summary:
    "A new leader writes its snapshot over the one with the same zxid, so that a crash leaves neither, and what only the snapshot had is gone.",
  loses: "acknowledged writes",
  needs: "crashes, one of them while a new leader writes its snapshot",
  seenOn: ["3.9.5"],
  method: "SnapStream.getOutputStream",
  fixedIn: [],
  proposal: "every snapshot is written to another file, synced and renamed, as one that a leader sent",
  explorations: [
    {
      release: "3.9.5",
      breaks: "ReadIsKept",
      states: 13,
      bounds: { departures: 2, committedLog: 1 },
      large: "repaired",
    },
  ],
};
