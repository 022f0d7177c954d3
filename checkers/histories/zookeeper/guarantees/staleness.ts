import { plural } from "../../../../model/plural.ts";
import { firstThat } from "../../../../model/ascending.ts";
import type { Doubt } from "../../../verdicts/sentences/index.ts";
import { type Verdict, withDetail } from "../../../verdicts/verdict.ts";
import type { CallVisitor } from "../history/call-lists.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import { referTo, referToWrite } from "../history/describe.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/** See `ZookeeperOptions`. */
interface StalenessBounds {
  readonly staleMsMax?: number;
  readonly timelinessMs?: number;
}

/** The bound of a run whose servers have the settings of zoo_sample.cfg. */
const usualTimelinessMs = 60_000;

const percentiles = [50, 90, 99, 99.9, 100] as const;

/**
 * Measures how stale the *plain* reads are: those that follow no sync. The *age* of a read at zxid z is the
 * time from the first acknowledgement of a write above z to the beginning of the read; 0 if there is none.
 */
export class StalenessCheck {
  readonly #history: ZookeeperHistory;
  readonly #agesMs: number[] = [];
  readonly #firstWriteAt: number;
  #readsAfterWrites = 0;
  readonly #bounds: StalenessBounds;
  readonly #guarantee = beginCheck("staleness");

  constructor(history: ZookeeperHistory, bounds: StalenessBounds) {
    this.#history = history;
    this.#bounds = bounds;
    this.#firstWriteAt = history.newestReplies.writes.firstAbove(0)?.completedAt ?? Infinity;
  }

  readonly visit: CallVisitor = (call) => {
    if (!call.readsTree || call.outcome !== "ok" || call.zxid <= 0) return;
    const { newestReplies, events, faults } = this.#history;
    const missed = newestReplies.writes.firstAbove(call.zxid);
    const isStale = missed !== undefined && missed.completedAt < call.invokedAt;
    const ageMs = isStale ? (events.timeAt(call.invokedAt) - events.timeAt(missed.completedAt)) / nsPerMs : 0;
    const isPlain = call.syncedSince === undefined;
    if (isPlain) {
      this.#agesMs.push(ageMs);
      this.#guarantee.checked();
      if (call.invokedAt > this.#firstWriteAt) this.#readsAfterWrites++;
    }
    if (!isStale) return;

    const { staleMsMax, timelinessMs = Math.max(usualTimelinessMs, staleMsMax ?? 0) } = this.#bounds;
    const isTooStale = isPlain && ageMs > (staleMsMax ?? Infinity);
    const sentNs = events.timeAt(call.invokedAt);
    const isUntimely =
      ageMs > timelinessMs &&
      sentNs > faults.after(events.timeAt(missed.completedAt), timelinessMs * nsPerMs);
    if (isUntimely || isTooStale)
      this.#guarantee.broken({
        kind: "stale-read",
        details: {
          read: referTo(call),
          missed: referToWrite(missed),
          ageMs,
          boundMs: isTooStale ? staleMsMax! : timelinessMs,
        },
        at: call.reply,
        with: [missed.reply, call.invocation],
        doubt: isTooStale ? undefined : this.#doubtAbout(sentNs),
      });
    else if (isPlain && ageMs > 0) this.#guarantee.tolerate("stale reads");
  };

  #doubtAbout(sentNs: number): Doubt | undefined {
    const { timelinessMs } = this.#bounds;
    if (timelinessMs === undefined) return "unseen-lag";
    return this.#history.faults.overlap(sentNs - timelinessMs * nsPerMs, sentNs)
      ? "frequent-faults"
      : undefined;
  }

  verdict(): Verdict {
    this.#guarantee.covered(this.#readsAfterWrites);
    const verdict = this.#guarantee.verdict("plain reads are recent", "reads");
    const reads = this.#agesMs.length;
    if (reads === 0) return verdict;

    const sortedMs = Float64Array.from(this.#agesMs).sort();
    const stale = reads - firstThat(reads, (rank) => sortedMs[rank]! > 0);
    const counts: { [name: string]: number } = { reads };
    for (const percent of percentiles) counts[`p${percent} ms`] = percentile(sortedMs, percent);

    const share = ((100 * stale) / reads).toFixed(1);
    const oldestMs = percentile(sortedMs, 100).toFixed(1);
    const summary = `${share} % of ${plural(reads, "plain read")} are stale, at most by ${oldestMs} ms`;
    if (verdict.verdict === "unknown" || verdict.vacuous === true) return { ...verdict, counts };
    const detail = verdict.verdict === "holds" ? summary : `${summary}: above the bound`;
    return { ...withDetail(verdict, detail), counts };
  }
}

/** `sorted` is ascending, and not empty. */
function percentile(sorted: Float64Array, percent: number): number {
  const rank = Math.floor((sorted.length * percent) / 100);
  return sorted[Math.min(rank, sorted.length - 1)]!;
}
