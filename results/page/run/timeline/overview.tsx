import type { ComponentChild } from "preact";
import { useEffect, useMemo } from "preact/hooks";
import type { History } from "../history/history.ts";
import type { Span } from "./bands.ts";
import { gutterOf, useDrawing } from "./drawing.ts";
import type { TimeWindow } from "./time-window.ts";

const bins = 600;
/** The busiest bin has this share of the height. */
const barShare = 0.8;
/** Bars overlap by this many pixels, so that no seam shows between them. */
const overlap = 0.3;
const frameWidth = 1.5;

interface OverviewProps {
  readonly history: History;
  readonly window: TimeWindow;
  readonly marked: ReadonlyMap<number, number>;
  readonly shades: readonly Span[];
  readonly searchHits: Uint8Array | undefined;
}

/**
 * The whole run in one line, marking the part that is visible above. A click or a drag moves to another part.
 */
export function Overview({ history, window, marked, shades, searchHits }: OverviewProps): ComponentChild {
  const { start, count } = history.operations;
  // How many operations start in each bin, relative to the busiest one. A search counts only its matches.
  const density = useMemo(() => {
    const counts = new Float64Array(bins);
    for (let row = 0; row < count; row++) {
      if (searchHits?.[row] === 0) continue;
      counts[Math.min(bins - 1, Math.floor((start(row) / window.spanNs) * bins))]!++;
    }
    const most = Math.max(1, ...counts);
    return counts.map((each) => each / most);
  }, [history, searchHits]);

  const canvas = useDrawing(window, ({ context, width, height, colour }) => {
    const gutter = gutterOf(width);
    const x = (ns: number): number => gutter + (ns / window.spanNs) * (width - gutter);
    context.fillStyle = colour("--well");
    context.fillRect(gutter, 0, width - gutter, height);

    context.globalAlpha = 0.25;
    for (const { from, to, colour: name } of shades) {
      context.fillStyle = colour(name) || colour("--fault");
      context.fillRect(x(from), 0, Math.max(1, x(to) - x(from)), height);
    }
    context.globalAlpha = 1;

    context.fillStyle = colour("--faint");
    const binWidth = (width - gutter) / bins;
    for (const [bin, share] of density.entries()) {
      const barHeight = height * barShare * share;
      context.fillRect(gutter + bin * binWidth, height - barHeight, binWidth + overlap, barHeight);
    }

    context.fillStyle = colour("--violated");
    for (const row of marked.keys()) context.fillRect(x(start(row)) - 1, 0, 2, height);
    context.fillStyle = colour("--soft");
    context.fillText("whole run", 0, height / 2);

    context.strokeStyle = colour("--ink");
    context.lineWidth = frameWidth;
    const windowWidth = Math.max(2 * frameWidth, x(window.to) - x(window.from) - frameWidth);
    context.strokeRect(x(window.from) + frameWidth / 2, frameWidth / 2, windowWidth, height - frameWidth);
  });
  useEffect(() => centreOnPointer(canvas.current!, window), [window]);
  return <canvas class="overview" ref={canvas} aria-hidden="true" />;
}

/** Centres the window where the reader clicks or drags. Returns a function that removes the listeners. */
function centreOnPointer(element: HTMLCanvasElement, window: TimeWindow): () => void {
  const listeners = new AbortController();
  const centre = (event: PointerEvent): void => {
    const { left, width } = element.getBoundingClientRect();
    const gutter = gutterOf(width);
    const at = ((event.clientX - left - gutter) / (width - gutter)) * window.spanNs;
    const half = (window.to - window.from) / 2;
    window.show(at - half, at + half);
  };
  element.addEventListener(
    "pointerdown",
    (event) => {
      element.setPointerCapture(event.pointerId);
      centre(event);
    },
    { signal: listeners.signal },
  );
  element.addEventListener("pointermove", (event) => event.buttons === 1 && centre(event), {
    signal: listeners.signal,
  });
  return () => listeners.abort();
}
