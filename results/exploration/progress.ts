import type { ExplorationProgress } from "../../checkers/models/index.ts";
import { formatCount, plural } from "../../model/plural.ts";

/** The progress of an exploration at one moment, as the terminal and the page show it. */
export interface ProgressLine extends ExplorationProgress {
  /** Since the start of the exploration. */
  readonly seconds: number;
  /** New states in a second, lately. Absent until the present search has reported twice. */
  readonly rate?: number;
}

/** The rate is that of the last few seconds. */
const rateSeconds = 5;

/** Adds the time and the rate to each report of an exploration. */
export class ProgressMeter {
  /** Those of the present search, the oldest first. Only the first may be older than `rateSeconds`. */
  #samples: ProgressLine[] = [];

  measure(progress: ExplorationProgress, elapsedMs: number): ProgressLine {
    const line = { seconds: elapsedMs / 1000, ...progress };
    const last = this.#samples.at(-1);
    // Each search counts from zero. With --continue, several have the same phase.
    if (last !== undefined && (line.phase !== last.phase || line.distinct < last.distinct))
      this.#samples = [];
    const samples = this.#samples;
    samples.push(line);
    while (samples.length > 2 && line.seconds - samples[1]!.seconds > rateSeconds) samples.shift();

    const [oldest = line] = samples;
    if (oldest.seconds === line.seconds) return line;
    return { ...line, rate: Math.round((line.distinct - oldest.distinct) / (line.seconds - oldest.seconds)) };
  }
}

/** "search 2 of 7, 1,200,000 states, 310,000 a second, 13 steps deep, 45,000 still to explore, 312 MB of memory" */
export function describeProgress({ phase, distinct, rate, level, waiting, bytes }: ProgressLine): string {
  return [
    ...(phase === undefined ? [] : [phase]),
    plural(distinct, "state"),
    ...(rate === undefined ? [] : [`${formatCount(rate)} a second`]),
    `${plural(Math.max(0, level - 1), "step")} deep`,
    `${formatCount(waiting)} still to explore`,
    `${formatCount(Math.round(bytes / 1e6))} MB of memory`,
  ].join(", ");
}
