import type { Event } from "../../model/index.ts";
import {
  claimDraft,
  clientProcess,
  clientSessionDraft,
  type Guarantee,
  oneLeader,
} from "../../model/recipes/index.ts";
import { epochOf, formatZxid } from "../../model/zxid.ts";
import { checkOverlaps } from "../recipes/holders.ts";
import { type Overlap } from "../recipes/overlaps.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";
import { readEvents } from "../zookeeper/history/read-events.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { outlastsFailover } from "../zookeeper/partial/epochs.ts";
import { nsPerMs } from "../time-units.ts";
import { checkGuardedWrites } from "./guarded-writes.ts";
import { candidatesKnown, isSessionId } from "./known-sessions.ts";
import { type ElectionOptions, type OwnerDeletion, Ownership } from "./ownership.ts";
import { type ImpliedTenure, impliedTenures } from "./tenures.ts";

/*
 * A *candidacy* is one life of an ephemeral znode in the election. A *grant* is a response that tells its
 * session that it is the owner, and a *tenure* is the time for which the session then acts as the owner. In
 * an *eviction*, another session deletes the owner's znode, so the owner may not know that it is deposed.
 */

/** Checks an application's election or lock by its traffic, which may be partial (docs/captures.md). */
export function checkElection(history: ZookeeperHistory, options: ElectionOptions): readonly Verdict[] {
  const { election, guards = [] } = options;
  const ownership = new Ownership(history, options);
  if (ownership.candidacies.length === 0)
    return [
      unknown(
        oneLeader,
        `the traffic shows no ephemeral znode ${election}, and no sequential child of it; does the path lack a chroot?`,
      ),
    ];

  const tenures = impliedTenures(history, ownership.candidacies, options);
  // The page needs these to draw who leads.
  const { hasAllRequests = false, clockErrorMs } = options;
  const evidence = { election, hasAllRequests, ...(clockErrorMs !== undefined && { clockErrorMs }) };
  const owners = { ...checkOwners(history, tenures, ownership, options), evidence };
  if (guards.length > 0) return [owners, checkGuardedWrites(history, ownership, options)];
  const detail = `${owners.detail}; without --guards, it is not checked who acts as the leader`;
  return [owners.verdict === "holds" ? { ...owners, detail } : owners];
}

function unknown({ name, meaning }: Guarantee, detail: string): Verdict {
  return { name, meaning, verdict: "unknown", detail, findings: [], coverage: { examined: 0, skipped: 0 } };
}

/**
 * Checks that no tenure overlaps the next one. The result is unknown if another session has deleted an
 * owner's znode, and the traffic does not show how the owner reacted.
 */
function checkOwners(
  history: ZookeeperHistory,
  tenures: readonly ImpliedTenure[],
  { candidacies, deletions }: Ownership,
  options: ElectionOptions,
): Verdict {
  if (tenures.length === 0)
    return unknown(oneLeader, `the traffic shows no session becoming the owner of ${options.election}`);
  const guarantee = new GuaranteeCheck(oneLeader.name, oneLeader.meaning);
  const withoutGrant = candidacies.filter(
    ({ znode, grants }) => znode === options.election && grants.length === 0,
  );
  guarantee.notChecked("the traffic does not show how they began", withoutGrant.length);
  const overlaps: Overlap[] = [];
  for (const [at, older] of tenures.entries()) {
    const newer = tenures[at + 1];
    const overlap = newer && findOverlap(older, newer, history, options);
    if (overlap !== undefined) overlaps.push(overlap);
    const mayOverlap = newer !== undefined && older.doubtfulZxid >= newer.begin.zxid;
    if (overlap === undefined && mayOverlap)
      guarantee.notChecked("the traffic does not show whether their sessions stepped down");
    else guarantee.checked();
  }

  const verdict = checkOverlaps(guarantee, overlaps, []);
  const eviction = findUncheckedEviction(evictionsIn(deletions, history, options), tenures);
  if (verdict.verdict !== "holds" || eviction === undefined) return verdict;
  const { step, znode } = eviction;
  const detail = `session ${step.session} deleted ${znode} of another session at ${formatZxid(step.zxid)}, and the traffic does not show whether that one stepped down`;
  return { ...verdict, verdict: "unknown", detail };
}

/** The deletions by a session that surely did not own the znode. */
function evictionsIn(
  deletions: readonly OwnerDeletion[],
  history: ZookeeperHistory,
  options: ElectionOptions,
): readonly OwnerDeletion[] {
  const knowsCandidates = candidatesKnown(history, options);
  return deletions.filter(({ step, candidacy }) => {
    const ownerNames = [...(candidacy?.sessions ?? [])];
    if (ownerNames.includes(step.session)) return false;
    // Without its handshake, a session is named after its connection. So two names may mean one session.
    const haveDifferentIds = isSessionId(step.session) && ownerNames.some(isSessionId);
    return knowsCandidates(step) || haveDifferentIds;
  });
}

