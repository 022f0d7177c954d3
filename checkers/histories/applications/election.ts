import { formatZxid } from "../../../model/zxid.ts";
import { omitUndefined, withPrevious } from "../../support/collections.ts";
import { type Overlap, checkOverlaps } from "../recipes/holders.ts";
import type { BrokenGuarantee } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import {
  type ElectionOptions,
  type GuardedWrite,
  guardableWritesOf,
  type OwnerDeletion,
  type Ownership,
  type SeenCandidacy,
  candidatesKnown,
  isWithin,
  traceOwnership,
} from "./ownership.ts";
import { type ImpliedTenure, findOverlap, impliedTenures } from "./tenures.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { isSessionId, type ZnodeCall } from "../zookeeper/history/calls.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import { buildTimeline } from "../zookeeper/scan/timeline.ts";
import { referTo } from "../zookeeper/history/describe.ts";
import { beginCheck, declared } from "../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";
import { findLostUpdates } from "./lost-updates.ts";

/** Checks an application's election or lock by its traffic, which may be partial (docs/captures.md). */
export function checkElection(history: ZookeeperHistory, options: ElectionOptions): readonly Verdict[] {
  const { election, guards = [] } = options;
  const ownership = traceOwnership(history, options);
  if (ownership.candidacies.length === 0) {
    const detail = `the traffic shows no ephemeral znode ${election}, and no sequential child of it; does the path lack a chroot?`;
    return [unknownLeader(detail)];
  }

  const tenures = impliedTenures(history, ownership.candidacies, options);
  // The page needs these to draw who leads.
  const { hasAllRequests = false, clockErrorMs } = options;
  const evidence = omitUndefined({ election, hasAllRequests, clockErrorMs });
  const owners = { ...checkOwners(history, tenures, ownership, options), evidence };
  if (guards.length > 0) return [owners, checkGuardedWrites(history, ownership, options)];
  if (owners.verdict !== "holds" || owners.vacuous === true) return [owners];

  const detail = `${owners.detail}; without --guards, it is not checked who acts as the leader`;
  return [{ ...owners, detail }];
}

function unknownLeader(detail: string): Verdict {
  const coverage = { examined: 0, skipped: 0 };
  return conclude({
    ...declared("OneLeader"),
    failure: undecided(detail),
    detail,
    covered: 0,
    findings: [],
    coverage,
  });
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
    return unknownLeader(`the traffic shows no session becoming the owner of ${options.election}`);
  const guarantee = beginCheck("OneLeader");
  // If the election is a single znode, every candidacy was the owner. Without a grant it has no tenure, so
  // the loop below would miss it. In a queue, a candidacy without a grant may only have waited.
  const withoutGrant = candidacies.filter(
    ({ znode, grants }) => znode === options.election && grants.length === 0,
  );
  guarantee.notChecked("the traffic does not show how they began", withoutGrant.length);

  const overlaps: Overlap[] = [];
  for (const { previous: older, current: newer } of withPrevious(tenures)) {
    const overlap = findOverlap(older, newer, history, options);
    if (overlap !== undefined) overlaps.push(overlap);
    else if (older.session !== newer.session) {
      const late = older.ownerResponses.filter(({ zxid }) => zxid >= newer.begin.zxid);
      guarantee.tolerate("reads in flight at a takeover", late.length);
    }
    const mayOverlap = older.doubtfulZxid >= newer.begin.zxid;
    if (overlap === undefined && mayOverlap)
      guarantee.notChecked("the traffic does not show whether their sessions stepped down");
    else guarantee.checked();
  }
  // The last tenure has no successor that it could overlap.
  guarantee.checked();

  // A session that is refused the single znode of an election is a candidate too.
  const refused = history.answered.filter(({ op, path }) => op === "create" && path === options.election);
  const sessions = new Set([
    ...candidacies.flatMap((candidacy) => [...candidacy.sessions]),
    ...refused.map(({ session }) => session),
  ]);
  // The traffic need not show the session of a candidate.
  const hasRival =
    sessions.size > 1 || (candidacies.length > 1 && candidacies.some((each) => each.sessions.size === 0));
  if (!hasRival) guarantee.covered(0);

  const verdict = checkOverlaps(guarantee, overlaps, []);
  const eviction = findUncheckedEviction(evictionsIn(deletions, history, options), tenures);
  if (verdict.verdict !== "holds" || eviction === undefined) return verdict;
  const { call, znode } = eviction;
  const detail = `session ${call.session} deleted ${znode} of another session at ${formatZxid(call.zxid)}, and the traffic does not show whether that one stepped down`;
  return { ...verdict, verdict: "unknown", detail };
}

