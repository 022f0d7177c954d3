import type { ServerDefect } from "../defect.ts";

export const zookeeper5094: ServerDefect = {
  id: "ZOOKEEPER-5094",
  summary:
    "A follower that loses its leader in the middle of TRUNC keeps transactions in memory that are not on its disk.",
  loses: "acknowledged writes",
  needs: "a follower loses its leader twice while it synchronizes, and crashes",
  method: "Learner.shutdown",
  fixedIn: [],
  proposal: "pull request 2459: the database is read from the disk again",
  explorations: [
    {
      release: "3.9.5",
      breaks: "StartsAgain",
      states: 18,
      bounds: { transactions: 3, departures: 2, epochs: 2, lateNewLeader: true },
      large: "both",
    },
  ],
};
