import type {
  AutomaticRepair,
  CrashState,
  DiskState,
  PlannedRestore,
  RestoreResult,
  ServerDisk,
  ServerName,
} from "../../model/index.ts";
import type { ElectionOptions } from "../histories/applications/index.ts";
import type { ZookeeperOptions } from "../histories/zookeeper/index.ts";
import type { WatchLists } from "../histories/zookeeper/watch-leaks.ts";
import type { CauseEvidence } from "../servers/attribution/index.ts";
import type { EpisodesEvidence } from "../servers/episodes.ts";
import type { ReadServerLog } from "../servers/server-logs/index.ts";
import type { ComparedDisks } from "../servers/transaction-logs/index.ts";
import type { Verdict } from "../verdicts/verdict.ts";
import type { HistorySource } from "./history-source.ts";
import type { Missing } from "./missing.ts";
import type { Purpose } from "./purposes.ts";

/** What checks need besides the history. Those of the type `true` are facts about it, and carry no data. */
export interface EvidenceKinds {
  /**
   * The history has the requests that clients sent to ZooKeeper, and this is known besides. Programs do not
   * reveal their requests.
   */
  readonly requests: ZookeeperOptions;
  /** The history records every fault that the servers suffered. */
  readonly allFaults: true;
  /** The clients are programs. The history has their traffic, but may lack some of it. */
  readonly programs: true;
  /** The clients used ZooKeeper's wire protocol. */
  readonly wire: true;
  /** The history is the recorded traffic of an application. */
  readonly application: true;
  /** The run has started that application, and so has seen how it ended. */
  readonly startedApplication: true;
  /** The user has named the application's election. */
  readonly election: ElectionOptions;
  /** Whether the servers recovered at the end of the run. */
  readonly recovery: Verdict;
  /** Whether the clients' variant has done anything else than the original would. */
  readonly hasDeparted: boolean;
  readonly repairs: readonly AutomaticRepair[];
  readonly disks: ComparedDisks;
  /** The trees that the build has restored from the servers' snapshots. */
  readonly restores: (plan: PlannedRestore) => RestoreResult | undefined;
  readonly crashStates: readonly CrashState[];
  readonly diskStates: readonly DiskState[];
  readonly watchLists: { readonly lists: readonly WatchLists[]; readonly skipped: readonly ServerName[] };
  /** What `checkMessages` has said. The messages themselves would not fit into memory beside the disks. */
  readonly messages: readonly Verdict[];
  readonly episodes: EpisodesEvidence;
  /** The text logs of ZooKeeper's own servers, and the number of those that could not be read. */
  readonly serverLogs: {
    readonly logs: readonly ReadServerLog[];
    readonly zeroMs: number;
    readonly unread: number;
    readonly disks?: readonly ServerDisk[] | undefined;
  };
}

/** What a workload's, a recipe's or a data type's own check has said. Users write some, which may be async. */
export interface OwnVerdicts {
  readonly verdicts: readonly Verdict[];
  /** True if it confirms ZooKeeper's guarantees by another method. Its verdicts then come after theirs. */
  readonly isCrossCheck?: boolean | undefined;
}

/**
 * All that a run, a file or a capture has gathered. Each kind of evidence has three states:
 *
 *     a value     the checks that need it run
 *     `Missing`   this run should have had it: those checks say `unknown`
 *     undefined   such input never has it: those checks are listed as not checked
 */
export type Evidence = {
  readonly [kind in keyof EvidenceKinds]?: EvidenceKinds[kind] | Missing | undefined;
} & {
  readonly history: HistorySource;
  readonly own?: readonly OwnVerdicts[];
  /** What the input was made or given for. */
  readonly purposes?: readonly Purpose[];
  /** True if the history begins in the middle of a recording. */
  readonly isExcerpt?: boolean;
  /** Present for a run. */
  readonly run?: RunFacts;
};

export interface RunFacts {
  /** The verdict on whether it did what it was asked to, which depends on whether it has found something. */
  readonly coverage: ((isViolated: boolean) => Verdict) | undefined;
  /** True if the user has named the nodes of a system. */
  readonly isAboutNodes?: boolean;
  /** The checks that its own settings rule out. */
  readonly prevented: readonly string[];
  /** What tells known defects from new ones. */
  readonly causes: Omit<CauseEvidence, "events" | "isRun">;
  /** Gets the name of each row before it runs, and the share of those that are done. */
  readonly onRow?: (share: number, name: string) => void;
}
