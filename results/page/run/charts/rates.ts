import { kinds, notCompleted } from "../history/operations.ts";
import type { Operations } from "../history/operations.ts";
import { outcomeOf, type OperationEnding } from "../timeline/lanes.ts";

/** The operations that ended within one short interval. */
export interface Bin {
  /** ns since the run's start, at the middle. */
  readonly middleNs: number;
  /** Operations per second, by outcome. */
  readonly rates: { readonly [outcome in OperationEnding]: number };
  /** Latencies of answered operations in ns, for each of `quantiles`; NaN if nothing was answered. */
  readonly latencies: readonly number[];
}

export const quantiles = [0.5, 0.95, 0.99, 1] as const;

const binsMax = 160;
const binsMin = 20;
/** With fewer operations in a bin, the chart would show mostly noise. */
const operationsOfBin = 12;

/** Counts the operations that pass the filter, by their end time. */
export function ratesOf(
  { count, start, end, kind, completion, f, table }: Operations,
  window: { readonly from: number; readonly to: number },
  passes: (row: number) => boolean,
): readonly Bin[] {
  const endsInWindow = (row: number): boolean => end(row) >= window.from && end(row) < window.to;
  let inWindow = 0;
  for (let row = 0; row < count; row++) if (endsInWindow(row)) inWindow++;
  const binCount = Math.max(binsMin, Math.min(binsMax, Math.round(inWindow / operationsOfBin)));
  const widthNs = (window.to - window.from) / binCount;
  const bins = Array.from({ length: binCount }, () => ({
    ok: 0,
    fail: 0,
    info: 0,
    histogram: new LatencyHistogram(),
  }));

  const ping = table.functions.indexOf("ping");
  for (let row = 0; row < count; row++) {
    if (!endsInWindow(row) || completion[row] === notCompleted || !passes(row)) continue;
    const bin = bins[Math.min(binCount - 1, Math.floor((end(row) - window.from) / widthNs))]!;
    const outcome = outcomeOf(kinds[kind(row)]!);
    bin[outcome]++;
    // A ping is recorded only with its reply, so it has no latency.
    if (outcome !== "info" && f(row) !== ping) bin.histogram.add(end(row) - start(row));
  }

  const perSecond = (operations: number): number => (operations / widthNs) * 1e9;
  return bins.map(({ ok, fail, info, histogram }, index) => ({
    middleNs: window.from + (index + 0.5) * widthNs,
    rates: { ok: perSecond(ok), fail: perSecond(fail), info: perSecond(info) },
    latencies: quantiles.map((share) => histogram.quantile(share)),
  }));
}

const bucketsPerDoubling = 16;
/** 2^50 ns are 13 days. */
const bucketCount = 50 * bucketsPerDoubling;

/**
 * Counts latencies in buckets whose bounds are 1/16 of a doubling apart, so a quantile is at most 4.4 % too
 * high. Sorting the latencies instead would take too long while the reader moves the timeline.
 */
class LatencyHistogram {
  readonly #buckets = new Uint32Array(bucketCount);
  #total = 0;
  #longestNs = 1;

  add(latencyNs: number): void {
    const bucket = Math.ceil(Math.log2(Math.max(1, latencyNs)) * bucketsPerDoubling);
    this.#buckets[Math.min(bucketCount - 1, bucket)]!++;
    this.#total++;
    this.#longestNs = Math.max(this.#longestNs, latencyNs);
  }

  /** In ns; NaN if the histogram is empty. */
  quantile(share: number): number {
    if (this.#total === 0) return Number.NaN;
    let reached = 0;
    const bucket = this.#buckets.findIndex((count) => (reached += count) >= share * this.#total);
    return Math.min(this.#longestNs, 2 ** (bucket / bucketsPerDoubling));
  }
}
