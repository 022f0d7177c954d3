import type { Event, Partiality } from "../../../model/history/index.ts";
import { type Transaction, missingPackets } from "../../../model/sequential/znodes/index.ts";
import { type Zxid, counterOf, epochOf } from "../../../model/zxid.ts";
import { groupBy } from "../../group-by.ts";
import { type Verdict, worst } from "../../verdict.ts";
import { checkOrderOfReplies } from "../check.ts";
import { unknownOperation } from "../history/operation-kinds.ts";
import { readEvents } from "../history/read-events.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { checkFacts } from "./contradictions.ts";
import { HistoryFacts } from "./facts.ts";
import { checkMissedEvents } from "./missed-events.ts";

export interface PartialOptions extends Partiality {
  /** Committed transactions from a server's log, in order and without gaps. They are trusted. */
  readonly logged?: readonly Transaction[] | undefined;
}

/**
 * Judges a history that lacks writes, such as a packet capture (README.md). It finds only what no further writes could
 * explain. The verdict `coverage` says how much the history shows. O(n log n). Throws InputError like `checkZookeeper`.
 */
export function checkPartial(
  events: readonly Event[],
  { hasOneClock, logged = [] }: PartialOptions,
): readonly Verdict[] {
  const history = readEvents(events);
  if (history.unknown !== undefined) throw unknownOperation(history.unknown);
  const facts = new HistoryFacts(history, logged);
  const views = hasOneClock ? [events] : [...groupBy(events, ({ server = "" }) => server).values()];
  const ofOrder = groupBy(views.flatMap(checkOrderOfReplies), ({ name }) => name);
  return [
    coverageOf(history, facts, logged.length, hasOneClock),
    checkFacts(facts).verdict("no fact about a znode contradicts another", "facts"),
    checkMissedEvents(history, facts).verdict("one-shot watches report known changes in time", "events"),
    ...[...ofOrder.values()].map(together),
  ];
}

/** One verdict for a promise that was judged for each server. */
function together(verdicts: readonly Verdict[]): Verdict {
  const outcome = worst(verdicts.map(({ verdict }) => verdict));
  const tested = verdicts.filter(({ verdict, vacuous }) => verdict === outcome && vacuous !== true);
  const [first = verdicts[0]!] = tested;
  return tested.length > 1 && outcome === "holds"
    ? { ...first, detail: `${first.detail}; likewise for ${tested.length - 1} more of the servers` }
    : first;
}

function coverageOf(
  { steps, answered, sessions, others }: ZookeeperHistory,
  facts: HistoryFacts,
  logged: number,
  hasOneClock: boolean,
): Verdict {
  const ranges = new Map<number, readonly [Zxid, Zxid]>();
  const written = new Set<Zxid>();
  for (const { zxid, hasPosition } of answered.filter((step) => counterOf(step.zxid) > 0 && step.zxid > 0)) {
    const [from, to] = ranges.get(epochOf(zxid)) ?? [zxid, zxid];
    ranges.set(epochOf(zxid), [Math.min(from, zxid), Math.max(to, zxid)]);
    if (hasPosition) written.add(zxid);
  }
  const counts = {
    servers: new Set(steps.map(({ server }) => server)).size,
    answered: answered.length,
    unanswered: steps.length - answered.length,
    "not judged": [...others.values()].reduce((sum, count) => sum + count, 0),
    gaps: sessions.filter(({ what }) => what.f === "disconnect" && what.reason === missingPackets).length,
    transactions: [...ranges.values()].reduce((sum, [from, to]) => sum + to - from + 1, 0),
    written: written.size,
    known: facts.known,
  };
  const share = Math.floor((100 * counts.written) / Math.max(1, counts.transactions));
  const detail = [
    `The history is partial: ${counts.answered} answers of ${counts.servers} ${counts.servers === 1 ? "server" : "servers"}, with ${counts.gaps} ${counts.gaps === 1 ? "gap" : "gaps"}.`,
    `It has the requests of ${share} % of the ${counts.transactions} transactions in its time${logged === 0 ? "" : `, and the log has ${logged} transactions`}.`,
    ...(counts["not judged"] === 0 ? [] : [`${counts["not judged"]} operations are not judged.`]),
    ...(hasOneClock ? [] : ["Only zxids order what different servers did."]),
  ].join(" ");
  return {
    name: "coverage",
    meaning: "The history shows enough to judge something.",
    verdict: answered.length === 0 ? "unknown" : "holds",
    detail,
    counts,
  };
}
