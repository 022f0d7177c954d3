import type { ServerDefect } from "../defect.ts";

export const leaderZxid: ServerDefect = {
  id: "leader-zxid",
  summary:
    "A new leader tells its clients the zxid at which its epoch starts, and its followers refuse these clients until the next write.",
  loses: "time",
  needs: "an election, and no writes after it",
  seenOn: ["3.9.5"],
  method: "Leader.startZkServer",
  fixedIn: [],
  proposal: "followers take over the start of the epoch with UPTODATE",
  explorations: [
    {
      release: "3.9.5",
      breaks: "AcceptsClients",
      states: 7,
      bounds: { movingClients: true },
    },
  ],
};
