import { unknownBlame } from "../blame.ts";
import { type BrokenGuarantee, GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { HistoryFacts } from "../zookeeper/partial/facts.ts";
import { referTo } from "../zookeeper/guarantees/describe.ts";
import { candidatesKnown, isSessionId } from "./known-sessions.ts";
import {
  type SeenCandidacy,
  type ElectionOptions,
  type GuardedWrite,
  type Ownership,
  isWithin,
} from "./ownership.ts";

/**
 * A guarded write is a violation if its session surely had no candidate at that zxid, or if another one
 * surely came first.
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
  const knowsCandidates = candidatesKnown(history, options);
  const existsAt = existenceTest(history, options);
  const competitors = new Set(candidacies.flatMap(({ sessions }) => [...sessions]));
  for (const write of writes) {
    const { step, isSetup, lowest, isPlaced, writerCandidacy } = write;
    const isFirst = writerCandidacy !== undefined && writerCandidacy === lowest;
    const isBehind = !isFirst && lowest !== undefined && existsAt(lowest, step);
    // If the writer may have unseen candidates, only two different session ids prove a violation.
    const hasOtherOwner = isBehind && ownerId(write) !== undefined && isSessionId(step.session);
    const isProven = knowsCandidates(step) ? writerCandidacy === undefined || isBehind : hasOtherOwner;
    const isWriterKnown = isSessionId(step.session) || competitors.has(step.session);
    // If the owner's session or the writer's is unknown, they may be the same.
    const mayOwn = isFirst || lowest?.sessions.size === 0 || !isWriterKnown;

    if (isFirst && isPlaced) guarantee.checked();
    else if (preparesLayout(step, candidacies))
      guarantee.notChecked("a candidate may create empty znodes before it joins");
    else if (isSetup) guarantee.notChecked("anybody may create the guarded znode");
    else if (!isProven && mayOwn)
      guarantee.notChecked("the traffic does not show whether the writer was the owner");
    else {
      guarantee.checked();
      guarantee.broken({ ...reportWrite(write, election), doubt: isProven ? undefined : "unseen-requests" });
    }
  }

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

/** The id of the session that owned the election at a write, if the traffic shows it. */
function ownerId({ lowest, isPlaced }: GuardedWrite): string | undefined {
  return isPlaced ? [...(lowest?.sessions ?? [])].find(isSessionId) : undefined;
}

/** True if a session creates an empty persistent znode before it becomes a candidate. */
function preparesLayout(
  { op, mode, data, session, zxid }: Step,
  candidacies: readonly SeenCandidacy[],
): boolean {
  if (op !== "create" || mode !== "persistent" || data) return false;
  return zxid < (candidacies.find(({ sessions }) => sessions.has(session))?.czxid ?? 0);
}

function reportWrite(write: GuardedWrite, election: string): BrokenGuarantee {
  const { step, path, lowest, writerCandidacy } = write;
  return {
    kind: "unguarded-write",
    details: { write: referTo(step), session: step.session, guarded: path, election, owner: ownerId(write) },
    path: election,
    at: step.reply,
    with: [step.invocation, writerCandidacy?.first.reply, lowest?.first.reply, lowest?.last.reply],
    blame: unknownBlame,
  };
}

/** Whether a candidate that was not known to be gone at a write surely existed then. */
function existenceTest(
  history: ZookeeperHistory,
  { hasAllRequests }: ElectionOptions,
): (candidacy: SeenCandidacy, write: Step) => boolean {
  const facts = new HistoryFacts(history, []);
  const writes = history.positioned.filter(({ outcome, op }) => outcome === "ok" && op !== "closeSession");
  const aliveAt = new Map(writes.map(({ session, zxid }) => [session, zxid]));
  const maybeDeleted = new Set(history.open.flatMap(writesOf).map(({ path }) => path));
  return ({ znode, last, sessions }, { zxid }) => {
    // It was seen later, or no unknown transaction can have deleted it since it was last seen.
    if (last.zxid >= zxid || facts.knowsAll(last.zxid, zxid)) return true;
    // A missing or unanswered request may have deleted it.
    if (hasAllRequests !== true || maybeDeleted.has(znode)) return false;
    // That leaves the end of its session, which a later success of that session rules out.
    return [...sessions].some((session) => (aliveAt.get(session) ?? 0) > zxid);
  };
}
