import type { Blame } from "../../../model/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { blameOneOf, unknownBlame } from "../../blame.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import { asKind } from "../../sentences/index.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { type Contradiction, isPredictable, isServerManaged } from "../replay/step-replayer.ts";
import { forEachStat } from "../replay/implied-transactions.ts";
import type { KnownWrites } from "../replay/known-writes.ts";
import type { ReplayResult } from "../replay/replay.ts";
import { noWitness } from "../replay/state.ts";
import { SuspectServers } from "../replay/suspects.ts";
import type { WritesByZxid } from "../replay/writes-by-zxid.ts";
import { referTo } from "./describe.ts";
import { describeUnwritten, findUnwrittenData, type UnwrittenData } from "./unwritten-data.ts";

/**
 * The *replay* has executed the history on a model of the tree, in the order of the zxids. This reports what
 * it could not explain:
 *
 * - a *contradiction*: a response differs from the replayed tree;
 * - *unwritten data*: a read shows something that no client has sent;
 * - an *unrequested change*: an event shows a transaction for which there is no request.
 *
 * The replay has to guess where unanswered writes took effect. A finding is *doubtful* if some guesses were
 * not tried. Unwritten data are never doubtful, because no guess could explain them.
 */
export function reportReplay(
  history: ZookeeperHistory,
  replay: ReplayResult,
  known: KnownWrites,
  guarantees: TreeGuarantees,
): void {
  const { contradictions, unrequested, attempts } = replay;
  if (contradictions.length === 0 && unrequested.length === 0) return;
  const shown = observedMultiParts(history.steps, replay.acknowledged);
  const keyOf = ({ step, path }: UnwrittenData): string => `${step.invokedAt} ${path}`;
  const unwritten = new Map(findUnwrittenData(history).map((read) => [keyOf(read), read]));
  const suspects = new SuspectServers();
  for (const found of contradictions) {
    const contradiction = { ...found, because: found.because ?? lastWriteOf(found, known, history) };
    const report = reportContradiction(contradiction);
    const doubt = found.isDoubtful ? { attempts } : undefined;
    const observation: BrokenGuarantee = unwritten.has(keyOf(found))
      ? asKind("unwritten-data", report)
      : { ...report, blame: blameContradiction(found, history, suspects), doubt };
    unwritten.delete(keyOf(found));
    for (const guarantee of selectChecks(contradiction, guarantees, shown)) guarantee.broken(observation);
    suspects.add(found);
  }

  // The tree has adopted the first of several equal wrong responses, so the others do not contradict it.
  for (const read of unwritten.values()) guarantees.reads.broken(describeUnwritten(read));

  for (const { change, isDoubtful } of unrequested) {
    const { path, zxid, type, seenAt } = change;
    const at = new EventReference(history.events, seenAt);
    guarantees.reads.broken({
      kind: "unrequested-change",
      details: { shownBy: at.place, zxid, path, type },
      at,
      blame: blameOneOf([at.read().server, ...suspects.forPath(path)]),
      path,
      zxid,
      doubt: isDoubtful ? { attempts } : undefined,
    });
  }
}

/**
 * The leader decides the result of a write, and the history does not say who led. For a read, either its
 * server is wrong or the replayed tree is. The tree has learned from the `witness` event, and has adopted
 * the earlier wrong responses of the `suspects`.
 */
function blameContradiction(
  { step, path, witness }: Contradiction,
  { events }: ZookeeperHistory,
  suspects: SuspectServers,
): Blame {
  if (step.isWrite) return unknownBlame;
  const witnesses = witness === noWitness ? [] : [events.at(witness).server];
  return blameOneOf([step.server, ...witnesses, ...suspects.forPath(path)]);
}

/**
 * Counts a step for the guarantees that it exercises. Transactions below `floor` may be older than the
 * history.
 */
export function countCases(
  step: Step,
  floor: Zxid,
  { reads, writes, multi, ephemerals }: TreeGuarantees,
): void {
  if (step.readsTree && step.isAnswered) {
    if (isServerManaged(step.path))
      reads.count("compared with their own Stat only, as servers write them without a transaction");
    if (step.zxid >= floor) reads.checked();
    else if (step.zxid > 0) reads.count("older than the first write");
    else reads.notChecked("their replies have no zxid");
  }
  if (step.op === "multi" && step.hasPosition) multi.checked();
  if (step.hasPosition && !isPredictable(step)) writes.notChecked("a quota or a setting has refused them");
  if (step.outcome !== "ok") return;
  if (step.createsEphemeral) ephemerals.checked();
  else if (step.op === "multi")
    ephemerals.checked(
      step.operations.filter((part) => part.op === "create" && part.mode.startsWith("ephemeral")).length,
    );
}

/** The write that a response contradicts if its node is gone: the deletion, or the end of the session. */
function lastWriteOf(
  { step, path, ephemeralOwner }: Contradiction,
  known: KnownWrites,
  { closings }: ZookeeperHistory,
): Step | undefined {
  const last = known.lastUpTo(path, step.zxid)?.step;
  const closing = closings.find(({ session, outcome }) => session === ephemeralOwner && outcome === "ok");
  return closing !== undefined && closing.zxid > (last?.zxid ?? 0) ? closing : last;
}

/** The guarantees that the replay checks. */
export interface TreeGuarantees {
  readonly writes: GuaranteeCheck;
  readonly reads: GuaranteeCheck;
  readonly multi: GuaranteeCheck;
  readonly ephemerals: GuaranteeCheck;
}

/** For each multi, by its zxid: the paths that reads have shown as the multi left them. */
function observedMultiParts(
  steps: readonly Step[],
  acknowledged: WritesByZxid,
): ReadonlyMap<Zxid, ReadonlySet<string>> {
  const shown = new Map<Zxid, Set<string>>();
  for (const step of steps) {
    if (step.isWrite || step.outcome !== "ok") continue;
    forEachStat(step, (path, stat) => {
      if (acknowledged.at(stat.mzxid)?.op !== "multi") return;
      const paths = shown.get(stat.mzxid);
      if (paths === undefined) shown.set(stat.mzxid, new Set([path]));
      else paths.add(path);
    });
  }
  return shown;
}

/**
 * The guarantees that an unexplained response breaks: that of its operation, and that of the znode in
 * question.
 */
function selectChecks(
  { step, path, because, ephemeralOwner }: Contradiction,
  all: TreeGuarantees,
  shown: ReadonlyMap<Zxid, ReadonlySet<string>>,
): GuaranteeCheck[] {
  const broken = [step.isWrite ? all.writes : all.reads];
  // A multi is not atomic if this part of it is missing, and a read has shown another part.
  const shownParts = because?.op === "multi" ? [...(shown.get(because.zxid) ?? [])] : [];
  if (step.op === "multi" || shownParts.some((other) => other !== path)) broken.push(all.multi);
  if (ephemeralOwner !== undefined) broken.push(all.ephemerals);
  return broken;
}

function reportContradiction({ kind, step, path, expected, found, because }: Contradiction): BrokenGuarantee {
  const given = because === undefined || because === step ? undefined : referTo(because);
  return {
    kind,
    details: { case: "contradiction", operation: referTo(step), path, expected, found, given },
    at: step.reply,
    with: [step.invocation, because?.invocation, because?.completion],
    path,
  };
}
