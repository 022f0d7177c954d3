import { type Event, countMax } from "../../../model/index.ts";
import type { ZookeeperHistory } from "../../histories/zookeeper/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";

/**
 * The events that `attribute` reads if it has neither logs nor disks: the reports, those of the findings, and
 * the responses that show an overflow of a sequence number. A large history need not be loaded for them.
 */
export function eventsForAttribution(
  { events, reports, answered }: ZookeeperHistory,
  verdicts: readonly Verdict[],
): readonly Event[] {
  const findings = verdicts.flatMap((verdict) => verdict.findings ?? []);
  if (findings.length === 0) return [];
  // Only the responses around it can date such a finding.
  if (findings.some((finding) => finding.timeNs === undefined && finding.events.length === 0))
    return events.all();

  const lastNumber = String(countMax);
  const isLast = (path: string | undefined): boolean => path?.endsWith(lastNumber) === true;
  const overflows = answered.filter(
    (call) => isLast(call.resultPath) || call.results?.some((_, at) => isLast(call.createdPathAt(at))),
  );
  const byIndex = new Map(reports.map((event) => [event.index, event]));
  const indexes = [
    ...findings.flatMap((finding) => finding.events),
    ...overflows.map((call) => call.completedAt),
  ];
  for (const index of indexes) if (!byIndex.has(index)) byIndex.set(index, events.at(index));
  return [...byIndex.values()].sort((a, b) => a.index - b.index);
}
