import { type Guarantee, oneLeader } from "../../../model/recipes/index.ts";
import { formatZxid } from "../../../model/zxid.ts";
import { omitUndefined, withPrevious } from "../../support/collections.ts";
import { checkOverlaps } from "../recipes/holders.ts";
import type { Overlap } from "../recipes/overlaps.ts";
import { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { checkGuardedWrites } from "./guarded-writes.ts";
import { candidatesKnown, isSessionId } from "./known-sessions.ts";
import { findOverlap } from "./overlaps.ts";
import { type ElectionOptions, type OwnerDeletion, type Ownership, traceOwnership } from "./ownership.ts";
import { type ImpliedTenure, impliedTenures } from "./tenures.ts";

/*
 * A *candidacy* is one life of an ephemeral znode in the election. A *grant* is a response that tells its
 * session that it is the owner, and a *tenure* is the time for which the session then acts as the owner. In
 * an *eviction*, another session deletes the owner's znode, so the owner may not know that it is deposed.
 */

/** Checks an application's election or lock by its traffic, which may be partial (docs/captures.md). */
export function checkElection(history: ZookeeperHistory, options: ElectionOptions): readonly Verdict[] {
  const { election, guards = [] } = options;
  const ownership = traceOwnership(history, options);
  if (ownership.candidacies.length === 0) {
    const detail = `the traffic shows no ephemeral znode ${election}, and no sequential child of it; does the path lack a chroot?`;
    return [unknown(oneLeader, detail)];
  }

  const tenures = impliedTenures(history, ownership.candidacies, options);
  // The page needs these to draw who leads.
  const { hasAllRequests = false, clockErrorMs } = options;
  const evidence = omitUndefined({ election, hasAllRequests, clockErrorMs });
  const owners = { ...checkOwners(history, tenures, ownership, options), evidence };
  if (guards.length > 0) return [owners, checkGuardedWrites(history, ownership, options)];
  if (owners.verdict !== "holds") return [owners];

  const detail = `${owners.detail}; without --guards, it is not checked who acts as the leader`;
  return [{ ...owners, detail }];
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
    // `doubtfulZxid` is the newest zxid at which a session was served while we cannot tell whether it still
    // believed that it was the owner. If the next tenure had begun by then, an overlap is possible but
    // unproven.
    const mayOverlap = older.doubtfulZxid >= newer.begin.zxid;
    if (overlap === undefined && mayOverlap)
      guarantee.notChecked("the traffic does not show whether their sessions stepped down");
    else guarantee.checked();
  }
  // The last tenure has no successor that it could overlap.
  guarantee.checked();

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
    // If we know all candidates of the deleting session, this znode is not among them.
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
