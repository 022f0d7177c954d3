import type { Event, Finding } from "../../../model/index.ts";
import { ListedEvents } from "../recorded-events.ts";
import type { Verdict } from "../verdict.ts";

/**
 * Gives a time to each finding that has none, such as one on a disk. That is the time of its last event, or
 * of the first response that shows its zxid or a later one. Anything else was seen when the history ended.
 */
export function withTimes(verdicts: readonly Verdict[], events: readonly Event[]): readonly Verdict[] {
  const isUndated = ({ timeNs }: Finding): boolean => timeNs === undefined;
  if (events.length === 0 || !verdicts.some(({ findings }) => findings?.some(isUndated))) return verdicts;
  const listed = new ListedEvents(events);
  const advances = responsesWithNewZxids(events);
  const timeOf = ({ events: indexes, zxid = Infinity }: Finding): number => {
    if (indexes.length > 0) return listed.timeAt(indexes.at(-1)!);
    return (firstFrom(advances, zxid) ?? events.at(-1)!).time;
  };
  const dated = (finding: Finding): Finding =>
    isUndated(finding) ? { ...finding, timeNs: timeOf(finding) } : finding;
  return verdicts.map((verdict) =>
    verdict.findings === undefined ? verdict : { ...verdict, findings: verdict.findings.map(dated) },
  );
}

/** The responses whose zxid is above that of all earlier ones. */
function responsesWithNewZxids(events: readonly Event[]): readonly Event[] {
  const advances: Event[] = [];
  for (const event of events) if ((event.zxid ?? 0) > (advances.at(-1)?.zxid ?? 0)) advances.push(event);
  return advances;
}

function firstFrom(advances: readonly Event[], zxid: number): Event | undefined {
  let low = 0;
  let high = advances.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (advances[middle]!.zxid! < zxid) low = middle + 1;
    else high = middle;
  }
  return advances[low];
}
