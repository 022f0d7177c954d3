import {
  initialTree,
  refusalIn,
  type Transaction,
  type ZnodeTree,
} from "../../../../model/sequential/znodes/index.ts";
import { counterOf, type Zxid } from "../../../../model/zxid.ts";
import { SortedCursor, withPrevious } from "../../../support/collections.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { isSessionId, type ZnodeCall } from "../history/calls.ts";
import { WritesByZxid } from "../history/writes-by-zxid.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { type DatedChanges, datedChangesOf, type Placement, placeWrites } from "./dated-changes.ts";
import { type Gap, Gaps } from "./gaps.ts";
import { type UnansweredWrite, unansweredWritesOf } from "./unanswered.ts";

/** What the servers' disks add to a history. */
export interface TransactionLog {
  /** Committed transactions, in order and without gaps. */
  readonly transactions: readonly Transaction[];
  /** The exact tree just before the first of them, or after any of them. The check does not change it. */
  readonly tree?: ZnodeTree | undefined;
  /** True if the log was copied after the last response. */
  readonly isFinal?: boolean | undefined;
  /** True if the history shows in which order a session sent requests to different servers. */
  readonly hasRequestOrder?: boolean | undefined;
  /** The function that has hashed the data in the history; "unknown" if its key is lost. */
  readonly disguise?: ((data: string) => string) | "unknown" | undefined;
}

/** A known transaction. It has a request, a record in the log, or both. */
export interface Commit {
  readonly is: "commit";
  readonly zxid: Zxid;
  readonly call: ZnodeCall | undefined;
  readonly logged?: Transaction;
  /** For a placed write: the path of each part, and the index of the event that shows it. */
  readonly paths?: readonly string[];
  readonly shownAt?: number;
}

/** A response that is not that of a commit, a known tree, a commit, or a gap. */
export type ScanEntry = ZnodeCall | Snapshot | Commit | Gap;

interface Snapshot {
  readonly is: "snapshot";
  readonly zxid: Zxid;
  readonly tree: ZnodeTree;
}

/** All evidence in the order of the zxids. */
export interface Timeline extends Placement {
  /** It begins and ends with a gap. A commit comes before the other responses with its zxid. */
  readonly moments: readonly ScanEntry[];
  readonly commits: readonly Commit[];
  readonly acknowledged: WritesByZxid;
  readonly gaps: Gaps;
  readonly datedChanges: DatedChanges;
  /** The responses whose zxid the log should have, and lacks. */
  readonly uncommitted: readonly ZnodeCall[];
  /** In a whole history: the unanswered writes that no logged transaction names. */
  readonly unanswered: readonly UnansweredWrite[];
}

/** `isWhole` says that the history has all writes since its first one. O(n log n). */
export function buildTimeline(history: ZookeeperHistory, isWhole: boolean, log?: TransactionLog): Timeline {
  const logged = log === undefined ? [] : matchRequests(history, log);
  const loggedAfter = Math.min(log?.tree?.lastProcessedZxid ?? Infinity, logged[0]?.zxid ?? Infinity);
  const loggedUpTo = log?.isFinal === true ? Number.MAX_SAFE_INTEGER : (logged.at(-1)?.zxid ?? 0);
  const loggedByZxid = new Map(logged.map((commit) => [commit.zxid, commit]));
  const isLogged = (zxid: Zxid): boolean =>
    zxid <= loggedUpTo && (zxid > loggedAfter || loggedByZxid.has(zxid));

  const floor = isWhole ? history.floor : Infinity;
  const acknowledged = new WritesByZxid(history.writesWithZxid);
  const isUnknown = (zxid: Zxid): boolean =>
    acknowledged.at(zxid) === undefined && !isLogged(zxid) && zxid > 0;
  const datedChanges = datedChangesOf(history, isUnknown);
  const unanswered = isWhole ? unansweredWritesOf(history, new Set(logged.map(({ call }) => call))) : [];
  const placement = placeWrites(datedChanges, unanswered, floor);

  const commits: Commit[] = [...logged];
  for (const { call, zxid, paths, shownAt } of placement.placed)
    if (paths !== undefined) commits.push({ is: "commit", zxid, call, paths, shownAt });
  const observations: (ZnodeCall | Snapshot)[] = knownTrees(history, log);
  const uncommitted: ZnodeCall[] = [];
  history.answered.forEach((call) => {
    const { zxid } = call;
    // A server answers addAuth outside the order of the other requests.
    if (!hasZxid(call) || call.op === "addAuth") return;
    if (!isLogged(zxid)) {
      if (call.hasOwnZxid) commits.push({ is: "commit", zxid, call });
      else observations.push(call);
      return;
    }
    // A zxid such as 2:0 only marks the start of an epoch, and is in no log.
    if (!loggedByZxid.has(zxid) && counterOf(zxid) > 0) uncommitted.push(call);
    else if (loggedByZxid.get(zxid)?.call !== call) observations.push(call);
  });
  commits.sort(byZxid);

  const isCovered = (after: Zxid, upTo: Zxid): boolean => after >= loggedAfter && upTo <= loggedUpTo;
  const moments = withGaps(commits, observations.sort(byZxid), isCovered);
  const gaps = moments.filter((moment) => moment.is === "gap");
  return {
    ...placement,
    moments,
    commits,
    acknowledged,
    gaps: new Gaps(gaps, unanswered, { floor, lastAlive: history.lastAlive }),
    datedChanges,
    uncommitted,
    unanswered,
  };
}

