import type { ServerDisk, Zxid } from "../../../model/index.ts";
import { omitUndefined } from "../../support/collections.ts";
import type { Incarnation, LoggedState, ReadServerLog, Term } from "../server-logs/index.ts";
import { runsOf } from "../transaction-logs/index.ts";
import { newestOf } from "../../support/zxids.ts";
import type { StartOutlook } from "./start-outlook.ts";

/** A saved response to `srvr`, `stat`, `mntr` or `conf`. */
export interface SavedStatus {
  /** "none" if it said that it does not serve. */
  readonly role?: string | undefined;
  /** True if a file for its response is empty. */
  readonly isSilent?: boolean | undefined;
  readonly zxid?: Zxid | undefined;
  readonly nodes?: number | undefined;
  readonly release?: string | undefined;
  readonly id?: number | undefined;
  /** Its lines `server.N=`. */
  readonly configuration?: string | undefined;
}

/** All that was given of one server. */
export interface GivenServer {
  readonly name: string;
  readonly disk?: ServerDisk | undefined;
  /** True if an empty dataLogDir was given, which shows that its logs were not just left out. */
  readonly hasEmptyFolder?: boolean | undefined;
  readonly log?: ReadServerLog | undefined;
  readonly status?: SavedStatus | undefined;
}

/** A server on the timeline (timeline.ts). */
export interface TimedServer extends GivenServer {
  readonly id: number | undefined;
  readonly incarnations: readonly Incarnation[];
  /** Those of all incarnations. */
  readonly terms: readonly Term[];
  readonly now: Presence;
}

/** What a server does at the end of the timeline. */
export interface Presence {
  /**
   * It "is silent" to srvr, "is left behind" by a newer epoch, "has left" its leader, or "is unreachable" in
   * an election.
   */
  readonly state: LoggedState | "is silent" | "is left behind" | "has left" | "is unreachable";
  /** True if it counts as serving only because it has logged no failure since it found its leader. */
  readonly isAssumed?: true;
  readonly sinceMs: number | undefined;
  /** Those of its last term, which may have ended. */
  readonly role: string | undefined;
  readonly epoch: number | undefined;
  /** Why it has failed, or why it last could not join. */
  readonly reason: string | undefined;
  /** The attempts to join a leader that have failed since it last served. */
  readonly failedJoins: number;
}

export function isServing({ now }: TimedServer): boolean {
  return now.state === "serves";
}

/** The last zxid that its log names as its own. */
export function lastLoggedZxid({ incarnations }: TimedServer): Zxid | undefined {
  const ofTerm = ({ ownZxid, baseZxid, snapshotZxid, refusal }: Term): Zxid | undefined => {
    const later = [baseZxid, snapshotZxid, refusal?.own].filter((zxid) => zxid !== undefined);
    return later.length === 0 ? ownZxid : newestOf(later);
  };
  return incarnations
    .flatMap(({ loaded, terms }) => [loaded, ...terms.map(ofTerm)])
    .findLast((zxid) => zxid !== undefined);
}

/** A server with what follows from its disk. */
export interface ExaminedServer extends TimedServer {
  /** The release for which `start` holds. */
  readonly release: string;
  /** Undefined without a disk. */
  readonly start: StartOutlook | undefined;
  /** The newest zxid anywhere on its disk, even where the server would not read it. */
  readonly newestZxid: Zxid | undefined;
}

/** The newest zxid in a valid snapshot or a log. It includes intact records behind damage (`salvaged`). */
export function newestOnDisk(disk: ServerDisk): Zxid {
  const inLogs = runsOf(disk).flatMap(({ runs, end }) => [
    ...runs.map(({ to }) => to),
    ...(end.salvaged?.records ?? []).map(({ transaction }) => transaction.header.zxid),
  ]);
  const validSnapshots = disk.snapshots.filter(({ invalid }) => invalid === undefined);
  return newestOf([...inLogs, ...validSnapshots.map(({ zxid }) => zxid)]);
}

/** Undefined if the text is not a response to `srvr`, `stat`, `mntr` or `conf`. */
export function parseSavedStatus(text: string): SavedStatus | undefined {
  const isNotServing = /^This ZooKeeper instance is not currently serving requests/m.test(text);
  const role = isNotServing ? "none" : fieldIn(text, ["Mode", "zk_server_state"]);
  const id = numberIn(text, ["serverId"]);
  // `conf` names the id, and the other responses name the role.
  if (role === undefined && id === undefined) return undefined;

  const version = fieldIn(text, ["Zookeeper version", "zk_version"]);
  return omitUndefined({
    role,
    zxid: numberIn(text, ["Zxid"]),
    nodes: numberIn(text, ["Node count", "zk_znode_count"]),
    release: version?.match(/^\d+\.\d+\.\d+/)?.[0],
    id,
    configuration: text.match(/^(server\.\d+|version)=.*$/gm)?.join("\n"),
  });
}

/**
 * The first word of the field with one of these names. The responses have three formats: "Mode: leader"
 * (srvr, stat), "zk_server_state<tab>leader" (mntr) and "serverId=1" (conf).
 */
function fieldIn(text: string, names: readonly string[]): string | undefined {
  return new RegExp(`^(?:${names.join("|")})(?:: *|\\t+| +|=)(\\S+)`, "m").exec(text)?.[1];
}

function numberIn(text: string, names: readonly string[]): number | undefined {
  const field = fieldIn(text, names);
  return field === undefined ? undefined : Number(field);
}
