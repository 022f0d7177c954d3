/*
 * A few paths that together take most actions of the model. Real servers take them, too, and must then agree
 * with the model (Wang et al., "Model Checking Guided Testing for Distributed Systems", EuroSys 2023).
 *
 * They are fixed and not drawn, because they must avoid the known defects, which random paths with
 * such faults soon meet. s1 leads at first. "..." lets the servers finish all that they can do by themselves.
 */
import {
  isIdentity,
  nameOf,
  successors,
  type Model,
  type Parameters,
  type Successor,
} from "../specification/index.ts";

interface CoveringPath {
  readonly parameters: Parameters;
  /** Actions with their parameters, separated by commas. */
  readonly steps: readonly string[];
}

const bounds = { transactions: 8, epochs: 9, crashes: 9, departures: 9 };

export const coveringPaths: { readonly [name: string]: CoveringPath } = {
  truncation: {
    parameters: bounds,
    steps: [
      "Propose s1, ..., Depart s2, Propose s1, ..., Propose s1, ...",
      // Only s1 has its last write. s2 gets a DIFF, and s1 a TRUNC.
      "Propose s1, Crash s1, Elect s3 s2, ..., FollowLeader s3 s1, ..., Propose s3, ...",
    ],
  },
  "slow-threads": {
    parameters: { ...bounds, slowCommits: true, slowLeaderDisk: true, lateNewLeader: true },
    steps: [
      "Propose s1, ProcessPacket s2 s1, SyncRequestProcessor s2, ProcessAck s1 s2, ...",
      "Depart s3, FollowLeader s1 s3, Propose s1, ...",
    ],
  },
  "crashes-in-recovery": {
    parameters: { ...bounds, crashesInDiscovery: true },
    steps: [
      "Depart s2, Propose s1, ..., Crash s1, CrashInDiscovery s3 s2 true, CrashInLoadData s3 s2",
      "Elect s3 s2, FollowLeader s3 s1, SyncWithLeader s2 s3, SyncWithLeader s2 s3, SyncWithLeader s2 s3",
      "CrashInNewLeader s2 s3 1, ..., Propose s3, ...",
    ],
  },
  "deposed-leader": {
    parameters: { ...bounds, deposedLeaders: true },
    steps: [
      "Propose s1, Depose s1, Elect s3 s2, ..., Propose s3, ...",
      // The logs fork across two epochs, so s1 gets a SNAP.
      "NoticeLostQuorum s1, FollowLeader s3 s1, ..., Propose s3, ...",
    ],
  },
  "disk-errors": {
    parameters: { ...bounds, diskErrors: 2 },
    steps: [
      "Propose s1, ProcessPacket s2 s1, DiskError s2 nothing, ..., Crash s2",
      "FollowLeader s1 s2, SyncWithLeader s2 s1, SyncWithLeader s2 s1, SyncWithLeader s2 s1",
      "DiskErrorInNewLeader s2 s1, Propose s1, ..., Crash s2, FollowLeader s1 s2, ...",
    ],
  },
  "lost-snapshot": {
    parameters: { ...bounds, snapshots: 1, powerCuts: true },
    steps: [
      "StartSnapshotThread s2, Propose s1, ..., FinishSnapshotThread s2, PowerCut s2",
      "Propose s1, ..., FollowLeader s1 s2, ...",
    ],
  },
  "read-only": {
    parameters: { ...bounds, readOnlyMode: true },
    steps: ["Propose s1, ..., Crash s3, Crash s1, ReadWithoutLeader s2"],
  },
};

/** What servers do by themselves. Threads come first, as they do in a real server that nobody slows down. */
const ownActions = [
  "LeaderSyncRequestProcessor",
  "SyncRequestProcessor",
  "LeaderCommitProcessor",
  "CommitProcessor",
  "QueueNewLeader",
  "ProcessAck",
  "SyncWithLeader",
  "ProcessPacket",
];

type Step = Successor<unknown>;

/** Takes a path in the model. Returns its steps, or the first one that the model's release does not allow. */
export function takePath(model: Model<unknown>, path: CoveringPath): readonly Step[] | string {
  const taken: Step[] = [];
  const possible = (): readonly Step[] => successors(model, taken.at(-1)?.state ?? model.initial[0]);
  for (const wanted of path.steps.flatMap((line) => line.split(", "))) {
    if (wanted === "...") {
      // Each of these steps uses up a message or a queued request, so the loop ends.
      for (let step = firstOwn(possible()); step !== undefined; step = firstOwn(possible())) taken.push(step);
      continue;
    }
    const step = possible().find((each) => wordsOf(each) === wanted);
    if (step === undefined) return wanted;
    taken.push(step);
  }
  return taken;
}

function firstOwn(steps: readonly Step[]): Step | undefined {
  return ownActions.flatMap((name) => steps.filter(({ action }) => action === name))[0];
}

function wordsOf({ action, parameters }: Step): string {
  return [action, ...parameters.map((each) => (isIdentity(each) ? nameOf(each) : String(each)))].join(" ");
}
