import { InputError } from "../../errors.ts";
import { defaultRelease, includesChange, parseRelease } from "../../releases.ts";

/** How ZooKeeper's releases answer differently (taken from the sources at the release tags). */
export interface ServerFeatures {
  /** "3.9.5" */
  readonly version: string;
  /** create answers with a Stat; containers, TTL nodes, removeWatches, reconfig exist (3.5). */
  readonly extendedOperations: boolean;
  /** An ACL can name a block of addresses, such as ip:10.0.0.0/8 (3.5). Before, that is InvalidACL. */
  readonly addressBlocks: boolean;
  /** addWatch, setWatches2, multiRead, getEphemerals and getAllChildrenNumber exist (3.6). */
  readonly persistentWatches: boolean;
  /** The transaction of a closed session lists the paths that it deletes (3.6). */
  readonly closeSessionListsPaths: boolean;
  /** delete checks the parent's ACL before it looks for the node: NoAuth rather than NoNode (3.6). */
  readonly deleteChecksAclFirst: boolean;
  /**
   * getACL asks for READ or ADMIN, and hides hashes from a client without ADMIN (3.4.14, 3.5.5;
   * ZOOKEEPER-1392).
   */
  readonly guardsAcls: boolean;
  /** whoAmI and hard quotas exist (3.7). */
  readonly hardQuotas: boolean;
  /** Watch events carry their trigger's zxid (3.9, ZOOKEEPER-4655). */
  readonly eventZxids: boolean;
  /**
   * One-shot, persistent and recursive watches of a path live side by side (3.9, ZOOKEEPER-4466). Before, the
   * last registration replaced the mode of all, so that a getData with a watch ended a persistent watch.
   */
  readonly watchModesCoexist: boolean;
  /** exists and watch events ask for READ on the node (3.8.4, 3.9.2; CVE-2024-23944). */
  readonly eventsNeedRead: boolean;
  /** The same for the changes that setWatches reports, except deletions (3.8.7, 3.9.6). */
  readonly missedEventsNeedRead: boolean;
  /** Malformed data of a quota, and a multiRead of more than 1,000 reads, get BadArguments (3.9.7). */
  readonly validatesMore: boolean;
  /** A version that wraps round skips -1 (3.10, ZOOKEEPER-4743). */
  readonly versionSkipsMinusOne: boolean;
}

/** What a release does. Throws InputError if `version` is not a release number like "3.9.5". */
export function serverFeatures(version: string): ServerFeatures {
  if (parseRelease(version) === undefined) {
    throw new InputError(
      `"${version}" is not a ZooKeeper release`,
      "give it as three numbers with dots, such as 3.9.5",
    );
  }
  const since = (...firsts: readonly string[]): boolean => includesChange(version, firsts);
  return {
    version,
    extendedOperations: since("3.5.0"),
    addressBlocks: since("3.5.0"),
    persistentWatches: since("3.6.0"),
    closeSessionListsPaths: since("3.6.0"),
    deleteChecksAclFirst: since("3.6.0"),
    guardsAcls: since("3.4.14", "3.5.5"),
    hardQuotas: since("3.7.0"),
    eventZxids: since("3.9.0"),
    watchModesCoexist: since("3.9.0"),
    eventsNeedRead: since("3.8.4", "3.9.2"),
    missedEventsNeedRead: since("3.8.7", "3.9.6"),
    validatesMore: since("3.9.7"),
    versionSkipsMinusOne: since("3.10.0"),
  };
}

export const latestFeatures: ServerFeatures = serverFeatures(defaultRelease);
