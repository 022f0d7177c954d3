import { NameList } from "../../../columns/names.ts";
import { kinds } from "../../../columns/operation-table.ts";
import type { OperationTable } from "../../../columns/operation-table.ts";
import { outcomeOf, outcomes, type OperationEnding } from "../timeline/lanes.ts";

/** The operations that ended within one short interval. */
export interface Bin {
  /** ns since the run's start, at the middle. */
  readonly at: number;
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
/**
 * Latencies are counted in buckets whose bounds are 1/16 of a doubling apart, so a quantile is at most 4.4 %
 * too high. Sorting them instead would take too long while the reader moves the timeline.
 */
const classesPerDoubling = 16;
const classes = 50 * classesPerDoubling;

/** Counts the operations that pass the filter, by their end time. */
export function ratesOf(
  { count, start, end, kind, completedAt, f, names }: OperationTable,
  window: { readonly from: number; readonly to: number },
  passes: (row: number) => boolean,
): readonly Bin[] {
  let ending = 0;
  for (let row = 0; row < count; row++) if (end[row]! >= window.from && end[row]! < window.to) ending++;
  const binsWanted = Math.max(binsMin, Math.min(binsMax, Math.round(ending / operationsOfBin)));
  const width = (window.to - window.from) / binsWanted;
  const counts = new Uint32Array(binsWanted * classes);
  const ended = new Uint32Array(binsWanted * outcomes.length);
  const longest = new Float64Array(binsWanted);
  const outcomeOfKind = kinds.map((each) => outcomes.indexOf(outcomeOf(each)));
  // A ping is recorded only with its reply, so it has no latency.
  const functions = new NameList(names.functions);
  const isPing = Array.from({ length: functions.length }, (_, at) => functions.at(at) === "ping");
  const info = outcomes.indexOf("info");
  for (let row = 0; row < count; row++) {
    const at = end[row]!;
    if (at < window.from || at >= window.to || completedAt[row] === -1 || !passes(row)) continue;
    const bin = Math.floor((at - window.from) / width);
    const outcome = outcomeOfKind[kind[row]!]!;
    ended[bin * outcomes.length + outcome]!++;
    if (outcome === info || isPing[f[row]!]) continue;
    const latency = Math.max(1, at - start[row]!);
    counts[bin * classes + Math.min(classes - 1, Math.ceil(Math.log2(latency) * classesPerDoubling))]!++;
    longest[bin] = Math.max(longest[bin]!, latency);
  }
  return Array.from({ length: binsWanted }, (_, bin) => {
    const rate = (outcome: OperationEnding): number =>
      (ended[bin * outcomes.length + outcomes.indexOf(outcome)]! / width) * 1e9;
    return {
      at: window.from + (bin + 0.5) * width,
      rates: { ok: rate("ok"), fail: rate("fail"), info: rate("info") },
      latencies: quantilesOf(counts.subarray(bin * classes, (bin + 1) * classes), longest[bin]!),
    };
  });
}

function quantilesOf(counts: Uint32Array, longest: number): readonly number[] {
  const all = counts.reduce((sum, each) => sum + each, 0);
  if (all === 0) return quantiles.map(() => Number.NaN);
  let reached = 0;
  let bound = -1;
  return quantiles.map((share) => {
    while (reached < share * all) reached += counts[++bound]!;
    return Math.min(longest, 2 ** (bound / classesPerDoubling));
  });
}
