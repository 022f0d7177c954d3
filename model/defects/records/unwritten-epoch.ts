import type { ServerDefect } from "../defect.ts";

export const unwrittenEpoch: ServerDefect = {
  id: "unwritten-epoch",
  summary:
    "A leader that cannot write which epoch it accepts leads that epoch anyway, and can later lead it again with other writes.",
  loses: "acknowledged writes",
  needs: "a disk error during an election, and another election",
  method: "Leader.getEpochToPropose",
  fixedIn: [],
  proposal: "the leader writes the epoch before it sets waitingForNewEpoch to false",
  explorations: [
    {
      release: "3.9.5",
      breaks: "StartsAgain",
      states: 4,
      bounds: { transactions: 0, crashes: 2, departures: 0, diskErrors: 1 },
    },
  ],
};
