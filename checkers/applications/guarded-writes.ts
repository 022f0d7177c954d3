import { unknownBlame } from "../blame.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { HistoryFacts } from "../zookeeper/partial/facts.ts";
import { referTo } from "../zookeeper/guarantees/describe.ts";
import { candidatesKnown, isId } from "./known-sessions.ts";
import { type SeenCandidacy, type ElectionOptions, type Ownership, isWithin } from "./ownership.ts";

/** A guarded write is a violation if its session surely had no candidate at that zxid, or if another one surely came first. */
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
  const [knowsCandidates, existsAt] = [candidatesKnown(history, options), existence(history, options)];
  const competitors = new Set(candidacies.flatMap(({ sessions }) => [...sessions]));
  const preparesLayout = ({ op, mode, data, session, zxid }: Step): boolean =>
    op === "create" &&
    mode === "persistent" &&
    !data &&
    zxid < (candidacies.find(({ sessions }) => sessions.has(session))?.czxid ?? 0);
  for (const { step, path, isSetup, lowest, isPlaced, own } of writes) {
    const isFirst = own !== undefined && own === lowest;
    const owner = [...(lowest?.sessions ?? [])].find(isId);
    const isBehind = !isFirst && lowest !== undefined && existsAt(lowest, step);
    const isProven = knowsCandidates(step)
      ? own === undefined || isBehind
      : isBehind && isPlaced && owner !== undefined && isId(step.session);
    const mayOwn =
      isFirst || lowest?.sessions.size === 0 || !(isId(step.session) || competitors.has(step.session));
    if (isFirst && isPlaced) guarantee.checked();
    else if (preparesLayout(step))
      guarantee.notChecked("a candidate may create empty znodes before it joins");
    else if (isSetup) guarantee.notChecked("anybody may create the guarded znode");
    else if (!isProven && mayOwn)
      guarantee.notChecked("the traffic does not show whether the writer was the owner");
    else {
      guarantee.checked();
      guarantee.broken({
        kind: "unguarded-write",
        details: {
          write: referTo(step),
          session: step.session,
          guarded: path,
          election,
          owner: isPlaced ? owner : undefined,
        },
        path: election,
        at: step.reply,
        with: [step.invocation, own?.first.reply, lowest?.first.reply, lowest?.last.reply],
        blame: unknownBlame,
        doubt: isProven ? undefined : "unseen-requests",
      });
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

/** Whether a candidate that was not known to be gone at a write surely existed then. */
function existence(
  history: ZookeeperHistory,
  { hasAllRequests }: ElectionOptions,
): (candidacy: SeenCandidacy, write: Step) => boolean {
  const facts = new HistoryFacts(history, []);
  const writes = history.positioned.filter(({ outcome, op }) => outcome === "ok" && op !== "closeSession");
  const aliveAt = new Map(writes.map(({ session, zxid }) => [session, zxid]));
  const maybeDeleted = new Set(history.open.flatMap(writesOf).map(({ path }) => path));
  return ({ znode, last, sessions }, { zxid }) =>
    last.zxid >= zxid ||
    facts.knowsAll(last.zxid, zxid) ||
    (hasAllRequests === true &&
      !maybeDeleted.has(znode) &&
      [...sessions].some((each) => (aliveAt.get(each) ?? 0) > zxid));
}