/** The deletions by a session that surely did not own the znode. The owner may not know of them. */
function evictionsIn(
  deletions: readonly OwnerDeletion[],
  history: ZookeeperHistory,
  options: ElectionOptions,
): readonly OwnerDeletion[] {
  const knowsCandidates = candidatesKnown(history, options);
  return deletions.filter(({ call, candidacy }) => {
    const ownerNames = [...(candidacy?.sessions ?? [])];
    if (ownerNames.includes(call.session)) return false;
    // Without its handshake, a session is named after its connection. So two names may mean one session.
    const haveDifferentIds = isSessionId(call.session) && ownerNames.some(isSessionId);
    // If we know all candidates of the deleting session, this znode is not among them.
    return knowsCandidates(call) || haveDifferentIds;
  });
}

/** The first eviction after which the evicted session may have acted as the owner beside its successor. */
function findUncheckedEviction(
  evictions: readonly OwnerDeletion[],
  tenures: readonly ImpliedTenure[],
): OwnerDeletion | undefined {
  const byCandidacy = new Map(tenures.map((tenure) => [tenure.candidacy, tenure]));
  return evictions.find(({ call, candidacy }) => {
    const successor = tenures.find(({ begin }) => begin.zxid >= call.zxid);
    if (successor === undefined) return false;
    const evicted = candidacy && byCandidacy.get(candidacy);
    // Without a tenure, the traffic does not even show whether the session knew that it was the owner.
    return evicted === undefined || evicted.doubtfulZxid >= successor.begin.zxid;
  });
}

/*
 * Captured traffic may lack requests and session ids. So a write can look wrong only because we have missed
 * the writer's candidate, or the deletion of a lower one. `Standing` says how much the traffic proves.
 */

type Standing =
  | "owner"
  /** The writer surely had no candidate at that zxid, or another one surely came first. */
  | "not-owner"
  /** The evidence implicates the writer, but unseen requests could excuse it. */
  | "seemingly-not-owner"
  | "unknown";

/**
 * Checks that every guarded write comes from the owner. A *guard* is a znode in `options.guards`, which
 * stands for its whole subtree.
 */
function checkGuardedWrites(
  history: ZookeeperHistory,
  { writes, candidacies }: Ownership,
  options: ElectionOptions,
): Verdict {
  const { election, guards = [] } = options;
  const guarantee = beginCheck("guarded-writes");
  const standingAt = standingTest(history, candidacies, options);
  const written = new Set<string>();
  for (const write of writes) {
    const isFirst = !written.has(write.path);
    written.add(write.path);
    const standing = standingAt(write);
    if (standing === "owner") {
      guarantee.checked();
    } else if (preparesLayout(write.call, candidacies) || (write.isSetup && isFirst)) {
      guarantee.notChecked("they only set up the znodes");
      guarantee.tolerate("creates by others than the owner");
    } else if (standing === "unknown") {
      guarantee.notChecked("the traffic does not show whether the writer was the owner");
    } else {
      const doubt = standing === "not-owner" ? undefined : "unseen-requests";
      guarantee.checked();
      guarantee.broken({ ...reportWrite(write, election), doubt });
    }
  }
  for (const update of findLostUpdates(history, writes, options)) guarantee.broken(update);
  const unanswered = history.open
    .flatMap(guardableWritesOf)
    .filter(({ path }) => !isWithin(path, election) && guards.some((root) => isWithin(path, root)));
  guarantee.notChecked("they were not answered", unanswered.length);

  const verdict = guarantee.verdict(`only the owner of ${election} writes`, "writes");
  const unwritten = guards.find((root) => !writes.some(({ path }) => isWithin(path, root)));
  if (verdict.verdict !== "holds" || unwritten === undefined) return verdict;
  return {
    ...verdict,
    verdict: "unknown",
    vacuous: false,
    detail: `the traffic shows no write of ${unwritten}`,
  };
}

/**
 * Returns a function that gives the standing of a write's session at the zxid of that write. The first case
 * that fits decides:
 *
 *     the writer has the lowest known candidate   owner; unknown if an unseen candidate may be before it
 *     there is proof against the writer           not-owner
 *     the owner may be the writer's session       unknown
 *     otherwise                                   seemingly-not-owner
 */
