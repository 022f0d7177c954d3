import type { Event, Partiality, ServerTraits } from "../../../model/index.ts";
import type { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { checkAcknowledgedWrites } from "./guarantees/acknowledged-writes.ts";
import { checkClientOrder } from "./guarantees/client-order.ts";
import { checkFinalReads } from "./guarantees/final-agreement.ts";
import { findLostWrites } from "./guarantees/lost-writes.ts";
import { RefusedWrites } from "./guarantees/refused-writes.ts";
import { FutureCheck, writeOrderVisitor } from "./guarantees/real-time.ts";
import { checkSequentialNodes } from "./guarantees/sequential-nodes.ts";
import { SessionEndCheck } from "./guarantees/session-end.ts";
import { SessionOrderCheck, VersionOrderCheck } from "./guarantees/session-order.ts";
import { StalenessCheck } from "./guarantees/staleness.ts";
import { checkSyncedReads } from "./guarantees/synced-reads.ts";
import { TreeGuarantees } from "./guarantees/tree.ts";
import { unknownOperation } from "./history/operation-kinds.ts";
import { readEvents } from "./history/read-events.ts";
import { visitCalls } from "./history/call-lists.ts";
import type { ZookeeperHistory } from "./history/zookeeper-history.ts";
import type { Expiry } from "./lease/early-ends.ts";
import { checkLeases } from "./lease/lease.ts";
import {
  checkResumedSessions,
  checkWritesAcrossClocks,
  mergeVerdicts,
  splitByServer,
} from "./partial/across-servers.ts";
import { coverageVerdict } from "./partial/coverage.ts";
import { checkEpochs } from "./partial/epochs.ts";
import { checkRollback } from "./partial/suspicions.ts";
import { KnownServers } from "./scan/servers.ts";
import type { TransactionLog } from "./scan/timeline.ts";
import { ZxidScan } from "./scan/zxid-scan.ts";
import { WatchedChanges } from "./watches/changes.ts";
import { checkWatches } from "./watches/watches.ts";

export interface ZookeeperOptions {
  /** The staleness of a plain read, in ms, above which it is a violation. */
  readonly staleMsMax?: number;
  /**
   * No read may be staler than this, in ms, not counting the time under faults. Without it, a read
   * that is staler than both 60 s and `staleMsMax` makes `staleness` unknown.
   */
  readonly timelinessMs?: number;
  /** How much earlier than its timeout a session may seem to expire, in ms; 1000 by default. */
  readonly expirySlackMs?: number;
  /** Present if the history may lack writes, as a packet capture does. */
  readonly partial?: PartialOptions | undefined;
  /** The servers' transaction log. It says what the transactions did that the history does not show. */
  readonly log?: TransactionLog | undefined;
  /** The settings, and each release in the ensemble. By default, what any release does is right. */
  readonly traits?: readonly ServerTraits[] | undefined;
  /** True if the history has every fault that the servers suffered. */
  readonly hasAllFaults?: boolean;
  /** True if responses and watch events were recorded in exactly the order in which they arrived. */
  readonly isInWireOrder?: boolean;
}

interface PartialOptions extends Partiality {
  /** How far the clocks of two servers differ at most, in ms. By default, only zxids order their events. */
  readonly clockErrorMs?: number | undefined;
  /** Adds the check of suspicions.ts. A run has the logs, so it does not need it. */
  readonly reportsSuspicions?: boolean;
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
  const { log, traits } = options;
  const lacksZxids = history.answered.length > 0 && history.answered.every((call) => call.zxid <= 0);
  if (lacksZxids && options.partial === undefined) return withoutZxids(history, options);
  // A write that was sent before a cut may take effect at any time after it.
  const partial = options.partial ?? (history.lacksBeginning ? { hasOneClock: true } : undefined);
  const isWhole = partial === undefined;

  const changes = new WatchedChanges(history);
  const { isWatched, onSetWatches } = changes;
  const scan = new ZxidScan(history, {
    isWhole,
    servers: new KnownServers(traits, isWhole, history.facts),
    log,
    isWatched,
    onSetWatches,
  });
  const hasOneClock = partial?.hasOneClock ?? true;
  const tree = new TreeGuarantees();
  const order = (hasOneClock ? [history] : splitByServer(history)).flatMap((view) =>
    checkOrder(view, scan, tree.writes, options),
  );
  const isContradicted = scan.contradictions.length + scan.timeline.unrequested.length > 0;
  const refused = isContradicted ? new RefusedWrites(history) : undefined;
  const { writes, reads, multi, ephemerals } = tree.verdicts(history, scan, refused);
  const transactions = scan.transactions?.verdict(
    "the znode model prepares the same transactions",
    "transactions",
  );
  const lostWrites = refused === undefined ? [] : findLostWrites(history, scan, refused);
  const verdicts = [
    // A partial history can show that a write was lost, but not that none was.
    ...(isWhole || lostWrites.length > 0 ? [checkAcknowledgedWrites(history, lostWrites)] : []),
    writes,
    reads,
    ...[...Map.groupBy(order, ({ name }) => name).values()].map(mergeVerdicts),
    checkSessionLeases(history, options, isWhole, isWhole ? expiriesIn(history, scan) : []),
    checkClientOrder(history, scan, hasOneClock),
    multi,
    ephemerals,
    checkWatches(history, scan, changes, {
      hasOneClock,
      isInWireOrder: options.isInWireOrder === true,
    }).verdict("watches report each change once and in order", "events"),
    ...(transactions === undefined ? [] : [transactions]),
    ...history.facts.verdicts(),
  ];
  if (isWhole) return [...verdicts, ...checkWithoutZxids(history), ...unlessIdle(checkEpochs(history, 0))];
  return [...checkTraffic(history, scan, partial), ...verdicts];
}

/** The guarantees about real time and sessions. The history must have one clock. */
function checkOrder(
  history: ZookeeperHistory,
  scan: ZxidScan,
  writes: GuaranteeCheck,
  options: ZookeeperOptions,
): Verdict[] {
  visitCalls(history.writesWithZxid, [writeOrderVisitor(history, scan.timeline.acknowledged, writes)]);
  const sessionOrder = new SessionOrderCheck();
  const future = new FutureCheck(history);
  const staleness = new StalenessCheck(history, options);
  const sessionEnds = new SessionEndCheck(history, scan.options.isWhole);
  visitCalls(history.calls, [sessionOrder.visit, future.visit, staleness.visit, sessionEnds.visit]);
  return [
    sessionOrder.sameServer.verdict("a session never sees older data than before", "pairs of replies"),
    sessionOrder.acrossServers.verdict("a session that moves never sees older data than before", "moves"),
    future.verdict(),
    checkSyncedReads(history),
    staleness.verdict(),
    sessionEnds.verdict(),
  ];
}

function checkSessionLeases(
  history: ZookeeperHistory,
  { partial, traits, hasAllFaults, expirySlackMs: slackMs }: ZookeeperOptions,
  isWhole: boolean,
  expiries: readonly Expiry[],
): Verdict {
  const hasOneClock = partial?.hasOneClock ?? true;
  const localSessions = traits?.some((each) => each.localSessions);
  return checkLeases(history, { isWhole, hasOneClock, hasAllFaults, localSessions, expiries, slackMs });
}

/** The sessions that have ended without a response, each with the first response from after its end. */
function expiriesIn({ newestReplies }: ZookeeperHistory, { tree }: ZxidScan): readonly Expiry[] {
  return [...tree.endedSessions].flatMap(([session, { write, witness }]) => {
    const isOnlyLogged = write !== undefined && write.call === undefined;
    const seenBy = isOnlyLogged ? newestReplies.reads.firstAbove(write.zxid - 1) : witness;
    return seenBy?.isAnswered === true ? [{ session, seenAt: seenBy.completedAt }] : [];
  });
}

/** Most histories have one epoch, and nobody should have to read that each time. */
function unlessIdle(verdict: Verdict): readonly Verdict[] {
  return verdict.vacuous === true ? [] : [verdict];
}

/** These need all writes, but do not believe the servers' zxids. */
function checkWithoutZxids(history: ZookeeperHistory): Verdict[] {
  const versionOrder = new VersionOrderCheck(history);
  visitCalls(history.calls, [versionOrder.visit]);
  return [versionOrder.verdict(), checkSequentialNodes(history), checkFinalReads(history)];
}

/** How much a partial history shows, and what it shows about the servers themselves. */
function checkTraffic(history: ZookeeperHistory, scan: ZxidScan, partial: PartialOptions): Verdict[] {
  const { timeline, options } = scan;
  const { hasOneClock, clockErrorMs, reportsSuspicions = false } = partial;
  const verdicts = [
    coverageVerdict(history, {
      knownTransactions: timeline.commits.length,
      loggedTransactions: options.log?.transactions.length ?? 0,
      canCompareClocks: hasOneClock || clockErrorMs !== undefined,
    }),
    checkResumedSessions(history).verdict(
      "each server is at least as recent as the clients that it accepts",
      "resumed sessions",
    ),
    checkEpochs(history, clockErrorMs),
  ];
  // With a log, the scan decides what this only suspects.
  if (reportsSuspicions && options.log === undefined) verdicts.push(checkRollback(history, scan));
  if (!hasOneClock && clockErrorMs !== undefined)
    verdicts.push(checkWritesAcrossClocks(history, clockErrorMs));
  return verdicts;
}

function withoutZxids(history: ZookeeperHistory, options: ZookeeperOptions): Verdict[] {
  const sessionEnds = new SessionEndCheck(history, !history.lacksBeginning);
  visitCalls(history.calls, [sessionEnds.visit]);
  const { writes, reads } = new TreeGuarantees();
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
    sessionEnds.verdict(),
    checkSessionLeases(history, options, !history.lacksBeginning, []),
    ...checkWithoutZxids(history),
  ];
}
