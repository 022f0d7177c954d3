import type { Event } from "../../model/index.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import type { Verdict } from "../verdict.ts";
import { unknownOperation } from "./history/operation-kinds.ts";
import { readEvents } from "./history/read-events.ts";
import { visitSteps } from "./history/show-steps.ts";
import type { Step } from "./history/steps.ts";
import type { ZookeeperHistory } from "./history/zookeeper-history.ts";
import { checkAcknowledgedWrites } from "./guarantees/acknowledged-writes.ts";
import { type AppliedWrite, checkClientOrder } from "./guarantees/client-order.ts";
import { checkFinalReads } from "./guarantees/final-agreement.ts";
import { findLostWrites } from "./guarantees/lost-writes.ts";
import { FutureCheck } from "./guarantees/never-from-the-future.ts";
import { countCases, reportReplay, type TreeGuarantees } from "./guarantees/replayed-tree.ts";
import { checkSequentialNodes } from "./guarantees/sequential-nodes.ts";
import { SessionEndCheck, type Expiry } from "./guarantees/session-end.ts";
import { SessionOrderCheck, VersionOrderCheck } from "./guarantees/session-order.ts";
import { StalenessCheck } from "./guarantees/staleness.ts";
import { StatFieldsCheck } from "./guarantees/stat-fields.ts";
import { checkSyncedReads } from "./guarantees/synced-reads.ts";
import { writeOrderVisitor } from "./guarantees/write-order.ts";
import { KnownWrites } from "./replay/known-writes.ts";
import { replayHistory, type ReplayResult } from "./replay/replay.ts";
import { WritesByZxid } from "./replay/writes-by-zxid.ts";
import { type MissedChange, missedChanges } from "./watches/changes-while-disconnected.ts";
import { watchedChanges } from "./watches/watched-changes.ts";
import { checkWatches } from "./watches/watches.ts";

export interface ZookeeperOptions {
  /**
   * The staleness of a plain read, in ms, above which it is a violation. By default, staleness is only
   * reported.
   */
  readonly staleMsMax?: number;
  /** How much earlier than its timeout a session may seem to expire, in ms; 1000 by default. */
  readonly expirySlackMs?: number;
}

/**
 * Checks what ZooKeeper guarantees its clients and gives a verdict for each guarantee. Takes O(n log n) time.
 * See model/sequential/znodes/history-form.ts for the form of the history.
 *
 * The check relies on the zxids of replies: a history that fits its zxids keeps the guarantees.
 * `checkWritesBySearch` does not need zxids. Guarantees that need them are `unknown` for a history without
 * them. Throws InputError if the history does not have the expected form.
 *
 * @example
 * import { checkZookeeper, readHistory } from "zabcheck/checkers";
 *
 * const { events } = await readHistory("history.jsonl");
 * const violated = checkZookeeper(events).filter(({ verdict }) => verdict === "violated");
 */
export function checkZookeeper(events: readonly Event[], options: ZookeeperOptions = {}): Verdict[] {
  return analyzeZookeeper(readEvents(events), options);
}

/** Like `checkZookeeper`, for a history that was read before. */
export function analyzeZookeeper(history: ZookeeperHistory, options: ZookeeperOptions = {}): Verdict[] {
  if (history.unknown !== undefined) throw unknownOperation(history.unknown);
  const lacksZxids =
    history.steps.some((step) => step.isAnswered) && history.steps.every((step) => step.zxid <= 0);
  if (lacksZxids) return withoutZxids(history);

  // A client that reconnects sends setWatches. Which changes it has missed depends on the tree at that
  // moment, and that tree exists only during the replay. So they are collected here for `checkWatches`.
  const missed = new Map<Step, readonly MissedChange[]>();
  const replay = replayHistory(history, {
    afterStep: (step, tree) => {
      if (step.op === "setWatches") missed.set(step, missedChanges(step, tree));
    },
    keepsChange: watchedChanges(history),
  });
  const { acknowledged, writes, reads, multi, ephemerals } = checkTree(history, replay);

  // These checks need no tree. They share one pass over the steps.
  const sessionOrder = new SessionOrderCheck();
  const versionOrder = new VersionOrderCheck(history);
  const future = new FutureCheck(history);
  const staleness = new StalenessCheck(history, options);
  const sessionEnds = new SessionEndCheck(history);
  visitSteps(history.steps, [
    sessionOrder.visit,
    versionOrder.visit,
    future.visit,
    staleness.visit,
    sessionEnds.visit,
  ]);

  return [
    acknowledged,
    writes,
    reads,
    ...sessionOrderVerdicts(sessionOrder),
    checkClientOrder(history.writesWithZxid, certainWrites(replay)),
    versionOrder.verdict(),
    future.verdict(),
    checkSyncedReads(history),
    staleness.verdict(),
    multi,
    ephemerals,
    sessionEnds.finish(certainExpiries(replay), options),
    checkSequentialNodes(history),
    checkWatches(history, { ...replay, missed }).verdict(
      "watches report each change once and in order",
      "events",
    ),
    checkFinalReads(history),
  ];
}

