import type { Event } from "../../../model/index.ts";
import { type Guarantee, oneLeader, type Tenure, tenuresIn } from "../../../model/recipes/index.ts";
import { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { nsPerMs } from "../../support/time-units.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { endIndex, type Overlap, type OverlapRules, overlapRulesFor } from "./overlaps.ts";

/**
 * Checks that one client at a time leads, or holds a lock: in a model, a run or a program
 * (model/recipes/claims.ts).
 *
 * A client cannot know at once that its session has expired. So an overlap is tolerated if the history shows
 * that one of the two sessions had ended before, and its client steps down when it can know. Only a fencing
 * token prevents harm in that time. A system without sessions shows nothing of the kind, so durations decide
 * there. O(n log n) if few tenures overlap.
 */
export function checkHolders(events: readonly Event[], { name, meaning }: Guarantee): Verdict {
  const guarantee = new GuaranteeCheck(name, meaning);
  const tenures = tenuresIn(events);
  guarantee.checked(tenures.length);
  return checkOverlaps(guarantee, findOverlaps(tenures), events);
}

/**
 * Like `checkHolders`, for a caller that finds the overlaps itself. `events` may show the ends of sessions.
 */
export function checkOverlaps(
  guarantee: GuaranteeCheck,
  overlaps: Iterable<Overlap>,
  events: readonly Event[],
): Verdict {
  const role = guarantee.name === oneLeader.name ? "leader" : "lock";
  // The rules read the whole history, so they are made only if there is an overlap.
  let rules: OverlapRules | undefined;
  const toleratedDurationsMs: number[] = [];

  for (const overlap of overlaps) {
    rules ??= overlapRulesFor(events);
    const finding = rules({ ...overlap, role });
    if (finding === undefined) toleratedDurationsMs.push(durationMsOf(overlap, events));
    else guarantee.broken(finding);
  }

  guarantee.tolerate("overlaps with a zombie", toleratedDurationsMs.length);
  const verdict = guarantee.verdict("one at a time", "claims");
  if (verdict.verdict !== "holds" || toleratedDurationsMs.length === 0) return verdict;
  const longestOverlapMs = Math.ceil(toleratedDurationsMs.reduce((one, other) => Math.max(one, other)));
  const detail =
    `${verdict.detail}; ${toleratedDurationsMs.length} overlapped with a client that did not know yet that its ` +
    `session had expired, for up to ${longestOverlapMs} ms: only a fencing token prevents harm then`;
  return { ...verdict, detail, evidence: { longestOverlapMs } };
}

function durationMsOf({ newer, end }: Overlap, events: readonly Event[]): number {
  const last = end ?? events.at(-1) ?? newer.begin;
  return (last.time - newer.begin.time) / nsPerMs;
}

/** A *tenure* is the time in which a client claims its role. They come in the order of their beginnings. */
function* findOverlaps(tenures: readonly Tenure[]): Generator<Overlap> {
  let openTenures: Tenure[] = [];
  for (const newer of tenures) {
    openTenures = openTenures.filter((olderTenure) => endIndex(olderTenure) > newer.begin.index);
    for (const older of openTenures) {
      if (!excludeEachOther(older, newer)) continue;
      const firstToEnd = endIndex(older) < endIndex(newer) ? older : newer;
      yield { older, newer, end: firstToEnd.end };
    }
    openTenures.push(newer);
  }
}

function excludeEachOther(one: Tenure, other: Tenure): boolean {
  const areBothReaders = one.shared === true && other.shared === true;
  return one.key === other.key && !areBothReaders;
}
