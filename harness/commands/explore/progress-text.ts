import type { ExplorationProgress } from "../../../checkers/models/exploration/index.ts";
import { plural } from "../../../model/index.ts";
import type { Progress } from "../../io/terminal/progress.ts";

/** The rate is that of the last few seconds. */
const rateMs = 5000;

/** The number of distinct states at one time. */
interface Sample {
  readonly atMs: number;
  readonly distinct: number;
}

/** Measures how many distinct states a search finds in a second. */
class RateMeter {
  /** The oldest first. Only the first sample may be older than `rateMs`. */
  #samples: Sample[] = [];

  /** Adds a sample, and returns the rate up to it. */
  add(sample: Sample): number {
    // With --continue, the next exploration counts from zero.
    if (sample.distinct < (this.#samples.at(-1)?.distinct ?? 0)) this.#samples = [];
    const samples = this.#samples;
    samples.push(sample);
    while (samples.length > 2 && sample.atMs - samples[1]!.atMs > rateMs) samples.shift();

    const [oldest = sample] = samples;
    return (1000 * (sample.distinct - oldest.distinct)) / Math.max(1, sample.atMs - oldest.atMs);
  }
}

/**
 * Shows an exploration's progress: "1,200,000 states, 310,000 a second, 13 steps deep, 45,000 still to
 * explore, 312 MB". How much is left is known only if there is a time limit.
 */
export function progressOf(
  progress: Progress,
  timeMs: number | undefined,
): (now: ExplorationProgress) => void {
  const started = performance.now();
  const meter = new RateMeter();
  return ({ phase, distinct, level, waiting, bytes }) => {
    const atMs = performance.now();
    const rate = meter.add({ atMs, distinct });
    const parts = [
      ...(phase === undefined ? [] : [phase]),
      `${number(distinct)} states`,
      `${number(rate)} a second`,
      `${plural(Math.max(0, level - 1), "step")} deep`,
      `${number(waiting)} still to explore`,
      `${number(bytes / 1e6)} MB of memory`,
    ];
    progress.update(timeMs === undefined ? null : (atMs - started) / timeMs, parts.join(", "));
  };
}

function number(value: number): string {
  return Math.round(value).toLocaleString("en");
}
