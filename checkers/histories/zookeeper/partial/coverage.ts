import { plural } from "../../../../model/plural.ts";
import { missingPackets } from "../../../../model/sequential/znodes/index.ts";
import { type Zxid, counterOf, epochOf } from "../../../../model/zxid.ts";
import { sumBy } from "../../../support/collections.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { declared } from "../../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../../verdicts/conclude.ts";

/** What a check had besides the history itself. */
interface CoverageContext {
  /** How many transactions have their request in the history, or their record in a log. */
  readonly knownTransactions: number;
  readonly loggedTransactions: number;
  /** True if the times of different servers have one clock, or a known error. */
  readonly canCompareClocks: boolean;
}

/** Says how much of an ensemble's activity a partial history shows. It is unknown without any response. */
export function coverageVerdict(
  { calls, answered, sessions, otherOperationCounts }: ZookeeperHistory,
  { knownTransactions, loggedTransactions, canCompareClocks }: CoverageContext,
): Verdict {
  // A zxid with the counter 0 marks the start of an epoch, and is no transaction.
  const inTransactions = answered.filter((call) => hasZxid(call) && counterOf(call.zxid) > 0);
  const writes = inTransactions.filter(({ hasOwnZxid }) => hasOwnZxid);
  const counts = {
    servers: new Set(calls.map(({ server }) => server)).size,
    answered: answered.length,
    unanswered: calls.length - answered.length,
    "not checked": sumBy(otherOperationCounts.values(), (count) => count),
    gaps: sessions.filter(({ event }) => event.f === "disconnect" && event.reason === missingPackets).length,
    transactions: countSpanned(inTransactions),
    written: new Set(writes.map(({ zxid }) => zxid)).size,
    known: knownTransactions,
  };

  const share = Math.floor((100 * counts.written) / Math.max(1, counts.transactions));
  const aboutLog =
    loggedTransactions === 0 ? "" : `, and the log has ${plural(loggedTransactions, "transaction")}`;
  const aboutGaps = counts.gaps === 0 ? "" : `, and ${plural(counts.gaps, "gap")} in their packets`;
  const sentences = [
    `The history may lack other clients' requests. It has ${plural(counts.answered, "response")} from ${plural(counts.servers, "server")}${aboutGaps}.`,
    `The zxids span ${plural(counts.transactions, "transaction")}; the history has the requests of ${share} % of them${aboutLog}.`,
  ];
  if (counts["not checked"] > 0)
    sentences.push(`Not checked: ${plural(counts["not checked"], "operation")}.`);
  if (!canCompareClocks)
    sentences.push("The servers' clocks may differ, so real-time order between servers is not checked.");

  const detail = sentences.join(" ");
  return conclude({
    ...declared("coverage"),
    failure: answered.length === 0 ? undecided(detail) : undefined,
    detail,
    covered: answered.length,
    findings: [],
    coverage: { examined: answered.length, skipped: counts["not checked"] },
    counts,
  });
}

/** The number of transactions from the lowest to the highest of these zxids, summed over the epochs. */
function countSpanned(responses: readonly { readonly zxid: Zxid }[]): number {
  const ranges = new Map<number, { from: Zxid; to: Zxid }>();
  for (const { zxid } of responses) {
    const { from, to } = ranges.get(epochOf(zxid)) ?? { from: zxid, to: zxid };
    ranges.set(epochOf(zxid), { from: Math.min(from, zxid), to: Math.max(to, zxid) });
  }
  return sumBy(ranges.values(), ({ from, to }) => to - from + 1);
}
