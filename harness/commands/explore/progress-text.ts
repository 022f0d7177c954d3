import type { ExplorationProgress } from "../../../checkers/exploration/index.ts";
import { plural } from "../../../model/index.ts";
import type { Progress } from "../../terminal/progress.ts";

/** The rate is that of the last few seconds. */
const rateMs = 5000;

/**
 * Shows an exploration's progress: "1,200,000 states, 310,000 a second, 13 steps deep, 45,000 still to
 * explore, 312 MB". How much is left is known only if there is a time limit.
 */
export function progressOf(
  progress: Progress,
  timeMs: number | undefined,
): (now: ExplorationProgress) => void {
  const started = performance.now();
  const samples: { readonly atMs: number; readonly distinct: number }[] = [];
  return ({ distinct, level, waiting, bytes }) => {
    const atMs = performance.now();
    // With --continue, the next exploration counts from zero.
    if (distinct < (samples.at(-1)?.distinct ?? 0)) samples.length = 0;
    samples.push({ atMs, distinct });
    while (samples.length > 2 && atMs - samples[1]!.atMs > rateMs) samples.shift();
    const [first] = samples;
    const rate = (1000 * (distinct - first!.distinct)) / Math.max(1, atMs - first!.atMs);
    const parts = [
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
