import { visible } from "../../common/text.tsx";
import type { Band, Span } from "./bands.ts";
import { axisOf, drawText, gutterOf, type Sheet } from "./drawing.ts";
import { ticksOf, type Focus, type TimeWindow } from "./time-window.ts";
import type { Moment } from "../history/moment.ts";

export const axisHeight = 24;
export const bandHeight = 20;

/** The time axis, and below it the bands. */
export function drawBands(sheet: Sheet, bands: readonly Band[], window: TimeWindow): void {
  const { context, width, height, colour } = sheet;
  const gutter = gutterOf(width);
  const { x } = axisOf(window, width);
  drawGrid(sheet, window);
  context.fillStyle = colour("--soft");
  for (const { at, label } of ticksOf(window.from, window.to, (width - gutter) / 110)) {
    if (x(at) + 30 < width) context.fillText(label, x(at) + 4, axisHeight / 2);
  }
  bands.forEach(({ label, spans, moments }, row) => {
    const y = axisHeight + row * bandHeight;
    context.fillStyle = colour("--soft");
    drawText(context, visible(label), 0, y + bandHeight / 2, gutter - 8);
    context.save();
    context.beginPath();
    context.rect(gutter, 0, width - gutter, height);
    context.clip();
    for (const span of spans) {
      if (span.to < window.from || span.from > window.to) continue;
      const left = Math.max(gutter, x(span.from));
      const right = Math.min(width, x(span.to));
      context.fillStyle = colour(span.colour) || colour("--fault");
      context.globalAlpha = 0.4;
      context.fillRect(left, y + 1, Math.max(2, right - left - 1), bandHeight - 3);
      context.globalAlpha = 1;
      context.fillRect(left, y + bandHeight - 4, Math.max(2, right - left - 1), 2);
      context.fillStyle = colour("--ink");
      drawText(context, visible(span.label), left + 5, y + bandHeight / 2 - 0.5, right - left - 10);
    }
    context.fillStyle = colour("--ink");
    for (const { at } of moments) {
      context.beginPath();
      context.arc(x(at), y + bandHeight - 3, 2.5, 0, 2 * Math.PI);
      context.fill();
    }
    context.restore();
  });
}

/** Vertical lines at round times, and the shades of faults, on any canvas with the time axis. */
export function drawGrid(
  { context, width, height, colour }: Sheet,
  window: TimeWindow,
  shades: readonly Span[] = [],
): void {
  const gutter = gutterOf(width);
  const { x } = axisOf(window, width);
  context.fillStyle = colour("--grid");
  for (const { at } of ticksOf(window.from, window.to, (width - gutter) / 110))
    context.fillRect(x(at), 0, 1, height);
  context.globalAlpha = 0.09;
  for (const { from, to, colour: name } of shades) {
    if (to < window.from || from > window.to) continue;
    const left = Math.max(gutter, x(from));
    context.fillStyle = colour(name) || colour("--fault");
    context.fillRect(left, 0, Math.max(1, Math.min(width, x(to)) - left), height);
  }
  context.globalAlpha = 1;
}

/** A line at the moment of the violation, from `top` down. */
export function drawViolation(
  { context, width, height, colour }: Sheet,
  window: TimeWindow,
  focus: Focus | undefined,
  top: number,
): void {
  if (focus === undefined || focus.at < window.from || focus.at > window.to) return;
  context.fillStyle = colour("--violated");
  context.fillRect(axisOf(window, width).x(focus.at) - 1, top, 2, height - top);
}

/** A dashed line at the selected moment, from `top` down. The violation has its own line. */
export function drawMoment(
  { context, width, height, colour }: Sheet,
  window: TimeWindow,
  { kind, timeNs }: Moment,
  top: number,
): void {
  if (kind === "violation" || timeNs < window.from || timeNs > window.to) return;
  const x = axisOf(window, width).x(timeNs);
  const dashLength = 4;
  context.fillStyle = colour("--ink");
  for (let y = top; y < height; y += 2 * dashLength) context.fillRect(x - 1, y, 2, dashLength);
}