function knownTrees({ initialZnodes }: ZookeeperHistory, log: TransactionLog | undefined): Snapshot[] {
  const stated = initialZnodes.length === 0 ? undefined : initialTree(initialZnodes);
  return [stated, log?.tree].flatMap((tree) =>
    tree === undefined ? [] : { is: "snapshot", zxid: tree.lastProcessedZxid, tree },
  );
}

function byZxid(one: { readonly zxid: Zxid }, other: { readonly zxid: Zxid }): number {
  return one.zxid - other.zxid;
}

/** Zxids are consecutive within an epoch. Only a log shows where an epoch ends. */
function withGaps(
  commits: readonly Commit[],
  observations: readonly (ZnodeCall | Snapshot)[],
  isLogged: (after: Zxid, upTo: Zxid) => boolean,
): ScanEntry[] {
  const moments: ScanEntry[] = [];
  let after: Zxid = -1;
  const advance = (upTo: Zxid): void => {
    if (after < upTo && !isLogged(after, upTo)) moments.push({ is: "gap", after, upTo });
    after = upTo;
  };
  const cursor = new SortedCursor(observations, ({ zxid }) => zxid);
  const observeBefore = (zxid: Zxid): void => {
    while (cursor.nextKey < zxid) {
      advance(cursor.nextKey);
      moments.push(cursor.take());
    }
  };
  for (const commit of commits) {
    observeBefore(commit.zxid);
    advance(commit.zxid - 1);
    moments.push(commit);
    const session = unlistedEndOf(commit);
    if (session !== undefined) moments.push({ is: "gap", after, upTo: commit.zxid, session });
    after = commit.zxid;
  }
  observeBefore(Infinity);
  advance(Infinity);
  return moments;
}

/** The session that a commit ends without listing its znodes. Only logs since 3.6 list them. */
function unlistedEndOf({ call, logged }: Commit): string | undefined {
  if (logged === undefined)
    return call?.op === "closeSession" && call.outcome === "ok" ? call.session : undefined;
  return logged.body.type === "closeSession" && logged.body.paths === null
    ? logged.header.session
    : undefined;
}

/** A transaction names its request by session and xid. */
function matchRequests(
  { calls }: ZookeeperHistory,
  { transactions, hasRequestOrder }: TransactionLog,
): Commit[] {
  const writes = calls.filter(({ isWrite, outcome }) => isWrite && outcome !== "unsent");
  const byZxid = Map.groupBy(writes.filter(hasZxid), ({ zxid }) => zxid);
  const sessions =
    hasRequestOrder === true ? [...Map.groupBy(writes, ({ session }) => session).values()] : [];
  const identifiable = sessions.filter(hasGrowingXids).flat();
  const byXid = new Map(identifiable.map((call) => [`${call.session} ${call.xid}`, call]));
  return transactions.map((logged) => {
    const { zxid, session, cxid } = logged.header;
    const isRequest = (call: ZnodeCall): boolean =>
      (call.xid ?? cxid) === cxid && (call.session === session || !isSessionId(call.session));
    const call = byZxid.get(zxid)?.find(isRequest) ?? byXid.get(`${session} ${cxid}`);
    // Servers begin and expire sessions under an xid that the client may use too.
    const { type } = logged.body;
    const isOfServer = type === "createSession" || (type === "closeSession" && call?.op !== "closeSession");
    return { is: "commit", zxid, call: isOfServer ? undefined : call, logged };
  });
}

/** Some clients, such as kazoo, count their xids again on each connection. */
function hasGrowingXids(writes: readonly ZnodeCall[]): boolean {
  const xids = writes.flatMap(({ xid }) => xid ?? []);
  return [...withPrevious(xids)].every(({ previous, current }) => previous < current);
}

/** What one part of a commit does. */
export interface ZnodeEffect {
  readonly op: "create" | "delete" | "setData" | "setACL" | "check";
  readonly path: string;
}

/** The effects of a commit, in the order of its parts. */
export function effectsOf({ call, logged, paths }: Commit): readonly ZnodeEffect[] {
  if (logged === undefined) {
    if (call!.outcome === "rejected") return [];
    return call!.parts.map(({ op, path }, at) => ({
      op,
      path: paths?.[at] ?? (op === "create" ? (call!.createdPathAt(at) ?? path) : path),
    }));
  }
  const { body } = logged;
  if (refusalIn(body) !== undefined) return [];
  if (body.type === "closeSession") return (body.paths ?? []).map((path) => ({ op: "delete", path }));
  return (body.type === "multi" ? body.transactions : [body]).flatMap((part): ZnodeEffect[] => {
    if (!("path" in part) || part.type === "reconfig") return [];
    if ("ephemeral" in part) return [{ op: "create", path: part.path }];
    return [{ op: part.type === "deleteContainer" ? "delete" : part.type, path: part.path }];
  });
}
