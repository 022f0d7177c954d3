import { type LoadingSettings, type SnapshotFile, type Zxid, includesChange } from "../../../model/index.ts";
import type { RefusalName } from "./refusals.ts";

export type StartOutlook = DiskOutlook & {
  /** Why its settings may prevent the start all the same. It leaves what we know of the disk intact. */
  readonly doubt?: SettingsDoubt;
};

export interface SettingsDoubt {
  readonly reason: string;
  readonly remedy?: string | undefined;
}

type DiskOutlook =
  | { readonly starts: "yes"; readonly zxid: Zxid; readonly snapshot: SnapshotFile | undefined }
  | {
      readonly starts: "no";
      readonly kind: RefusalName;
      readonly file: string | undefined;
      readonly offset?: number;
      /** The transaction at which its replay fails. */
      readonly failsAt?: Zxid;
      readonly reason: string;
      /** It replaces the general remedy of the kind. */
      readonly remedy?: string | undefined;
    }
  | {
      readonly starts: "unknown";
      readonly reason: string;
      /** True if the answer depends on a setting, and not on a file that is missing. */
      readonly needsSetting?: true;
    };

/** What decides a start, besides the disk. */
export interface StartConditions {
  readonly release: string;
  /** True if other servers were given with their myid, so that this one lacks it on its disk. */
  readonly needsId: boolean;
  /** True if it served when it was last seen. Its settings may have been edited since. */
  readonly isServing?: boolean;
  /** What it has logged at its last start. Its files take precedence, but they seldom show its flags. */
  readonly logged?: LoadingSettings | undefined;
}

/** Why a server does not start, or why we cannot tell. */
export type StartProblem = Exclude<DiskOutlook, { starts: "yes" }>;

/** The start depends on something that more of the server's disk would not show. */
export function doubtStart(reason: string): StartProblem {
  return { starts: "unknown", reason, needsSetting: true };
}

/** The server exits during its start. `file` is the one to blame, if there is any. */
export function refuseStart(
  kind: RefusalName,
  { file, reason, remedy }: SettingsDoubt & { readonly file?: string | undefined },
): StartProblem {
  return { starts: "no", kind, file, reason, ...(remedy !== undefined && { remedy }) };
}

type StartBehavior =
  | "checksFolders"
  | "readsSuffixes"
  | "readsDigest"
  | "canTrustEmptySnapshot"
  | "hasWideMargin"
  | "requiresSnapshot"
  | "readsUnfinishedEpoch"
  | "readsLastZxid"
  | "deletesEmptyLastLog"
  | "refusesHole"
  | "replaysLikeAclReplay";

/** The releases, one for each branch, from which a starting server behaves in this way. */
const firstReleases: Record<StartBehavior, readonly string[]> = {
  // ZOOKEEPER-2967
  checksFolders: ["3.4.12", "3.5.4"],
  // Both came with compressed snapshots and digests.
  readsSuffixes: ["3.6.0"],
  readsDigest: ["3.6.0"],
  requiresSnapshot: ["3.5.3"],
  // ZOOKEEPER-3056
  canTrustEmptySnapshot: ["3.5.6"],
  // ZOOKEEPER-3496
  hasWideMargin: ["3.5.7"],
  // ZOOKEEPER-4269
  readsUnfinishedEpoch: ["3.5.10", "3.6.3", "3.7.1"],
  readsLastZxid: ["3.9.0"],
  deletesEmptyLastLog: ["3.9.3"],
  refusesHole: ["3.9.4"],
  replaysLikeAclReplay: ["3.8.5", "3.9.4"],
};

export function hasStartBehavior(release: string, behavior: StartBehavior): boolean {
  return includesChange(release, firstReleases[behavior]);
}