function standingTest(
  history: ZookeeperHistory,
  candidacies: readonly SeenCandidacy[],
  options: ElectionOptions,
): (write: GuardedWrite) => Standing {
  const knowsCandidates = candidatesKnown(history, options);
  const existsAt = existenceTest(history, options);
  const competitors = new Set(candidacies.flatMap(({ sessions }) => [...sessions]));

  /** For a writer that is not known to have the lowest candidate. */
  const isSurelyNotOwner = (write: GuardedWrite): boolean => {
    const { call, lowest, writerCandidacy } = write;
    // The lowest candidate blocks the writer only if it still existed.
    const isBehind = lowest !== undefined && existsAt(lowest, call);
    if (knowsCandidates(call)) return writerCandidacy === undefined || isBehind;
    // The writer may have unseen candidates, so only two different session ids are proof.
    return isBehind && ownerId(write) !== undefined && isSessionId(call.session);
  };

  return (write) => {
    const { call, lowest, isLowestSurelyFirst, writerCandidacy } = write;
    const hasLowest = lowest !== undefined && writerCandidacy === lowest;
    if (hasLowest) return isLowestSurelyFirst ? "owner" : "unknown";
    if (isSurelyNotOwner(write)) return "not-owner";

    // If the owner's session or the writer's is unknown, they may be the same.
    const isOwnerUnknown = lowest?.sessions.size === 0;
    const isWriterUnknown = !isSessionId(call.session) && !competitors.has(call.session);
    return isOwnerUnknown || isWriterUnknown ? "unknown" : "seemingly-not-owner";
  };
}

/** The id of the session that owned the election at a write, if the traffic shows it. */
function ownerId({ lowest, isLowestSurelyFirst }: GuardedWrite): string | undefined {
  return isLowestSurelyFirst ? [...(lowest?.sessions ?? [])].find(isSessionId) : undefined;
}

function preparesLayout(
  { op, mode, data, session, zxid }: ZnodeCall,
  candidacies: readonly SeenCandidacy[],
): boolean {
  if (op !== "create" || mode !== "persistent" || data) return false;
  const joinZxid = candidacies.find(({ sessions }) => sessions.has(session))?.czxid;
  // A session that is never seen to join gets no such excuse.
  return joinZxid !== undefined && zxid < joinZxid;
}

function reportWrite(write: GuardedWrite, election: string): BrokenGuarantee {
  const { call, path, lowest, writerCandidacy } = write;
  return {
    kind: "unguarded-write",
    details: { write: referTo(call), session: call.session, guarded: path, election, owner: ownerId(write) },
    path: election,
    at: call.reply,
    with: [
      call.invocation,
      writerCandidacy?.firstSighting.reply,
      lowest?.firstSighting.reply,
      lowest?.lastSighting.reply,
    ],
    blame: unknownBlame,
  };
}

/**
 * Returns a test for whether a candidate surely existed at a write. The candidate must have been created
 * before the write, and must not be known to be gone by then.
 */
function existenceTest(
  history: ZookeeperHistory,
  { hasAllRequests }: ElectionOptions,
): (candidacy: SeenCandidacy, write: ZnodeCall) => boolean {
  const { gaps } = buildTimeline(history, false);
  const writes = history.writesWithZxid.filter(
    ({ outcome, op }) => outcome === "ok" && op !== "closeSession",
  );
  // By session: the zxid of its last successful write, because later entries replace earlier ones.
  const aliveAt = new Map(writes.map(({ session, zxid }) => [session, zxid]));
  const maybeDeleted = new Set(history.open.flatMap(writesOf).map(({ path }) => path));
  return ({ znode, lastSighting, sessions }, { zxid }) => {
    // It was seen later, or no unknown transaction can have deleted it since it was last seen.
    if (lastSighting.zxid >= zxid || gaps.eraAt(lastSighting.zxid) === gaps.eraAt(zxid)) return true;
    // A missing or unanswered request may have deleted it.
    if (hasAllRequests !== true || maybeDeleted.has(znode)) return false;
    // That leaves the end of its session, which a later success of that session rules out.
    return [...sessions].some((session) => (aliveAt.get(session) ?? 0) > zxid);
  };
}