/** The first eviction after which the evicted session may have acted as the owner beside its successor. */
function findUncheckedEviction(
  evictions: readonly OwnerDeletion[],
  tenures: readonly ImpliedTenure[],
): OwnerDeletion | undefined {
  const byCandidacy = new Map(tenures.map((tenure) => [tenure.candidacy, tenure]));
  return evictions.find(({ step, candidacy }) => {
    const successor = tenures.find(({ begin }) => begin.zxid >= step.zxid);
    if (successor === undefined) return false;
    const evicted = candidacy && byCandidacy.get(candidacy);
    // Without a tenure, the traffic does not even show whether the session knew that it was the owner.
    return evicted === undefined || evicted.doubtfulZxid >= successor.begin.zxid;
  });
}

/**
 * A partial history may lack the end of a session. So a tenure without an end proves nothing, and two tenures
 * overlap only if a response shows that the older one lived on. Three kinds of responses can show that.
 */
function findOverlap(
  older: ImpliedTenure,
  newer: ImpliedTenure,
  { events }: ZookeeperHistory,
  { election, clockErrorMs }: ElectionOptions,
): Overlap | undefined {
  if (older.session === newer.session) return undefined;
  const { served, release } = older;
  const takeover = newer.begin;
  const shownBy = (index: number): Overlap => ({
    older,
    newer,
    end: older.end,
    evidence: { path: election, shownBy: events.at(index) },
  });

  // 1. The older session was still served after the takeover.
  const signOfLife = findSignOfLife(older, takeover.zxid);
  if (signOfLife !== undefined) return shownBy(signOfLife);

  // 2. It asked to delete its znode only after the takeover, by the zxids and by the clocks.
  if (release?.hasPosition === true && release.zxid > takeover.zxid) {
    const latestTakeoverNs = takeover.time + nsPerMs * (clockErrorMs ?? Infinity);
    if (events.timeAt(release.invokedAt) > latestTakeoverNs) return shownBy(release.completedAt);
  }

  // 3. A server of an older epoch kept serving it. Those zxids are all lower, so only clocks can show this.
  const inOlderEpoch = served.filter((reply) => epochOf(reply.zxid) < epochOf(takeover.zxid));
  const servedTimes = inOlderEpoch.map(({ completedAt }) => events.timeAt(completedAt));
  const isSplitBrain = outlastsFailover(servedTimes, takeover.time, clockErrorMs);
  const beganAfterNewerEnded = older.begin.time > (newer.end?.time ?? Infinity);
  if (!isSplitBrain || beganAfterNewerEnded) return undefined;
  return {
    ...shownBy(inOlderEpoch.at(-1)!.completedAt),
    doubt: clockErrorMs === undefined ? "unknown-clocks" : undefined,
  };
}

/**
 * The index of a response which proves that the tenure's session was alive after `zxid`. A later write proves
 * that. A read may have been in flight when the session expired, so it counts only if it was sent after
 * another response had reached `zxid`.
 */
function findSignOfLife({ served }: ImpliedTenure, zxid: number): number | undefined {
  const replies = served.filter((reply) => reply.zxid >= zxid);
  const proof = replies.find((reply) => {
    const isLaterWrite = reply.isWrite && reply.zxid > zxid;
    return isLaterWrite || reply.invokedAt > replies[0]!.completedAt;
  });
  return proof?.completedAt;
}

/**
 * The history with the sessions, waits and claims that its traffic implies (model/recipes/claims.ts), for
 * pictures. An added event follows the one from which it derives and has its index, so the indexes in
 * findings stay valid.
 */
export function withImpliedClaims(events: readonly Event[], options: ElectionOptions): readonly Event[] {
  const history = readEvents(events);
  const { candidacies } = new Ownership(history, options);
  const clients = new Map<string, number>();
  const added: Event[] = [];
  const add = ({ index, time }: Event, draft: ReturnType<typeof claimDraft>): void =>
    void added.push({ ...draft, index, time });

  // Each session becomes a client.
  for (const { sessions, first } of candidacies)
    for (const session of [...sessions].filter((session) => !clients.has(session))) {
      add(first.invocation.read(), clientSessionDraft(clients.size, "session", session));
      clients.set(session, clients.size);
    }

  // A client waits from the first sight of its znode until its first grant.
  for (const { sessions, first, last, grants } of candidacies) {
    if (!sessions.has(first.session)) continue;
    const wait = { process: clientProcess(clients.get(first.session)!), f: "lead", value: null };
    add(first.invocation.read(), { ...wait, type: "invoke" });
    add((grants[0] ?? last).reply.read(), { ...wait, type: grants.length > 0 ? "ok" : "info" });
  }

  // Each tenure becomes a claim. It ends when the next one begins, unless the traffic shows an overlap.
  const tenures = impliedTenures(history, candidacies, options);
  for (const [at, tenure] of tenures.entries()) {
    const { session, znode, begin, end } = tenure;
    const next = tenures[at + 1];
    const isSucceeded =
      next !== undefined &&
      next.begin.index < (end?.index ?? Infinity) &&
      findOverlap(tenure, next, history, options) === undefined;
    const last = isSucceeded ? history.events.at(Math.max(begin.index, next.begin.index)) : end;
    add(begin, claimDraft(clients.get(session)!, { znode }));
    if (last !== undefined) add(last, claimDraft(clients.get(session)!, undefined));
  }
  return [...events, ...added].sort((a, b) => a.index - b.index);
}
