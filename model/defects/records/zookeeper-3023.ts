import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper3023: ServerDefect = {
  id: "ZOOKEEPER-3023",
  summary: "A follower serves before it has applied the transactions of its synchronization.",
  impact: "unavailable",
  needs: "a server that is slow while it joins",
  seenOn: ["3.8.4", "3.9.2"],
  method: "Learner.syncWithLeader",
  fixedIn: ["3.9.3"],
  mechanisms: [selfEvident("serves-too-early")],
  explorations: [
    {
      release: "3.9.2",
      fixed: "3.9.3",
      breaks: "ServesWhatItSynchronized",
      states: 10,
      bounds: { slowCommits: true },
    },
  ],
  reproductions: [
    {
      shows: { causes: "warning" },
      affected: ["3.8.6"],
      unaffected: ["3.9.4"],
      steps: [
        // A misses some of the workload's writes.
        "kill A",
        "wait for ACK from B to L",
        "wait 500ms",
        // A joins again. Its thread that applies commits is held before UPTODATE, so A serves old data.
        "hold UPTODATE from L to A",
        "start A",
        "wait for UPTODATE from L to A",
        "hold thread CommitProcessor of A",
        "release UPTODATE from L to A",
        "wait until A serves",
        // The clients of B try A, which refuses them because they have seen newer data.
        "kill B",
        "wait 6s",
        "release all",
        "start B",
        "wait until B serves",
        "end",
      ],
    },
    {
      name: "model",
      shows: { causes: "warning" },
      affected: ["3.9.2"],
      unaffected: ["3.9.3"],
      steps: "from the model",
    },
  ],
};