/** The verdicts on what responses show of the tree. */
function checkTree(
  history: ZookeeperHistory,
  replay: ReplayResult,
): Readonly<Record<"acknowledged" | keyof TreeGuarantees, Verdict>> {
  const { writes, reads } = createReplayChecks();
  const multi = new GuaranteeCheck("multi", "The operations of a multi take effect together or not at all.");
  const ephemerals = new GuaranteeCheck("ephemerals", "An ephemeral znode lives as long as its session.");
  const guarantees = { writes, reads, multi, ephemerals };
  const { contradictions, inferredWrites } = replay;
  // The index of writes only serves to analyze contradictions. Without any, the acknowledged writes are not
  // indexed.
  const isExplained = contradictions.length === 0;
  const knownWrites = new KnownWrites(isExplained ? [] : history.writesWithZxid, inferredWrites);
  reportReplay(history, replay, knownWrites, guarantees);

  if (inferredWrites.length > 0)
    writes.count("unanswered writes found to have happened", inferredWrites.length);
  visitSteps(history.writesWithZxid, [writeOrderVisitor(history, replay.acknowledged, writes)]);
  visitSteps(history.steps, [
    (step) => countCases(step, history.floor, guarantees),
    new StatFieldsCheck(reads, writes).visit,
  ]);

  return {
    acknowledged: checkAcknowledgedWrites(
      history,
      isExplained ? [] : findLostWrites(history, replay, knownWrites),
    ),
    writes: writes.verdict(
      "acknowledged writes have one order that fits real time and explains every response",
      "writes",
    ),
    reads: reads.verdict("reads show the tree at their zxid", "reads"),
    multi: multi.verdict("a multi takes effect as a whole", "multis"),
    ephemerals: ephemerals.verdict(
      "ephemeral nodes live as long as their session, and disappear in one step",
      "ephemeral nodes",
    ),
  };
}

/** An unanswered write can prove a wrong order only if its zxid is exact, and not a guess of the replay. */
function certainWrites({ inferredWrites }: ReplayResult): readonly AppliedWrite[] {
  return inferredWrites
    .filter(({ position }) => position.precision === "observed")
    .map(({ candidate, position }) => ({ candidate, zxid: position.zxid }));
}

/** If the replay had to choose between explanations, the ends of sessions are only guesses. */
function certainExpiries({ choices, inferredExpiries }: ReplayResult): readonly Expiry[] {
  return choices.points.length > 0
    ? []
    : inferredExpiries.map(({ session, position }) => ({
        session,
        zxid: position.zxid,
        seenAt: position.seenAt,
      }));
}

/** The guarantees that need no tree, so that it does not matter what unanswered writes did. */
export function checkOrderOfReplies(events: readonly Event[]): Verdict[] {
  return analyzeOrderOfReplies(readEvents(events));
}

/** Like `checkOrderOfReplies`, for a history that was read before. */
export function analyzeOrderOfReplies(history: ZookeeperHistory): Verdict[] {
  const { writes } = createReplayChecks();
  visitSteps(history.writesWithZxid, [
    writeOrderVisitor(history, new WritesByZxid(history.writesWithZxid), writes),
  ]);
  const sessionOrder = new SessionOrderCheck();
  const future = new FutureCheck(history);
  const staleness = new StalenessCheck(history);
  const sessionEnds = new SessionEndCheck(history);
  visitSteps(history.steps, [sessionOrder.visit, future.visit, staleness.visit, sessionEnds.visit]);
  return [
    writes.verdict("acknowledged writes have one order that fits real time", "writes"),
    ...sessionOrderVerdicts(sessionOrder),
    future.verdict(),
    checkSyncedReads(history),
    staleness.verdict(),
    sessionEnds.finish(),
  ];
}

function sessionOrderVerdicts({ sameServer, acrossServers }: SessionOrderCheck): Verdict[] {
  return [
    sameServer.verdict("a session never sees older data than before", "pairs of replies"),
    acrossServers.verdict("a session that moves never sees older data than before", "moves"),
  ];
}

/** The verdicts on a history whose replies have no zxids. */
function withoutZxids(history: ZookeeperHistory): Verdict[] {
  const versionOrder = new VersionOrderCheck(history);
  const sessionEnds = new SessionEndCheck(history);
  visitSteps(history.steps, [versionOrder.visit, sessionEnds.visit]);
  const { writes, reads } = createReplayChecks();
  const { sameServer, acrossServers } = new SessionOrderCheck();
  const unknown = ({ name, meaning }: GuaranteeCheck): Verdict => ({
    name,
    meaning,
    verdict: "unknown",
    detail: "no reply carries a zxid; the search without zxids can check it",
    findings: [],
    coverage: { examined: 0, skipped: history.answered.length },
  });
  return [
    ...[writes, reads, sameServer, acrossServers].map(unknown),
    versionOrder.verdict(),
    checkSequentialNodes(history),
    sessionEnds.finish(),
    checkFinalReads(history),
  ];
}

function createReplayChecks(): { readonly writes: GuaranteeCheck; readonly reads: GuaranteeCheck } {
  return {
    writes: new GuaranteeCheck(
      "writes-linearizable",
      "Writes are linearizable: each takes effect at one point between its request and its response.",
    ),
    reads: new GuaranteeCheck(
      "reads-from-snapshot",
      "A response shows all znodes as they were after the last transaction that its server had applied.",
    ),
  };
}
