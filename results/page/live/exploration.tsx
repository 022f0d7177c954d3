import type { ComponentChild } from "preact";
import { describeProgress, type ProgressLine } from "../../exploration/progress.ts";
import { duration } from "../common/format.ts";
import { Show, useLoaded } from "../common/loading.tsx";
import { store } from "../common/store.ts";
import { Data } from "../common/text.tsx";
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

function Progress({ lines }: { readonly lines: readonly ProgressLine[] }): ComponentChild {
  const last = lines.at(-1);
  if (last === undefined) return null;
  return (
    <section class="live">
      <h2>Progress after {duration(1000 * last.seconds)}</h2>
      <p>
        <Data text={describeProgress(last)} />
      </p>
      <Curve lines={lines} />
      <p class="legend">
        <span>
          <i class="states" /> states
        </span>
        <span>
          <i class="left" /> still to explore
        </span>
      </p>
    </section>
  );
}

const width = 720;
const height = 80;

/** States found, and states left to explore, over time. */
function Curve({ lines }: { readonly lines: readonly ProgressLine[] }): ComponentChild {
  const { seconds } = lines.at(-1)!;
  // Each search counts from zero, so the last count need not be the highest.
  const highest = Math.max(1, ...lines.flatMap(({ distinct, waiting }) => [distinct, waiting]));
  const path = (of: (line: ProgressLine) => number): string =>
    lines
      .map((line) => `${(width * line.seconds) / seconds},${height - (height * of(line)) / highest}`)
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
