import { counterOf, epochOf } from "../../../../model/zxid.ts";
import { groupBy, sumBy, withPrevious } from "../../../support/collections.ts";
import { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { responseOf } from "../history/moments.ts";
import type { OtherResponse, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { nsPerMs } from "../../../support/time-units.ts";

/**
 * A server without a quorum stops serving after syncLimit ticks. This is one tick more than in
 * zoo_sample.cfg.
 */
const failoverMs = 12_000;
/**
 * A pause between two responses counts as this much service at most. One long silence must not be enough,
 * because a frozen server answers what has queued up before it notices anything.
 */
const countedPauseMsMax = failoverMs / 2;

function byIndex(a: OtherResponse, b: OtherResponse): number {
  return a.index - b.index;
}

/** True if answers at these ascending times continue after `sinceNs` for longer than a failover explains. */
export function outlastsFailover(timesNs: readonly number[], sinceNs: number, clockErrorMs = 0): boolean {
  const later = timesNs.filter((time) => time > sinceNs + nsPerMs * clockErrorMs);
  const servedMs = sumBy(withPrevious(later), ({ previous, current }) =>
    Math.min((current - previous) / nsPerMs, countedPauseMsMax),
  );
  return servedMs > failoverMs;
}

/**
 * Finds servers that keep serving an old epoch. That is `unknown`, because traffic does not show their
 * settings. For example, s1 answers with zxid 2:1, and s3 still answers with 1:9 for the next 20 seconds.
 */
export function checkEpochs(history: ZookeeperHistory, clockErrorMs: number | undefined): Verdict {
  const guarantee = new GuaranteeCheck(
    "one-epoch",
    "Two epochs serve at the same time only during a failover.",
  );
  const timeOf = ({ index }: OtherResponse): number => history.events.timeAt(index);
  const eventOf = ({ index }: OtherResponse): EventReference => new EventReference(history.events, index);
  const all = history.answered.map(responseOf).concat(history.otherResponses).filter(hasZxid).sort(byIndex);
  const servedEpochs = [...groupBy(all, ({ server, zxid }) => `${server} ${epochOf(zxid)}`).values()];
  // An epoch counts from its first transaction. Until then, its followers answer with an older zxid.
  const starts = servedEpochs
    .flatMap((responses) => responses.find(({ zxid }) => counterOf(zxid) > 0) ?? [])
    .sort(byIndex);
  for (const responses of servedEpochs) {
    const last = responses.at(-1)!;
    const newerResponse = starts.find(({ zxid }) => epochOf(zxid) > epochOf(last.zxid));
    if (newerResponse === undefined) continue;
    guarantee.checked();
    if (outlastsFailover(responses.map(timeOf), timeOf(newerResponse), clockErrorMs))
      guarantee.broken({
        kind: "two-epochs",
        details: {
          servers: [last.server, newerResponse.server],
          epochs: [epochOf(last.zxid), epochOf(newerResponse.zxid)],
          overlapMs: Math.round((timeOf(last) - timeOf(newerResponse)) / nsPerMs),
        },
        at: eventOf(last),
        with: [eventOf(newerResponse)],
        doubt: "unknown-settings",
      });
    else if (last.index > newerResponse.index) guarantee.tolerate("overlaps of epochs");
  }
  return guarantee.verdict(
    "servers stop serving an epoch soon after the next one begins",
    "ends of an epoch",
  );
}
