import type { ComponentChild } from "preact";
import type { ProgressLine } from "../../exploration/exploration-log.ts";
import { formatCount, duration, size } from "../common/format.ts";
import { Show, useLoaded } from "../common/loading.tsx";
import { store } from "../common/store.ts";
import "./live.css";

/** The progress of an exploration that has no result. It updates while the exploration runs. */
export function LiveExploration({ id }: { readonly id: string }): ComponentChild {
  const lines = useLoaded(async () => linesOf(await store.text(id, "progress.jsonl")), [id], id);
  return (
    <Show loaded={lines} what="the progress">
      {(found) => <Progress lines={found} />}
    </Show>
  );
}

/** Leaves out a line that is still being written. */
function linesOf(text: string): readonly ProgressLine[] {
  return text
    .slice(0, text.lastIndexOf("\n") + 1)
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as ProgressLine);
}

/** The rate is that of the last few seconds. */
const rateSeconds = 5;

function Progress({ lines }: { readonly lines: readonly ProgressLine[] }): ComponentChild {
  const last = lines.at(-1);
  if (last === undefined) return null;
  const before = lines.findLast(({ seconds }) => seconds <= last.seconds - rateSeconds) ?? {
    seconds: 0,
    distinct: 0,
  };
  const rate = (last.distinct - before.distinct) / Math.max(0.001, last.seconds - before.seconds);
  return (
    <section class="live">
      <h2>Progress</h2>
      <p>
        {formatCount(last.distinct)} states in {duration(1000 * last.seconds)},{" "}
        {formatCount(Math.round(rate))} per second, paths of {last.level - 1} steps,{" "}
        {formatCount(last.waiting)} left on the queue, {size(last.bytes)} of memory
      </p>
      <Curve lines={lines} />
      <p class="legend">
        <span>
          <i class="states" /> states
        </span>
        <span>
          <i class="left" /> left on the queue
        </span>
      </p>
    </section>
  );
}

const width = 720;
const height = 80;

/** States found, and states left to explore, over time. */
function Curve({ lines }: { readonly lines: readonly ProgressLine[] }): ComponentChild {
  const { seconds, distinct } = lines.at(-1)!;
  const path = (of: (line: ProgressLine) => number): string =>
    lines
      .map(
        (line) =>
          `${(width * line.seconds) / seconds},${height - (height * of(line)) / Math.max(1, distinct)}`,
      )
      .join(" ");
  return (
    <svg
      viewBox={`0 0 ${width} ${height}`}
      preserveAspectRatio="none"
      role="img"
      aria-label="states over time"
    >
      <polyline class="states" points={`0,${height} ${path((line) => line.distinct)}`} />
      <polyline class="left" points={`0,${height} ${path(({ waiting }) => waiting)}`} />
    </svg>
  );
}
