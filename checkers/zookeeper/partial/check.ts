import type { Event, Partiality } from "../../../model/history/index.ts";
import type { Transaction } from "../../../model/sequential/znodes/index.ts";
import { combinedFindings } from "../../combined-findings.ts";
import { groupBy } from "../../group-by.ts";
import { type Verdict, worst } from "../../verdict.ts";
import { analyzeOrderOfReplies } from "../check.ts";
import { unknownOperation } from "../history/operation-kinds.ts";
import { readEvents } from "../history/read-events.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { checkFacts } from "./contradictions.ts";
import { coverageVerdict } from "./coverage.ts";
import { checkEpochs } from "./epochs.ts";
import { HistoryFacts } from "./facts.ts";
import { checkKnownWatches } from "./known-watches.ts";
import { checkResumedSessions, checkWritesAcrossClocks } from "./across-servers.ts";
import { checkBusyExpiries, checkRollback } from "./suspicions.ts";
import { CompletionListsBuilder, listByInvocation } from "../history/step-lists.ts";

export interface PartialOptions extends Partiality {
  /** Committed transactions from a server's log, in order and without gaps. They are trusted. */
  readonly logged?: readonly Transaction[] | undefined;
  /**
   * How far the clocks of two servers differ at most, in ms. By default, only zxids order what different
   * servers did.
   */
  readonly clockErrorMs?: number | undefined;
  /** Adds the checks of suspicions.ts. A run knows its faults and has the logs, so it does not need them. */
  readonly reportsSuspicions?: boolean;
}

/**
 * Checks a history that lacks writes, such as a packet capture (README.md). It finds only what no further
 * writes could explain. The verdict `coverage` says how much the history shows. O(n log n). Throws InputError
 * like `checkZookeeper`.
 */
export function checkPartial(events: readonly Event[], options: PartialOptions): readonly Verdict[] {
  return analyzePartial(readEvents(events), options);
}

/** Like `checkPartial`, for a history that was read before. */
export function analyzePartial(history: ZookeeperHistory, options: PartialOptions): readonly Verdict[] {
  const { hasOneClock, logged = [], clockErrorMs } = options;
  if (history.unknown !== undefined) throw unknownOperation(history.unknown);
  const facts = new HistoryFacts(history, logged);
  const orderVerdicts = checkOrderOfReplies(hasOneClock ? [history] : splitByServer(history));
  const verdicts = [
    coverageVerdict(history, {
      knownTransactions: facts.fullyKnownCount,
      loggedTransactions: logged.length,
      canCompareClocks: hasOneClock || clockErrorMs !== undefined,
    }),
    checkFacts(facts, history.writesWithZxid).verdict("no fact about a znode contradicts another", "facts"),
    checkKnownWatches(history, facts).verdict("watches report known changes, once and in time", "events"),
    ...orderVerdicts,
    checkResumedSessions(history).verdict(
      "each server is at least as recent as the clients that it accepts",
      "resumed sessions",
    ),
    checkEpochs(history, clockErrorMs),
  ];
  if (options.reportsSuspicions === true) {
    verdicts.push(checkBusyExpiries(history));
    // A log shows whether somebody has deleted a znode, so `checkFacts` can then decide what this only
    // suspects.
    if (logged.length === 0) verdicts.push(checkRollback(history, facts));
  }
  if (!hasOneClock && clockErrorMs !== undefined)
    verdicts.push(checkWritesAcrossClocks(history, clockErrorMs));
  return verdicts;
}

/** Checks each history by itself, and returns one verdict for each guarantee. */
function checkOrderOfReplies(histories: readonly ZookeeperHistory[]): readonly Verdict[] {
  const byGuarantee = groupBy(histories.flatMap(analyzeOrderOfReplies), ({ name }) => name);
  return [...byGuarantee.values()].map(mergeVerdicts);
}

/** What each server saw. Without a common clock, the order of two events is known only within one server. */
function splitByServer(history: ZookeeperHistory): readonly ZookeeperHistory[] {
  const completed = groupBy(history.completed, ({ server }) => server);
  return [...groupBy(history.steps, ({ server }) => server)].map(([server, steps]) => {
    const completions = new CompletionListsBuilder();
    for (const step of completed.get(server) ?? []) completions.add(step);
    const sessions = history.sessions.filter(({ event }) => "server" in event && event.server === server);
    return { ...history, ...completions.build(), ...listByInvocation(steps), steps, sessions };
  });
}

/** Merges the servers' verdicts on one guarantee: the worst one's text, with the findings of all. */
function mergeVerdicts(verdicts: readonly Verdict[]): Verdict {
  const outcome = worst(verdicts.map(({ verdict }) => verdict));
  const tested = verdicts.filter(({ verdict, vacuous }) => verdict === outcome && vacuous !== true);
  // `tested` is empty only if the verdicts with that outcome are all vacuous.
  const first = tested[0] ?? verdicts[0]!;
  const merged = {
    ...first,
    ...combinedFindings(verdicts),
    counts: { ...first.counts, ...totalCounts(verdicts) },
  };
  if (outcome !== "holds" || tested.length <= 1) return merged;
  return { ...merged, detail: `${first.detail}; likewise for ${tested.length - 1} more of the servers` };
}

/** Only these counts can be added. Others, such as percentiles, stay those of the server that is quoted. */
const additiveCounts = ["checked", "violations", "undecided", "not checked"];

function totalCounts(verdicts: readonly Verdict[]): { [name: string]: number } {
  const totals: { [name: string]: number } = {};
  for (const { counts = {} } of verdicts)
    for (const [name, count] of Object.entries(counts))
      if (additiveCounts.includes(name)) totals[name] = (totals[name] ?? 0) + count;
  return totals;
}
