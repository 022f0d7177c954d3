import { unknownBlame } from "../../verdicts/blame.ts";
import { type BrokenGuarantee, GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { buildTimeline } from "../zookeeper/walk/timeline.ts";
import { referTo } from "../zookeeper/history/describe.ts";
import { candidatesKnown, isSessionId } from "./known-sessions.ts";
import {
  type SeenCandidacy,
  type ElectionOptions,
  type GuardedWrite,
  type Ownership,
  isWithin,
} from "./ownership.ts";

/*
 * A *candidate* is a znode by which a session competes for an election or a lock. The session with the lowest
 * candidate is the *owner*, and only the owner may write the *guarded* znodes.
 *
 * Captured traffic may lack requests and session ids. So a write can look wrong only because we have missed
 * the writer's candidate, or the deletion of a lower one. `Standing` says how much the traffic proves.
 */

type Standing =
  | "owner"
  /** The writer surely had no candidate at that zxid, or another one surely came first. */
  | "not-owner"
  /** All that we saw speaks against the writer, but unseen requests could excuse it. */
  | "seemingly-not-owner"
  | "unknown";

/**
 * Checks that every guarded write comes from the owner. A *guard* is a znode in `options.guards`, which
 * stands for its whole subtree.
 */
export function checkGuardedWrites(
  history: ZookeeperHistory,
  { writes, candidacies }: Ownership,
  options: ElectionOptions,
): Verdict {
  const { election, guards = [] } = options;
  const guarantee = new GuaranteeCheck(
    "guarded-writes",
    "Only the owner of an election or a lock writes what it guards.",
  );
  const standingAt = standingTest(history, candidacies, options);
  const written = new Set<string>();
  for (const write of writes) {
    const isFirst = !written.has(write.path);
    written.add(write.path);
    const standing = standingAt(write);
    if (standing === "owner") {
      guarantee.checked();
    } else if (preparesLayout(write.step, candidacies) || (write.isSetup && isFirst)) {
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
  const unanswered = history.open
    .flatMap(writesOf)
    .filter(({ path }) => !isWithin(path, election) && guards.some((root) => isWithin(path, root)));
  guarantee.notChecked("they were not answered", unanswered.length);

  const verdict = guarantee.verdict(`only the owner of ${election} writes`, "writes");
  // A guard without any write turns `holds` into `unknown`, even if the writes of other guards were right.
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
    const { step, lowest, writerCandidacy } = write;
    // The lowest candidate blocks the writer only if it still existed.
    const isBehind = lowest !== undefined && existsAt(lowest, step);
    if (knowsCandidates(step)) return writerCandidacy === undefined || isBehind;
    // The writer may have unseen candidates, so only two different session ids are proof.
    return isBehind && ownerId(write) !== undefined && isSessionId(step.session);
  };

  return (write) => {
    const { step, lowest, isLowestSurelyFirst, writerCandidacy } = write;
    const hasLowest = lowest !== undefined && writerCandidacy === lowest;
    if (hasLowest) return isLowestSurelyFirst ? "owner" : "unknown";
    if (isSurelyNotOwner(write)) return "not-owner";

    // If the owner's session or the writer's is unknown, they may be the same.
    const isOwnerUnknown = lowest?.sessions.size === 0;
    const isWriterUnknown = !isSessionId(step.session) && !competitors.has(step.session);
    return isOwnerUnknown || isWriterUnknown ? "unknown" : "seemingly-not-owner";
  };
}

/** The id of the session that owned the election at a write, if the traffic shows it. */
function ownerId({ lowest, isLowestSurelyFirst }: GuardedWrite): string | undefined {
  return isLowestSurelyFirst ? [...(lowest?.sessions ?? [])].find(isSessionId) : undefined;
}

/** True if a session creates an empty persistent znode before it becomes a candidate. */
function preparesLayout(
  { op, mode, data, session, zxid }: Step,
  candidacies: readonly SeenCandidacy[],
): boolean {
  if (op !== "create" || mode !== "persistent" || data) return false;
  const joinZxid = candidacies.find(({ sessions }) => sessions.has(session))?.czxid;
  // A session that is never seen to join gets no such excuse.
  return joinZxid !== undefined && zxid < joinZxid;
}

function reportWrite(write: GuardedWrite, election: string): BrokenGuarantee {
  const { step, path, lowest, writerCandidacy } = write;
  return {
    kind: "unguarded-write",
    details: { write: referTo(step), session: step.session, guarded: path, election, owner: ownerId(write) },
    path: election,
    at: step.reply,
    with: [
      step.invocation,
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
): (candidacy: SeenCandidacy, write: Step) => boolean {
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
