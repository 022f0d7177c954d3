import { visible } from "../../common/text.tsx";
import type { Band, Span } from "./bands.ts";
import { axisOf, drawText, gutterOf, type Sheet, withinPlot } from "./drawing.ts";
import { ticksOf, type Focus, type TimeWindow } from "./time-window.ts";
import type { Moment } from "../history/moment.ts";

// Sizes in pixels.
export const axisHeight = 24;
export const bandHeight = 20;
const tickDistanceMin = 110;
const tickLabelWidth = 30;
const textPadding = 4;
const underlineHeight = 2;
const dotRadius = 2.5;

const opacity = { span: 0.4, shade: 0.09 };

/**
 * The time axis, and below it the bands: rows with boxes for periods and dots for moments. Their names are in
 * the *gutter*, which is the margin on the left. `x` turns a time into a position.
 */
export function drawBands(sheet: Sheet, bands: readonly Band[], window: TimeWindow): void {
  const { context, width, colour } = sheet;
  const { x } = axisOf(window, width);
  drawGrid(sheet, window);
  context.fillStyle = colour("--soft");
  for (const { at, label } of ticksFor(window, width)) {
    if (x(at) + tickLabelWidth < width) context.fillText(label, x(at) + textPadding, axisHeight / 2);
  }
  bands.forEach(({ label, spans, moments }, row) => {
    const y = axisHeight + row * bandHeight;
    context.fillStyle = colour("--soft");
    drawText(context, visible(label), 0, y + bandHeight / 2, gutterOf(width) - 2 * textPadding);
    withinPlot(sheet, () => {
      for (const span of spans) drawSpan(sheet, window, span, y);
      context.fillStyle = colour("--ink");
      for (const { at } of moments) {
        context.beginPath();
        context.arc(x(at), y + bandHeight - dotRadius, dotRadius, 0, 2 * Math.PI);
        context.fill();
      }
    });
  });
}

/** A pale box with a label, underlined in the full colour. It leaves a gap to its neighbours. */
function drawSpan({ context, width, colour }: Sheet, window: TimeWindow, span: Span, y: number): void {
  if (span.to < window.from || span.from > window.to) return;
  const { x } = axisOf(window, width);
  // The box is cut to the visible part, so the label of a long span stays in view.
  const left = Math.max(gutterOf(width), x(span.from));
  const right = Math.min(width, x(span.to));
  // Even the shortest span is two pixels wide.
  const box = { top: y + 1, width: Math.max(2, right - left - 1), height: bandHeight - 3 };
  // A family of faults may have no CSS variable of its own. `colour` then returns "".
  context.fillStyle = colour(span.colour) || colour("--fault");
  context.globalAlpha = opacity.span;
  context.fillRect(left, box.top, box.width, box.height);
  context.globalAlpha = 1;
  context.fillRect(left, box.top + box.height - underlineHeight, box.width, underlineHeight);
  context.fillStyle = colour("--ink");
  drawText(
    context,
    visible(span.label),
    left + textPadding,
    box.top + box.height / 2,
    box.width - 2 * textPadding,
  );
}

function ticksFor(window: TimeWindow, width: number): ReturnType<typeof ticksOf> {
  return ticksOf(window, (width - gutterOf(width)) / tickDistanceMin);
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
  for (const { at } of ticksFor(window, width)) context.fillRect(x(at), 0, 1, height);
  context.globalAlpha = opacity.shade;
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
  top = 0,
): void {
  if (focus === undefined || focus.timeNs < window.from || focus.timeNs > window.to) return;
  context.fillStyle = colour("--violated");
  context.fillRect(axisOf(window, width).x(focus.timeNs) - 1, top, 2, height - top);
}

/** A dashed line at the selected moment, from `top` down. The violation has its own line. */
export function drawMoment(
  { context, width, height, colour }: Sheet,
  window: TimeWindow,
  { kind, timeNs }: Moment,
  top = 0,
): void {
  if (kind === "violation" || timeNs < window.from || timeNs > window.to) return;
  const x = axisOf(window, width).x(timeNs);
  const dashLength = 4;
  context.fillStyle = colour("--ink");
  for (let y = top; y < height; y += 2 * dashLength) context.fillRect(x - 1, y, 2, dashLength);
}
