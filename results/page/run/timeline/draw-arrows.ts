import { firstThat } from "../../../../model/ascending.ts";
import type { Arrow, Band } from "./bands.ts";
import { axisHeight, bandHeight } from "./draw-bands.ts";
import { axisOf, gutterOf, type Sheet } from "./drawing.ts";
import type { TimeWindow } from "./time-window.ts";

/** More arrows at once would hide the rows. */
const arrowsMax = 300;
/** More arrows than this are pale, so that the names of the roles can be read. */
const crowdMin = 30;
const head = { length: 5, halfWidth: 3 };

/** The visible messages, or none if there are too many. */
export function seenArrows(arrows: readonly Arrow[], { from, to }: TimeWindow): readonly Arrow[] {
  const first = firstThat(arrows.length, (at) => arrows[at]!.timeNs >= from);
  const end = firstThat(arrows.length, (at) => arrows[at]!.timeNs > to);
  return end - first > arrowsMax ? [] : arrows.slice(first, end);
}

/** Messages between servers as arrows from row to row. */
export function drawArrows(
  { context, width, colour }: Sheet,
  arrows: readonly Arrow[],
  bands: readonly Band[],
  window: TimeWindow,
): void {
  const { x } = axisOf(window, width);
  const rows = middlesOf(bands);
  context.strokeStyle = colour("--soft");
  context.fillStyle = colour("--soft");
  context.lineWidth = 1;
  const seen = seenArrows(arrows, window);
  context.globalAlpha = seen.length > crowdMin ? 0.22 : 0.8;
  for (const { timeNs, from, to } of seen) {
    const begin = rows.get(from);
    const end = rows.get(to);
    if (begin !== undefined && end !== undefined && x(timeNs) >= gutterOf(width))
      drawArrow(context, x(timeNs), begin, end);
  }
  context.globalAlpha = 1;
}

/** The distance between the links of a fault, and half the width of the cross on each, in pixels. */
const linkDistance = 13;
const crossRadius = 3;

/**
 * The links of each fault as crossed arrows between the servers' rows, at the end of the fault's visible part.
 * The labels of the rows are at its beginning.
 */
export function drawLinks(
  { context, width, colour }: Sheet,
  bands: readonly Band[],
  window: TimeWindow,
): void {
  const { x } = axisOf(window, width);
  const rows = middlesOf(bands);
  context.strokeStyle = colour("--ink");
  context.fillStyle = colour("--ink");
  context.lineWidth = 1.5;
  for (const { from, to, links = [] } of bands.flatMap(({ spans }) => spans)) {
    const right = Math.min(width, x(to));
    const fits = right - Math.max(gutterOf(width), x(from)) >= links.length * linkDistance;
    // Some of the links would look like a smaller fault, so it is all or none.
    if (!fits || !links.every((link) => rows.has(link.from) && rows.has(link.to))) continue;
    for (const [position, link] of links.entries()) {
      const px = right - (links.length - position - 0.5) * linkDistance;
      const [begin, end] = [rows.get(link.from)!, rows.get(link.to)!];
      drawArrow(context, px, begin, end);
      if (link.isMutual) drawArrow(context, px, end, begin);
      const y = begin + (Math.sign(end - begin) * bandHeight) / 2;
      for (const slope of [-crossRadius, crossRadius])
        drawLine(context, [px - crossRadius, y - slope], [px + crossRadius, y + slope]);
    }
  }
}

/** The height of each row's middle, by its label. */
function middlesOf(bands: readonly Band[]): ReadonlyMap<string, number> {
  return new Map(bands.map(({ label }, row) => [label, axisHeight + (row + 0.5) * bandHeight]));
}

/** A vertical arrow. */
function drawArrow(context: CanvasRenderingContext2D, x: number, begin: number, end: number): void {
  const base = end > begin ? end - head.length : end + head.length;
  drawLine(context, [x, begin], [x, end]);
  context.beginPath();
  context.moveTo(x, end);
  context.lineTo(x - head.halfWidth, base);
  context.lineTo(x + head.halfWidth, base);
  context.fill();
}

type Point = readonly [x: number, y: number];

function drawLine(context: CanvasRenderingContext2D, from: Point, to: Point): void {
  context.beginPath();
  context.moveTo(...from);
  context.lineTo(...to);
  context.stroke();
}
