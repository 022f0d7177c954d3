import { plural } from "../../../model/plural.ts";
import { firstAtLeast } from "../../ascending.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import type { RecordedEvents } from "../../recorded-events.ts";
import { type Verdict, withDetail } from "../../verdict.ts";
import type { NewestReplies } from "../history/newest-replies.ts";
import type { StepVisitor } from "../history/show-steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { nsPerMs } from "../../time-units.ts";
import { referTo } from "./describe.ts";

export interface StalenessOptions {
  /** The staleness in ms above which a read is a violation. By default, staleness is only reported. */
  readonly staleMsMax?: number;
}

const percentiles = [50, 90, 99, 99.9, 100] as const;

/**
 * How stale plain reads are. For a read at zxid z, this is the time from the first acknowledgement of a write
 * above z to the beginning of the read; 0 if there is none.
 */
export class StalenessCheck {
  readonly #newestReplies: NewestReplies;
  readonly #events: RecordedEvents;
  readonly #ages: number[] = [];
  readonly #boundMs: number;
  readonly #guarantee = new GuaranteeCheck(
    "staleness",
    "A plain read may be stale, but not by more than the given bound.",
  );

  constructor(
    { newestReplies, events }: Pick<ZookeeperHistory, "newestReplies" | "events">,
    { staleMsMax = Infinity }: StalenessOptions = {},
  ) {
    this.#boundMs = staleMsMax;
    this.#newestReplies = newestReplies;
    this.#events = events;
  }

  /** Receives all steps. */
  readonly visit: StepVisitor = (step) => {
    if (!step.readsTree || step.outcome !== "ok" || step.zxid <= 0 || step.syncedSince !== undefined) return;
    const missedStep = this.#newestReplies.writes.firstAbove(step.zxid);
    const isStale = missedStep !== undefined && missedStep.completedAt < step.invokedAt;
    const ms = isStale ? this.#nsBetween(missedStep.completedAt, step.invokedAt) / nsPerMs : 0;
    this.#ages.push(ms);
    this.#guarantee.checked();
    if (isStale && ms > this.#boundMs)
      this.#guarantee.broken({
        kind: "stale-read",
        details: { read: referTo(step), missed: referTo(missedStep), ageMs: ms, boundMs: this.#boundMs },
        at: step.reply,
        with: [missedStep.reply, step.invocation],
      });
  };

  #nsBetween(from: number, to: number): number {
    return this.#events.timeAt(to) - this.#events.timeAt(from);
  }

  verdict(): Verdict {
    const verdict = this.#guarantee.verdict("plain reads are recent", "reads");
    const ages = this.#ages;
    if (ages.length === 0) return { ...verdict, detail: "no plain read was answered" };
    const sorted = Float64Array.from(ages).sort();
    const percentile = (percent: number): number =>
      sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * percent) / 100))] ?? 0;
    const stale = sorted.length - firstAtLeast(sorted, Number.MIN_VALUE);
    const counts: { [name: string]: number } = { reads: ages.length, stale };
    for (const percent of percentiles) counts[`p${percent} ms`] = percentile(percent);
    const share = ((100 * stale) / ages.length).toFixed(1);
    const summary = `${share} % of ${plural(ages.length, "plain read")} are stale, at most by ${percentile(100).toFixed(1)} ms`;
    return {
      ...withDetail(verdict, verdict.verdict === "holds" ? summary : `${summary}: above the bound`),
      counts,
    };
  }
}
