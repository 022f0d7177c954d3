import type { Blame } from "../../../model/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { blameOneOf, unknownBlame } from "../../blame.ts";
import { getOrCreate } from "../../collections.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import { asKind } from "../../sentences/index.ts";
import { hasZxid } from "../../zxids.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import { isServerManaged } from "../history/server-managed.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { type Contradiction, isPredictable } from "../replay/step-replayer.ts";
import type { KnownWrites } from "../replay/known-writes.ts";
import type { ReplayResult } from "../replay/replay.ts";
import { RivalResponses } from "../replay/rival-responses.ts";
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
  knownWrites: KnownWrites,
  guarantees: TreeGuarantees,
): void {
  const { contradictions, unrequested, attempts } = replay;
  if (contradictions.length === 0 && unrequested.length === 0) return;
  const shownMultiParts = observedMultiParts(history.steps, replay.acknowledged);
  const keyOf = ({ step, path }: UnwrittenData): string => `${step.invokedAt} ${path}`;
  const unwritten = new Map(findUnwrittenData(history).map((read) => [keyOf(read), read]));
  const suspects = new SuspectServers();
  const rivals = new RivalResponses(history.answered);
  for (const original of contradictions) {
    const contradiction = {
      ...original,
      because: original.because ?? lastWriteOf(original, knownWrites, history),
      rival: rivals.find(original),
    };
    const report = reportContradiction(contradiction);
    const doubt = contradiction.isDoubtful ? { attempts } : undefined;
    // A read of unwritten data may also be a contradiction, and must be reported only once. So it is removed
    // from `unwritten`, whose remaining entries are reported after this loop.
    const showsUnwrittenData = unwritten.delete(keyOf(contradiction));
    const violation: BrokenGuarantee = showsUnwrittenData
      ? asKind("unwritten-data", report)
      : { ...report, blame: blameContradiction(contradiction, history, suspects), doubt };

    for (const guarantee of selectChecks(contradiction, guarantees, shownMultiParts))
      guarantee.broken(violation);
    // The replayed tree has adopted this wrong response, so its server may be the cause of later
    // contradictions.
    suspects.add(original);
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

interface ReportedContradiction extends Contradiction {
  /** A later response that may be the wrong one instead. */
  readonly rival: Step | undefined;
}

/**
 * The leader decides the result of a write, and the history does not say who led. For a read, either its
 * server is wrong or the replayed tree is. Three kinds of servers can have misled the tree:
 * - that of the `witness`, the event from which the replay took the znode's state;
 * - that of the `rival`, a later response that conflicts with this one;
 * - the `suspects`, whose earlier wrong responses the tree has adopted.
 */
function blameContradiction(
  { step, path, witness, rival }: ReportedContradiction,
  { events }: ZookeeperHistory,
  suspects: SuspectServers,
): Blame {
  if (step.isWrite) return unknownBlame;
  const witnesses = witness === noWitness ? [] : [events.at(witness).server];
  if (rival !== undefined) witnesses.push(rival.server);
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
  if (step.readsTree && step.isAnswered) countRead(step, floor, reads);
  if (step.op === "multi" && step.hasOwnZxid) multi.checked();
  if (step.hasOwnZxid && !isPredictable(step)) writes.notChecked("a quota or a setting has refused them");
  if (step.outcome === "ok") countEphemerals(step, ephemerals);
}

function countRead(step: Step, floor: Zxid, reads: GuaranteeCheck): void {
  if (isServerManaged(step.path))
    reads.count("compared with their own Stat only, as servers write them without a transaction");

  if (step.zxid >= floor) reads.checked();
  else if (hasZxid(step)) reads.count("older than the first write");
  else reads.notChecked("their replies have no zxid");
}

function countEphemerals(step: Step, ephemerals: GuaranteeCheck): void {
  if (step.createsEphemeral) ephemerals.checked();
  if (step.op !== "multi") return;
  const creates = step.operations.filter((part) => part.op === "create" && part.mode.startsWith("ephemeral"));
  ephemerals.checked(creates.length);
}

/** The write that a response contradicts if its node is gone: the deletion, or the end of the session. */
function lastWriteOf(
  { step, path, ephemeralOwner }: Contradiction,
  knownWrites: KnownWrites,
  { closings }: ZookeeperHistory,
): Step | undefined {
  const last = knownWrites.lastUpTo(path, step.zxid)?.step;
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
  acknowledgedWrites: WritesByZxid,
): ReadonlyMap<Zxid, ReadonlySet<string>> {
  const shownMultiParts = new Map<Zxid, Set<string>>();
  for (const step of steps) {
    if (step.isWrite || step.outcome !== "ok") continue;
    forEachStat(step, (path, stat) => {
      if (acknowledgedWrites.at(stat.mzxid)?.op !== "multi") return;
      getOrCreate(shownMultiParts, stat.mzxid, () => new Set()).add(path);
    });
  }
  return shownMultiParts;
}

/**
 * The guarantees that an unexplained response breaks. It always breaks that for writes or that for reads. It
 * also breaks those for multis and for ephemeral znodes, if one of these is involved.
 */
function selectChecks(
  { step, path, because, ephemeralOwner }: Contradiction,
  allGuarantees: TreeGuarantees,
  shownMultiParts: ReadonlyMap<Zxid, ReadonlySet<string>>,
): GuaranteeCheck[] {
  const brokenChecks = [step.isWrite ? allGuarantees.writes : allGuarantees.reads];
  // A multi is not atomic if this part of it is missing, and a read has shown another part.
  const shownParts = because?.op === "multi" ? [...(shownMultiParts.get(because.zxid) ?? [])] : [];
  if (step.op === "multi" || shownParts.some((other) => other !== path))
    brokenChecks.push(allGuarantees.multi);
  if (ephemeralOwner !== undefined) brokenChecks.push(allGuarantees.ephemerals);
  return brokenChecks;
}

function reportContradiction({
  kind,
  step,
  path,
  expected,
  found,
  because,
  rival,
}: ReportedContradiction): BrokenGuarantee {
  const given = because === undefined || because === step ? undefined : referTo(because);
  return {
    kind,
    details: { case: "contradiction", operation: referTo(step), path, expected, found, given },
    at: step.reply,
    with: [step.invocation, because?.invocation, because?.completion, rival?.invocation, rival?.completion],
    path,
  };
}
