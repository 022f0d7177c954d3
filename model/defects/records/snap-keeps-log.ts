import type { ServerDefect } from "../defect.ts";
import { surplusTransactions } from "../triggers.ts";

export const snapKeepsLog: ServerDefect = {
  id: "snap-keeps-log",
  summary:
    "A follower that receives a snapshot keeps a dropped write in its log. When it next loses its leader, it applies that write, and may lead with it.",
  impact: "replicas diverge",
  needs: "a dropped write, and two SNAPs with no write between them; or one SNAP with forceSnapshotSync",
  method: "Learner.syncWithLeader",
  // Earlier releases have ZOOKEEPER-2832, which needs less.
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "a follower that receives a snapshot first truncates its log to the snapshot's zxid",
  reportedAs:
    "The open ZOOKEEPER-2832 describes this harm in 3.4, where one SNAP is enough. Later releases send TRUNC in its scenario.",
  patch: {
    rules: "snap-keeps-log",
    does: "before a SNAP, a learner truncates what its log has of earlier epochs beyond the leader's zxid",
  },
  mechanisms: [{ trigger: "snap-behind-log", symptoms: surplusTransactions }],
  explorations: [
    {
      // Servers take both SNAPs of this path, but not its end: its schedule deposes a leader by restarting the
      // followers, which then load the snapshot 2:0.
      release: "3.10.0",
      breaks: "SameHistory",
      states: 24,
      bounds: {
        transactions: 1,
        epochs: 4,
        crashes: 2,
        departures: 2,
        snapshots: 1,
        committedLog: 1,
        deposedLeaders: true,
      },
      // With that fix, a departure can replace a crash. Stock servers would not take that path.
      beside: ["ZOOKEEPER-4882"],
      large: "both",
    },
  ],
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: { causes: "anomaly" },
      quotes: /Getting a snapshot from leader/,
      run: { set: { snapCount: 2 } },
      steps: [
        "wait until quiet",
        // B takes a snapshot that has all writes. After a restart, it has none to send with a DIFF.
        "break at ZooKeeperServer.takeSnapshot on B",
        "write at L",
        "wait for answer 1",
        "write at L",
        "wait for answer 2",
        "wait for break on B",
        "wait until quiet",
        "continue",
        "wait 2s",
        // Only L logs write 3.
        "hold PROPOSAL from L to all",
        "write at L",
        "wait for PROPOSAL from L to A",
        "wait 2s",
        "kill A",
        "kill B",
        "reset L",
        "release all",
        // B leads epoch 2 without it, and sends L the snapshot 2:0.
        "start B",
        "start A",
        "wait until B leads",
        "wait until A follows",
        "undo reset L",
        "wait until L follows",
        "reset L",
        "wait until L is down",
        // B is elected again. Until it has a quorum, its zxid is still that of write 2, and L gets that snapshot.
        "kill A",
        "kill B",
        { decisive: ["hold NEWLEADER from B to A"] },
        "start B",
        "start A",
        { decisive: ["wait for NEWLEADER from B to A"], otherwise: ["wait until A follows"] },
        "undo reset L",
        "wait until L follows",
        "read at L",
        "wait for answer 4",
        // L loses its leader, and replays its log from write 2 on. It leads with write 3.
        "kill A",
        "kill B",
        "release all",
        "start A",
        "wait until L leads",
        "read at L",
        "wait for answer 5",
        "end",
      ],
    },
  ],
};
