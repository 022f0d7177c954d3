import type { TrackRecord } from "./measured.ts";

/** The folder for the results of exhibits, next to the workloads' folders. */
export const museumScenario = "museum";

/** A known defect, with the steps that show it on unmodified servers. */
export interface Exhibit {
  /** As in `zabcheck museum 4925`: the issue's number, plus whatever distinguishes it from other exhibits of that issue. */
  readonly name: string;
  /** For ZOOKEEPER-4925, this is 4925. */
  readonly issue: number;
  /** What users lose because of it, in a few words. */
  readonly loses: string;
  /** The outcome of a run that shows it: `violated` if clients or disks show the loss, `holds` if nothing is promised. */
  readonly outcome: "violated" | "known-defect" | "holds";
  /** True if every broken promise counts, whatever defect the checkers suspect behind it. */
  readonly anyViolation?: true;
  /** A release that has the defect, and one that has the fix. */
  readonly affected: string;
  /** Absent while the issue is open. */
  readonly fixed?: string;
  /** The step that a release with the fix does not take, because its servers do something else at that point. */
  readonly fixedStopsAt?: string;
  readonly measured: TrackRecord;
  /** Options of the workload, besides the ones that all exhibits have. */
  readonly workload?: Readonly<Record<string, string>>;
  /** As in docs/schedules.md. */
  readonly steps: readonly string[];
}

/** A quorum has acknowledged writes that one server lacks, and all servers are dead. */
const onlyOneLacksWrites: readonly string[] = [
  "kill A",
  "wait for ACK from B to L",
  "wait 1s",
  "kill B",
  "kill L",
];

/** The leader has logged writes that no other server has, and all servers are dead. */
const onlyLeaderHasLogged: readonly string[] = [
  // By then clients have their sessions and are writing.
  "wait 1s",
  "hold PROPOSAL from L to all",
  "wait for PROPOSAL from L to A",
  "wait 500ms",
  "kill A",
  "kill B",
  "kill L",
  "release all",
];

/** The others continue without the former leader, which comes back when the workload has ended. */
const othersReturn: readonly string[] = ["start A", "start B", "wait until A serves", "wait 1s", "end"];

