import type { DefectFinding } from "../../../results/index.ts";

export const writeAfterEnd: DefectFinding = {
  id: "write-after-end",
  title: "With local sessions, the leader commits a write of a session that has ended",
  narrative: [
    "A client opens a session on a follower, and an ephemeral znode makes it a global one.",
    "It sends a write, which is delayed between that follower and the leader.",
    "It moves to another server, writes there, and closes its session. The leader forgets the session.",
    "The first write arrives. The leader takes its unknown session for a local one of the follower, and commits it.",
  ],
  places: [
    {
      file: "server/quorum/LeaderSessionTracker",
      method: "checkSession",
      release: "3.9.5",
      line: 170,
      says: "With local sessions, it accepts every unknown session that another server has created.",
    },
  ],
  fix: "A forwarded request must say whether its session is local. The leader can then refuse a global one that it does not know.",
  likelihood:
    "It needs localSessionsEnabled, which is off by default. The code treats an expired session like a closed one, so a write could also arrive after its client has lost a lock. We have not tried that.",
};
