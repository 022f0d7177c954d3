import { counterOf, epochOf } from "../../../model/zxid.ts";
import { groupBy } from "../../group-by.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import type { Verdict } from "../../verdict.ts";
import { hasZxid } from "../../zxids.ts";
import type { OtherResponse, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { nsPerMs } from "../../time-units.ts";

/**
 * A server without a quorum stops serving after syncLimit ticks. This is one tick more than in
 * zoo_sample.cfg.
 */
const failoverMs = 12_000;

/** All responses with a zxid, including those to pings, in the order of the history. */
function responsesIn({ answered, otherResponses }: ZookeeperHistory): readonly OtherResponse[] {
  return answered
    .map(({ completedAt: index, op: f, session, server, zxid }): OtherResponse => ({
      index,
      f,
      session,
      server,
      zxid,
    }))
    .concat(otherResponses)
    .filter(hasZxid)
    .sort((a, b) => a.index - b.index);
}

/** True if answers at these ascending times continue after `sinceNs` for longer than a failover explains. */
export function outlastsFailover(timesNs: readonly number[], sinceNs: number, clockErrorMs = 0): boolean {
  const later = timesNs.filter((time) => time > sinceNs + nsPerMs * clockErrorMs);
  // One long silence is not enough: a frozen server answers what has queued up before it notices anything.
  const pausesMs = later
    .slice(1)
    .map((time, index) => Math.min((time - later[index]!) / nsPerMs, failoverMs / 2));
  return pausesMs.reduce((sum, ms) => sum + ms, 0) > failoverMs;
}

/**
 * Finds servers that keep serving an old epoch. That is `unknown`, because traffic does not show their
 * settings.
 */
export function checkEpochs(history: ZookeeperHistory, clockErrorMs: number | undefined): Verdict {
  const guarantee = new GuaranteeCheck(
    "one-epoch",
    "Two epochs serve at the same time only during a failover.",
  );
  const timeOf = ({ index }: OtherResponse): number => history.events.timeAt(index);
  const eventOf = ({ index }: OtherResponse): EventReference => new EventReference(history.events, index);
  const terms = [
    ...groupBy(responsesIn(history), ({ server, zxid }) => `${server} ${epochOf(zxid)}`).values(),
  ];
  // Until the first transaction of an epoch, its followers answer with a zxid of the epoch before.
  const starts = terms.flatMap((term) => term.find(({ zxid }) => counterOf(zxid) > 0) ?? []);
  starts.sort((a, b) => a.index - b.index);
  for (const term of terms) {
    const last = term.at(-1)!;
    const newerResponse = starts.find(({ zxid }) => epochOf(zxid) > epochOf(last.zxid));
    if (newerResponse === undefined) continue;
    guarantee.checked();
    if (outlastsFailover(term.map(timeOf), timeOf(newerResponse), clockErrorMs))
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
  }
  return guarantee.verdict(
    "servers stop serving an epoch soon after the next one begins",
    "ends of an epoch",
  );
}
