import type { Blame } from "../../../model/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { blameOneOf, unknownBlame } from "../../blame.ts";
import { getOrCreate } from "../../collections.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import { asKind } from "../../sentences/index.ts";
import { hasZxid, initialZxid } from "../../zxids.ts";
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
 *
 * After a contradiction, the replay *adopts* the response: it changes its tree to agree, and continues.
 */
export function reportReplay(
  history: ZookeeperHistory,
  replay: ReplayResult,
  knownWrites: KnownWrites,
  guarantees: TreeGuarantees,
): void {
  if (replay.contradictions.length === 0 && replay.unrequested.length === 0) return;
  const unreported = new Map(findUnwrittenData(history).map((read) => [keyOf(read), read]));
  const shownMultiParts = observedMultiParts(history.steps, replay.acknowledged);
  const suspects = new SuspectServers();
  const rivals = new RivalResponses(history.answered);

  for (const original of replay.contradictions) {
    const contradiction: ReportedContradiction = {
      ...original,
      because: original.because ?? lastWriteOf(original, knownWrites, history),
      rival: rivals.find(original),
    };
    const report = reportContradiction(contradiction);
    const doubt = contradiction.isDoubtful ? { attempts: replay.attempts } : undefined;
    // A read of unwritten data can also be a contradiction. It is then reported here, and not again below.
    const showsUnwrittenData = unreported.has(keyOf(contradiction));
    unreported.delete(keyOf(contradiction));
    const violation: BrokenGuarantee = showsUnwrittenData
      ? asKind("unwritten-data", report)
      : { ...report, blame: blameContradiction(contradiction, history, suspects), doubt };

    for (const guarantee of selectChecks(contradiction, guarantees, shownMultiParts))
      guarantee.broken(violation);
    // The replayed tree has adopted this wrong response, so its server may be the cause of later
    // contradictions.
    suspects.add(original);
  }

  // If several reads show the same unwritten data, the tree adopts the first, and the others agree with it.
  for (const read of unreported.values()) guarantees.reads.broken(describeUnwritten(read));
  for (const change of reportUnrequested(history, replay, suspects)) guarantees.reads.broken(change);
}

/** Identifies what one response says about one znode. */
function keyOf({ step, path }: UnwrittenData | Contradiction): string {
  return `${step.invokedAt} ${path}`;
}

function reportUnrequested(
  history: ZookeeperHistory,
  { unrequested, attempts }: ReplayResult,
  suspects: SuspectServers,
): BrokenGuarantee[] {
  return unrequested.map(({ change, isDoubtful }): BrokenGuarantee => {
    const { path, zxid, type, seenAt } = change;
    const at = new EventReference(history.events, seenAt);
    return {
      kind: "unrequested-change",
      details: { shownBy: at.place, zxid, path, type },
      at,
      blame: blameOneOf([at.read().server, ...suspects.forPath(path)]),
      path,
      zxid,
      doubt: isDoubtful ? { attempts } : undefined,
    };
  });
}

/** A contradiction with its evidence. `because` is the write whose effect the response contradicts. */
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

/**
 * The write to cite if the replay has named none: the last known write of the path up to the response, or the
 * closeSession of an ephemeral znode's owner, whichever is newer.
 */
function lastWriteOf(
  { step, path, ephemeralOwner }: Contradiction,
  knownWrites: KnownWrites,
  { closings }: ZookeeperHistory,
): Step | undefined {
  const last = knownWrites.lastUpTo(path, step.zxid)?.step;
  const closing = closings.find(({ session, outcome }) => session === ephemeralOwner && outcome === "ok");
  return closing !== undefined && closing.zxid > (last?.zxid ?? initialZxid) ? closing : last;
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
    details: {
      case: "contradiction",
      operation: referTo(step),
      path,
      expected,
      found,
      given,
      rival: rival && referTo(rival),
    },
    at: step.reply,
    with: [step.invocation, because?.invocation, because?.completion, rival?.invocation, rival?.completion],
    path,
  };
}
