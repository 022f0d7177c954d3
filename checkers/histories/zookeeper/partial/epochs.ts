import { counterOf, epochOf } from "../../../../model/zxid.ts";
import { SortedCursor, sumBy, withPrevious } from "../../../support/collections.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { responseOf } from "../history/moments.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { OtherResponse, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * A server without a quorum stops serving after syncLimit ticks. This is one tick more than in
 * zoo_sample.cfg.
 */
export const failoverMs = 12_000;
/**
 * A pause between two responses counts as this much service at most. One long silence must not be enough,
 * because a frozen server answers what has queued up before it notices anything.
 */
const countedPauseMsMax = failoverMs / 2;

/** True if answers at these ascending times continue after `sinceNs` for longer than a failover explains. */
export function outlastsFailover(timesNs: readonly number[], sinceNs: number, clockErrorMs = 0): boolean {
  const later = timesNs.filter((time) => time > sinceNs + nsPerMs * clockErrorMs);
  const servedMs = sumBy(withPrevious(later), ({ previous, current }) =>
    Math.min((current - previous) / nsPerMs, countedPauseMsMax),
  );
  return servedMs > failoverMs;
}

/**
 * Finds an old epoch that is still served, while no recorded fault explains it. That is `unknown`, because a
 * history does not show syncLimit. For example, s1 answers with zxid 2:1, and s3 still answers with 1:9 for
 * the next 20 seconds. O(n).
 */
export function checkEpochs(history: ZookeeperHistory, clockErrorMs: number | undefined): Verdict {
  const guarantee = beginCheck("one-epoch");
  const timeOf = ({ index }: OtherResponse): number => history.events.timeAt(index);
  const eventOf = ({ index }: OtherResponse): EventReference => new EventReference(history.events, index);
  for (const [epoch, { successor, late: allLate }] of findEndsOfEpochs(history)) {
    guarantee.checked();
    const late = allLate.filter((response) => !history.faults.overlap(timeOf(response), timeOf(response)));
    const last = late.at(-1);
    if (last !== undefined && outlastsFailover(late.map(timeOf), timeOf(successor), clockErrorMs))
      guarantee.broken({
        kind: "two-epochs",
        details: {
          servers: [last.server, successor.server],
          epochs: [epoch, epochOf(successor.zxid)],
          overlapMs: Math.round((timeOf(last) - timeOf(successor)) / nsPerMs),
        },
        at: eventOf(last),
        with: [eventOf(successor)],
        doubt: "unknown-settings",
      });
    else if (allLate.length > 0) guarantee.tolerate("overlaps of epochs");
  }
  return guarantee.verdict(
    "servers stop serving an epoch soon after the next one begins",
    "ends of an epoch",
  );
}

interface EndOfEpoch {
  /** The first response with a transaction of a later epoch. Until then, followers give an older zxid. */
  readonly successor: OtherResponse;
  /** The epoch's responses after that one, from all servers. */
  readonly late: readonly OtherResponse[];
}

function findEndsOfEpochs({ answered, otherResponses }: ZookeeperHistory): ReadonlyMap<number, EndOfEpoch> {
  const served = new Set<number>();
  const starts: OtherResponse[] = [];
  const late: OtherResponse[] = [];
  let newest = -1;
  const see = (response: ZnodeCall | OtherResponse): void => {
    const { zxid } = response;
    const epoch = epochOf(zxid);
    if (zxid <= 0 || epoch === newest) return;
    served.add(epoch);
    const seen = "index" in response ? response : responseOf(response);
    if (epoch < newest) late.push(seen);
    else if (counterOf(zxid) > 0) {
      starts.push(seen);
      newest = epoch;
    }
  };
  const others = new SortedCursor(otherResponses, ({ index }) => index);
  answered.forEach((call) => {
    while (others.nextKey < call.completedAt) see(others.take());
    see(call);
  });
  while (!others.isDone) see(others.take());

  const lateByEpoch = Map.groupBy(late, ({ zxid }) => epochOf(zxid));
  return new Map(
    [...served].flatMap((epoch) => {
      const successor = starts.find(({ zxid }) => epochOf(zxid) > epoch);
      return successor === undefined ? [] : [[epoch, { successor, late: lateByEpoch.get(epoch) ?? [] }]];
    }),
  );
}
