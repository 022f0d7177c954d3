import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { RefObject } from "preact";
import type { TimeWindow } from "./time-window.ts";

/** The arguments of a drawing function. Sizes are in CSS pixels. */
export interface Sheet {
  readonly context: CanvasRenderingContext2D;
  readonly width: number;
  readonly height: number;
  /** The value of a colour's variable: `colour("--read")`. */
  colour(name: string): string;
}

/** The space for the names of rows, left of the time axis. */
export function gutterOf(width: number): number {
  return width < 600 ? 64 : 120;
}

/** Converts between a time and its position on a canvas of this width. */
export function axisOf(
  { from, to }: TimeWindow,
  width: number,
): { x(ns: number): number; timeAt(x: number): number } {
  const gutter = gutterOf(width);
  const scale = (width - gutter) / (to - from);
  return {
    x: (ns) => gutter + (ns - from) * scale,
    timeAt: (x) => from + (x - gutter) / scale,
  };
}

/** Clips what `draw` paints, so that it does not cover the names of the rows. */
export function withinPlot({ context, width, height }: Sheet, draw: () => void): void {
  const gutter = gutterOf(width);
  context.save();
  context.beginPath();
  context.rect(gutter, 0, width - gutter, height);
  context.clip();
  draw();
  context.restore();
}

/**
 * A canvas that is redrawn, at most once per frame, when the time window moves, its component renders, or its
 * size or the colours change.
 */
export function useDrawing(
  window: TimeWindow,
  draw: (sheet: Sheet) => void,
): RefObject<HTMLCanvasElement | null> {
  const canvas = useRef<HTMLCanvasElement>(null);
  const latest = useRef(draw);
  latest.current = draw;
  const redraw = useRef(() => {});
  useEffect(() => {
    let frame = 0;
    redraw.current = () => {
      if (frame !== 0) return;
      frame = requestAnimationFrame(() => {
        frame = 0;
        if (canvas.current !== null) latest.current(sheetOf(canvas.current));
      });
    };
    const again = (): void => redraw.current();
    const endFollowing = window.follow(again);
    const sizes = new ResizeObserver(again);
    if (canvas.current !== null) sizes.observe(canvas.current);
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.addEventListener("change", again);
    return () => {
      cancelAnimationFrame(frame);
      endFollowing();
      sizes.disconnect();
      scheme.removeEventListener("change", again);
    };
  }, [window]);
  useLayoutEffect(() => redraw.current());
  return canvas;
}

function sheetOf(canvas: HTMLCanvasElement): Sheet {
  const { clientWidth: width, clientHeight: height } = canvas;
  const ratio = devicePixelRatio;
  const deviceWidth = Math.round(width * ratio);
  const deviceHeight = Math.round(height * ratio);
  if (canvas.width !== deviceWidth) canvas.width = deviceWidth;
  if (canvas.height !== deviceHeight) canvas.height = deviceHeight;
  const context = canvas.getContext("2d")!;
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.clearRect(0, 0, width, height);
  context.font = "11.5px system-ui, sans-serif";
  context.textBaseline = "middle";
  const style = getComputedStyle(canvas);
  // Each bar asks for its colour, and a lookup in the style is slow.
  const colours: Record<string, string> = {};
  return { context, width, height, colour: (name) => (colours[name] ??= style.getPropertyValue(name)) };
}

/** Draws a text that ends with "…" if it does not fit. Draws nothing if almost nothing fits. */
export function drawText(
  context: CanvasRenderingContext2D,
  text: string,
  x: number,
  y: number,
  widthMax: number,
): void {
  if (widthMax < 12) return;
  // No character is narrower than 2 pixels. This first cut keeps the measuring of a long text cheap.
  let shown = text.slice(0, Math.ceil(widthMax / 2));
  if (context.measureText(shown).width > widthMax) {
    const share = widthMax / context.measureText(shown).width;
    shown = shown.slice(0, Math.floor(shown.length * share));
    while (shown !== "" && context.measureText(`${shown}…`).width > widthMax) shown = shown.slice(0, -1);
    if (shown === "") return;
    shown += "…";
  }
  context.fillText(shown, x, y);
}
