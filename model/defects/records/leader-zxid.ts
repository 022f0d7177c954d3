import type { ServerDefect } from "../defect.ts";

export const leaderZxid: ServerDefect = {
  id: "leader-zxid",
  summary:
    "A new leader tells its clients the zxid at which its epoch starts, and its followers refuse these clients until the next write.",
  impact: "unavailable",
  needs: "an election, and no writes after it",
  harmless: "the client tries again",
  method: "Leader.startZkServer",
  fixedIn: [],
  proposal: "followers take over the start of the epoch with UPTODATE",
  reportedAs:
    "Possibly ZOOKEEPER-3822. That is unconfirmed: the issue's text was not compared with this defect.",
  explorations: [
    {
      release: "3.9.5",
      breaks: "AcceptsClients",
      states: 7,
      bounds: { movingClients: true },
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { logs: /Refusing session.* as it has seen zxid 0x[2-9]00000000 our last zxid is 0x1/ },
      steps: [
        "write at L",
        "wait for answer 1",
        "wait until quiet",
        // An election begins a new epoch, in which nobody writes.
        {
          decisive: [
            "reset all",
            "wait until L is down",
            "wait until A is down",
            "undo reset all",
            "wait until A serves",
          ],
        },
        // A client reads at the new leader, and learns the zxid at which the epoch starts.
        "read at leader",
        "wait for answer 2",
        // The same client moves to A, which refuses it. A has the lowest id, so it is not the leader.
        "read at A",
        "wait for answer 3 or 3s",
        "end",
      ],
    },
  ],
};