/** The newest defect first. */
export const exhibits: readonly Exhibit[] = [
  {
    name: "4925",
    issue: 4925,
    loses: "acknowledged writes on one server, forever",
    outcome: "violated",
    affected: "3.9.3",
    fixed: "3.9.4",
    measured: [
      { release: "3.9.3", shown: 10, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 5 },
    ],
    steps: [
      "kill A",
      "wait 500ms",
      "hold PROPOSAL from L to B",
      "wait for PROPOSAL from L to B",
      "wait 500ms",
      "kill L",
      "release all",
      "start L",
      "wait until L leads",
      "wait for UPTODATE from L to B",
      "wait 500ms",
      "kill L",
      "start A",
      "wait until A serves",
      "wait 1s",
      "end",
    ],
  },
  {
    name: "4882",
    issue: 4882,
    loses: "acknowledged writes on one server, after an error of its disk",
    outcome: "known-defect",
    affected: "3.9.5",
    measured: [{ release: "3.9.5", shown: 9, runs: 10 }],
    steps: [
      "kill A",
      "start A",
      "wait until A serves",
      "hold PROPOSAL from L to A",
      "wait for PROPOSAL from L to A",
      "wait 500ms",
      "disk-full A",
      "release all",
      "wait until A is down or 10s",
      "undo disk-full A",
      "wait until A serves",
      "end",
    ],
  },
  {
    name: "4712",
    issue: 4712,
    loses: "agreement: one server keeps a write that was never committed",
    outcome: "violated",
    affected: "3.8.6",
    fixed: "3.9.4",
    measured: [
      { release: "3.8.6", shown: 10, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 5 },
    ],
    steps: [
      "hold thread SyncThread of A",
      "hold PROPOSAL from L to B",
      "wait for PROPOSAL from L to B",
      "wait 500ms",
      "kill L",
      "release PROPOSAL from L to B",
      "wait for UPTODATE from all to all or 10s",
      "wait 1s",
      "release thread SyncThread of A",
      "wait until A serves",
      "wait 1s",
      "kill A",
      "start A",
      "wait until A serves",
      "end",
    ],
  },
  {
    name: "4646",
    issue: 4646,
    loses: "acknowledged writes",
    outcome: "violated",
    affected: "3.8.4",
    fixed: "3.8.6",
    measured: [
      { release: "3.8.4", shown: 10, runs: 10 },
      { release: "3.8.6", shown: 0, runs: 5 },
    ],
    steps: [
      ...onlyOneLacksWrites,
      "hold DIFF from L to A",
      "start L",
      "start A",
      "wait for DIFF from L to A",
      "slow-disk A by 10s",
      "release all",
      "wait for UPTODATE from L to A",
      "kill L",
      "kill A",
      "undo slow-disk A",
      ...othersReturn,
    ],
  },
  {
    name: "4643",
    issue: 4643,
    loses: "acknowledged writes",
    outcome: "violated",
    affected: "3.8.4",
    fixed: "3.8.6",
    measured: [
      { release: "3.8.4", shown: 10, runs: 10 },
      { release: "3.8.6", shown: 0, runs: 5 },
    ],
    steps: [
      ...onlyOneLacksWrites,
      "hold DIFF from L to A",
      // It has the new epoch, and its leader does not hear of it.
      "hold ACK from A to L",
      "start L",
      "start A",
      "wait for DIFF from L to A",
      "slow-disk A by 10s",
      "release DIFF from L to A",
      "wait for ACK from A to L",
      "kill L",
      "kill A",
      "release all",
      "undo slow-disk A",
      ...othersReturn,
    ],
  },
  {
    name: "4394",
    issue: 4394,
    loses: "time: a follower has to join again",
    outcome: "known-defect",
    affected: "3.8.6",
    fixed: "3.9.4",
    measured: [
      { release: "3.8.6", shown: 9, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 5 },
    ],
    steps: [
      "kill A",
      "hold ACKEPOCH from A to L",
      "start A",
      "wait for ACKEPOCH from A to L",
      "hold ACK from A to L",
      "hold ACK from B to L",
      // Every client waits for the answer to a write, so no new write can intervene.
      "wait 4s",
      "release ACKEPOCH from A to L",
      // A has received writes that are not committed yet. It gets their commits before UPTODATE.
      "wait for ACK from A to L",
      "release ACK from B to L",
      "wait for COMMIT from L to A",
      "release ACK from A to L",
      "wait until A serves",
      "end",
    ],
  },
  {
    name: "4394-loss",
    issue: 4394,
    loses: "acknowledged writes, without a disk fault: its leader's death is enough",
    outcome: "violated",
    affected: "3.8.6",
    fixed: "3.9.4",
    measured: [
      { release: "3.8.6", shown: 10, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 5 },
    ],
    steps: [
      ...onlyOneLacksWrites,
      "hold UPTODATE from L to A",
      "start L",
      "start A",
      "wait for UPTODATE from L to A",
      // A has the writes in its log, but not in the in-memory state that it uses when it next leads.
      "kill L",
      "release all",
      "start B",
      "wait until B serves",
      "wait 1s",
      "end",
    ],
  },
  {
    name: "3911",
    issue: 3911,
    loses: "acknowledged writes",
    outcome: "violated",
    affected: "3.4.14",
    fixed: "3.6.4",
    measured: [
      { release: "3.4.14", shown: 10, runs: 10 },
      { release: "3.6.4", shown: 0, runs: 5 },
    ],
    steps: [
      ...onlyOneLacksWrites,
      "hold UPTODATE from L to A",
      "start L",
      "start A",
      "wait for UPTODATE from L to A",
      "kill L",
      "kill A",
      "release all",
      ...othersReturn,
    ],
  },
  {
    name: "3023",
    issue: 3023,
    loses: "nothing, but a server that has joined refuses clients for what it should have",
    outcome: "known-defect",
    affected: "3.8.6",
    fixed: "3.9.4",
    measured: [
      { release: "3.8.6", shown: 10, runs: 10 },
      { release: "3.9.4", shown: 0, runs: 5 },
    ],
    steps: [
      "kill A",
      "wait for ACK from B to L",
      "wait 500ms",
      "hold UPTODATE from L to A",
      "start A",
      "wait for UPTODATE from L to A",
      "hold thread CommitProcessor of A",
      "release UPTODATE from L to A",
      "wait until A serves",
      // Its clients, which have seen newer data, try A.
      "kill B",
      "wait 6s",
      "release all",
      "start B",
      "wait until B serves",
      "end",
    ],
  },
  {
    name: "2845",
    issue: 2845,
    loses: "agreement: one server keeps a write that was never committed",
    outcome: "violated",
    affected: "3.4.11",
    fixed: "3.4.12",
    measured: [
      { release: "3.4.11", shown: 10, runs: 10 },
      { release: "3.4.12", shown: 0, runs: 5 },
    ],
    steps: [
      "hold PROPOSAL from L to all",
      "wait for PROPOSAL from L to A",
      "wait 500ms",
      "reset L",
      "wait until L is down",
      "release all",
      "wait for UPTODATE from all to all",
      "wait 1s",
      "undo reset L",
      "wait until L follows",
      "wait 500ms",
      "kill L",
      "start L",
      "wait until L serves",
      "end",
    ],
  },
  {
    name: "1549",
    issue: 1549,
    loses: "agreement: one server keeps a write that was never committed",
    outcome: "violated",
    affected: "3.9.5",
    measured: [{ release: "3.9.5", shown: 10, runs: 10 }],
    steps: [
      ...onlyLeaderHasLogged,
      "hold LEADERINFO from L to A",
      "start L",
      "start A",
      "wait for LEADERINFO from L to A",
      "kill L",
      "release all",
      // A write in the new epoch would make the leader send a snapshot.
      "hold PROPOSAL from all to all",
      "start B",
      "wait for UPTODATE from all to all",
      "start L",
      "wait for TRUNC from all to L",
      "release all",
      "wait until L serves",
      "end",
    ],
  },
  {
    name: "1675",
    issue: 1675,
    loses: "nothing that was promised: a client reads old data after a sync",
    outcome: "holds",
    affected: "3.9.5",
    measured: [{ release: "3.9.5", shown: 10, runs: 10 }],
    // Most clients of the old leader read, because the first write that it cannot commit stops its client.
    workload: { setData: "1", setDataVersion: "1", syncGetData: "100" },
    steps: [
      // Some clients have their sessions at L by then. Without a quorum they could not open one.
      "wait 2s",
      "hold PROPOSAL from L to all",
      // L does not notice that the others are gone.
      "partition L",
      "kill A",
      "kill B",
      "start A",
      "start B",
      "wait until A serves",
      "wait 10s",
      "end",
    ],
  },
];
