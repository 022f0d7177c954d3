import { type Json, type Membership, type Zxid, counterOf, fieldsOf } from "../../../model/index.ts";
import { parseMembership } from "../../../model/server-config.ts";
import { maxBy, omitUndefined } from "../../support/collections.ts";

/** What a server has said to `srvr`, `stat`, `mntr`, `conf` or `voting_view`, at its client port or its admin server. */
export interface SavedStatus {
  /** "none" if it said that it does not serve. */
  readonly role?: string | undefined;
  /** True if it has no quorum, and serves only reads. Its role is then "none". */
  readonly isReadOnly?: boolean | undefined;
  /** True if it has not answered, or a file for its response is empty. */
  readonly isSilent?: boolean | undefined;
  /** Why it has not answered. */
  readonly failure?: string | undefined;
  /** The words that are not in its whitelist. */
  readonly refused?: readonly string[] | undefined;
  readonly zxid?: Zxid | undefined;
  /** A zxid that another server had applied before, and that this one did not reach while we waited. */
  readonly lacks?: Zxid | undefined;
  /** True if it had transactions to write to its log, and wrote none while we waited. */
  readonly isLogStuck?: boolean | undefined;
  readonly nodes?: number | undefined;
  readonly release?: string | undefined;
  readonly id?: number | undefined;
  readonly membership?: Membership | undefined;
  /** The members from a response that cannot show weights and groups. */
  readonly votingView?: Membership | undefined;
  /** The numbers of `mntr`, without the prefix "zk_". */
  readonly metrics?: ReadonlyMap<string, number> | undefined;
}

const notServing = "This ZooKeeper instance is not currently serving requests";
const votingViewTitle = "voting view:";

/** Undefined if the text is no such response. Throws InputError for members that are not Java's properties. */
export function parseSavedStatus(response: string): SavedStatus | undefined {
  const text = response.startsWith("{") ? asPlainResponse(response) : response;
  const refused = Array.from(
    text.matchAll(/^(\w{4}) is not executed because it is not in the whitelist/gm),
    ([, word]) => word!,
  );
  const mode = fieldIn(text, ["Mode", "zk_server_state"]);
  const isReadOnly = mode === "read-only" || undefined;
  const role = isReadOnly || text.split("\n").some((line) => line.startsWith(notServing)) ? "none" : mode;
  const id = numberIn(text, ["serverId", "zk_server_id"]);
  // `conf` names the id, `voting_view` only the members, and the other responses name the role.
  const isVotingView = text.startsWith(votingViewTitle);
  if (role === undefined && id === undefined && refused.length === 0 && !isVotingView) return undefined;

  const members = parseMembership(
    text.match(/^((server|group|weight)\.\d+|version)=.*$/gm)?.join("\n") ?? "",
  );
  // The version comes last in `conf`. Without it, the weights may have been cut off.
  const isWhole = /^version=/m.test(text);

  const metrics = Array.from(
    text.matchAll(/^zk_(\w+)\s+(-?\d+(?:\.\d+)?)\s*$/gm),
    ([, name, value]) => [name!, Number(value)] as const,
  );
  return omitUndefined({
    role,
    isReadOnly,
    refused: refused.length === 0 ? undefined : refused,
    zxid: numberIn(text, ["Zxid", "zk_last_processed_zxid"]),
    nodes: numberIn(text, ["Node count", "zk_znode_count", "zk_node_count"]),
    release: fieldIn(text, ["Zookeeper version", "zk_version"])?.match(/^\d+\.\d+\.\d+/)?.[0],
    id,
    membership: isWhole ? members : undefined,
    votingView: isWhole ? undefined : members,
    metrics: metrics.length === 0 ? undefined : new Map(metrics),
  });
}

