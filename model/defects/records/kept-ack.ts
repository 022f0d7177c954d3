import type { ServerDefect } from "../defect.ts";

export const keptAck: ServerDefect = {
  id: "kept-ack",
  summary:
    "A leader counts a follower's acknowledgement of a write although it has since told that follower to truncate the write.",
  loses: "acknowledged writes",
  needs: "a leader with a slow disk, a follower that restarts, and the leader's death",
  seenOn: ["3.9.5"],
  method: "Leader.startForwarding",
  fixedIn: [],
  proposal: "a leader that has a follower truncate its log forgets what that follower has acknowledged",
  explorations: [
    {
      release: "3.9.5",
      breaks: "AcknowledgedIsKept",
      states: 14,
      bounds: { slowLeaderDisk: true },
    },
  ],
};