/** Rewrites the JSON of an admin server in the form of `mntr` or `conf`; empty for other JSON. */
function asPlainResponse(response: string): string {
  try {
    const { command, error, server_stats: stats, ...fields } = fieldsOf(JSON.parse(response) as Json);
    if (typeof command !== "string") return "";
    if (typeof error === "string") return error;
    if (command === "voting_view") return asMemberLines(fields["current_config"]);
    return Object.entries({ ...fields, ...fieldsOf(stats) })
      .map(([name, value]) => `zk_${name}\t${JSON.stringify(value).replaceAll('"', "")}`)
      .join("\n");
  } catch {
    return "";
  }
}

function asMemberLines(votingView: Json | undefined): string {
  const lines = Object.entries(fieldsOf(votingView)).map(([id, server]) => {
    const firstOf = (name: string): string => String([fieldsOf(server)[name]].flat()[0]);
    return `server.${id}=${firstOf("server_addresses")}:${firstOf("election_addresses").split(":").at(-1)}`;
  });
  return [votingViewTitle, ...lines].join("\n");
}

/**
 * The first word of the field with one of these names. The responses have three formats: "Mode: leader"
 * (srvr, stat), "zk_server_state<tab>leader" (mntr) and "serverId=1" (conf).
 */
function fieldIn(text: string, names: readonly string[]): string | undefined {
  return new RegExp(`^(?:${names.join("|")})(?:: *|\\t+| +|=)(\\S+)`, "m").exec(text)?.[1];
}

function numberIn(text: string, names: readonly string[]): number | undefined {
  const number = Number(fieldIn(text, names));
  return Number.isNaN(number) ? undefined : number;
}

/** Joins the responses of one server. If one says that it does not serve, that counts. */
export function mergeStatuses(statuses: readonly SavedStatus[]): SavedStatus {
  const merged: SavedStatus = Object.assign({}, ...statuses);
  const refused = [...new Set(statuses.flatMap((status) => status.refused ?? []))];
  const metrics = new Map(statuses.flatMap((status) => [...(status.metrics ?? [])]));
  return omitUndefined({
    ...merged,
    role: statuses.some(({ role }) => role === "none") ? "none" : merged.role,
    refused: refused.length === 0 ? undefined : refused,
    metrics: metrics.size === 0 ? undefined : metrics,
  });
}

/** True if it serves as a part of an ensemble. */
export function hasRole(status: SavedStatus | undefined): boolean {
  return status?.role === "leader" || status?.role === "follower" || status?.role === "observer";
}

/** The newest transaction that one of these members has applied. A zxid with the counter 0 only begins an epoch. */
export function newestCommitted(statuses: readonly SavedStatus[]): Zxid | undefined {
  const zxids = statuses.filter(hasRole).flatMap(({ zxid }) => zxid ?? []);
  return maxBy(
    zxids.filter((zxid) => counterOf(zxid) > 0),
    (zxid) => zxid,
  );
}

/** How many voters a leader counts as its followers. Servers that `reconfig` has removed can follow it too. */
export function votingFollowersOf({ metrics }: SavedStatus): number | undefined {
  const followers = metrics?.get("synced_followers");
  return followers === undefined ? undefined : followers - (metrics!.get("synced_non_voting_followers") ?? 0);
}

/** The number of voters in the first of these responses that shows it. */
export function voterCountIn(statuses: readonly (SavedStatus | undefined)[]): number | undefined {
  return statuses
    .flatMap((status) => [
      (status?.membership ?? status?.votingView)?.participants.length,
      status?.metrics?.get("quorum_size"),
    ])
    .find((count) => count !== undefined);
}

/** How many transactions SyncRequestProcessor has been given, and has written. The metrics are there since 3.6. */
export function loggingOf({ metrics }: SavedStatus): { queued: number; flushed: number } | undefined {
  const queued = metrics?.get("sync_processor_request_queued");
  const flushed = metrics?.get("sum_sync_processor_batch_size");
  return queued === undefined || flushed === undefined ? undefined : { queued, flushed };
}
