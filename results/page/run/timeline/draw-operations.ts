/*
 * Draws operations as bars. A zoomed-out lane can have thousands of operations in one pixel. So operations
 * that are too narrow for a bar compete for their pixels, and the most important one colours each pixel.
 */
import { kinds, type Kind } from "../history/operations.ts";
import { axisOf, drawText, gutterOf, type Sheet, withinPlot } from "./drawing.ts";
import { firstEndingFrom, type Lanes, noLane, positionOf } from "./lanes.ts";
import type { TimeWindow } from "./time-window.ts";

/** The operations to draw. Each is known by its row in the operation table. */
interface Scene {
  readonly lanes: Lanes;
  readonly window: TimeWindow;
  /** The operations of the violation, with their numbers. */
  readonly marked: ReadonlyMap<number, number>;
  /** `noRow` for none. */
  readonly selected: number;
  /** 1 for each operation that the search has found; undefined if there is no search. All others are pale. */
  readonly searchHits: Uint8Array | undefined;
  readonly textOf: (operation: number) => string;
}

/** The first lane in view, and the position of its upper edge, which may be above the canvas. */
export interface VisibleRows {
  readonly first: number;
  readonly top: number;
  readonly laneHeight: number;
}

/** What a bar looks like. Kinds also differ in shape, so that the page does not rely on colour. */
interface Style {
  readonly colour: string;
  /** The share of the lane's height. */
  readonly height: number;
  readonly fill: "solid" | "hollow" | "hatched";
  /** When several operations share a pixel, the highest rank is drawn. */
  readonly rank: number;
}

const styles: { readonly [kind in Kind | "notFound"]: Style } = {
  notFound: { colour: "--line", height: 0.2, fill: "solid", rank: 0 },
  other: { colour: "--other", height: 0.35, fill: "solid", rank: 1 },
  read: { colour: "--read", height: 0.6, fill: "solid", rank: 2 },
  write: { colour: "--write", height: 1, fill: "solid", rank: 3 },
  fail: { colour: "--fail", height: 1, fill: "hollow", rank: 4 },
  info: { colour: "--info", height: 1, fill: "hatched", rank: 5 },
};
const stylesByKind = kinds.map((kind) => styles[kind]);

// Sizes in pixels.
const barWidthMin = 3;
const labelledWidthMin = 24;
const laneMargin = 2;
const textPadding = 4;
const edgeWidth = 2;
const frameWidthMin = 5;
const badgeWidth = 15;
/** A bar that continues outside the window ends this far outside, so that no edge shows. */
const overhang = 4;

const opacity = { hollow: 0.15, labelled: 0.35 };
/** A labelled bar is pale. Its foot has the full colour, and this share of its style's height. */
const footShare = 0.22;

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Draws the visible lanes, and frames the operations of the violation and the selected one. */
export function drawOperations(sheet: Sheet, scene: Scene, rows: VisibleRows): void {
  const hatching = hatchingOf(sheet);
  withinPlot(sheet, () => {
    for (const { lane, y } of lanesInView(sheet, scene.lanes, rows)) {
      const strip = { y: y + laneMargin, height: rows.laneHeight - 2 * laneMargin };
      drawLane(sheet, scene, lane, strip, hatching);
    }
  });
  drawMarks(sheet, scene, rows);
}

/** Each visible lane, with the position of its upper edge. */
export function lanesInView(
  sheet: Sheet,
  lanes: Lanes,
  { first, top, laneHeight }: VisibleRows,
): readonly { readonly lane: number; readonly y: number }[] {
  const length = Math.min(lanes.labels.length - first, Math.ceil((sheet.height - top) / laneHeight));
  return Array.from({ length }, (_, row) => ({ lane: first + row, y: top + row * laneHeight }));
}

type Strip = Pick<Box, "y" | "height">;

function drawLane(sheet: Sheet, scene: Scene, lane: number, strip: Strip, hatching: CanvasPattern): void {
  const { lanes, window, searchHits, textOf } = scene;
  const { x } = axisOf(window, sheet.width);
  // For each pixel column, the style of the most important narrow operation in it.
  const pixels = Array.from<Style | undefined>({ length: Math.ceil(sheet.width) });
  // The columns of `lanes` hold one lane after another, each in the order of time. `at` is a position in
  // them.
  const laneEnd = lanes.begins[lane + 1]!;
  for (let at = firstEndingFrom(lanes, lane, window.from); at < laneEnd; at++) {
    if (lanes.start[at]! > window.to) break;
    const operation = lanes.operations[at]!;
    const style = searchHits?.[operation] === 0 ? styles.notFound : stylesByKind[lanes.kind[at]!]!;
    const left = Math.max(gutterOf(sheet.width) - overhang, x(lanes.start[at]!));
    const right = Math.min(sheet.width + overhang, x(lanes.end[at]!));
    if (right - left < barWidthMin) {
      claimPixels(pixels, left, right, style);
      continue;
    }
    // One pixel separates a bar from the next one.
    const box = { ...strip, x: left, width: right - left - 1 };
    drawBar(sheet, box, style, hatching);
    if (box.width >= labelledWidthMin) drawLabel(sheet, box, style, textOf(operation));
  }
  // Only now is the winner of each pixel known.
  drawPixels(sheet, pixels, strip);
}

function claimPixels(pixels: (Style | undefined)[], left: number, right: number, style: Style): void {
  for (let pixel = Math.floor(left); pixel <= Math.min(pixels.length - 1, right); pixel++) {
    const present = pixels[pixel];
    if (present === undefined || style.rank > present.rank) pixels[pixel] = style;
  }
}

/** Draws each run of pixels with the same style as one rectangle. */
function drawPixels({ context, colour }: Sheet, pixels: readonly (Style | undefined)[], strip: Strip): void {
  for (const style of Object.values(styles)) {
    context.fillStyle = colour(style.colour);
    const height = strip.height * style.height;
    for (let start = pixels.indexOf(style); start !== -1;) {
      let end = start;
      while (pixels[end] === style) end++;
      context.fillRect(start, strip.y + strip.height - height, end - start, height);
      start = pixels.indexOf(style, end);
    }
  }
}

function drawBar(
  { context, colour }: Sheet,
  { x, y, width, height }: Box,
  style: Style,
  hatching: CanvasPattern,
): void {
  const fillBottom = (pixels: number, alpha = 1): void => {
    context.globalAlpha = alpha;
    context.fillRect(x, y + height - pixels, width, pixels);
    context.globalAlpha = 1;
  };
  context.fillStyle = colour(style.colour);
  if (style.fill === "hollow") {
    fillBottom(height, opacity.hollow);
    context.strokeStyle = colour(style.colour);
    context.lineWidth = 1;
    // A thin line is sharp only in the middle of a pixel.
    context.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
  } else if (width >= labelledWidthMin) {
    // The bar is pale so that its label can be read. Its foot and its left edge have the full colour.
    fillBottom(height, opacity.labelled);
    fillBottom(Math.max(edgeWidth, Math.round(height * style.height * footShare)));
    context.fillRect(x, y, edgeWidth, height);
  } else {
    fillBottom(height * style.height);
  }
  if (style.fill === "hatched") {
    context.fillStyle = hatching;
    fillBottom(height);
  }
}

function drawLabel({ context, colour, width }: Sheet, box: Box, style: Style, text: string): void {
  const left = Math.max(gutterOf(width), box.x) + textPadding;
  const right = Math.min(width, box.x + box.width) - textPadding;
  context.fillStyle = colour(style === styles.notFound || style.fill === "hollow" ? "--soft" : "--ink");
  drawText(context, text, left, box.y + box.height / 2 + 1, right - left);
}

function drawMarks(sheet: Sheet, scene: Scene, rows: VisibleRows): void {
  const { context, colour } = sheet;
  const drawFrame = ({ x, y, width, height }: Box, name: string): void => {
    context.strokeStyle = colour(name);
    context.lineWidth = edgeWidth;
    context.strokeRect(x, y, width, height);
  };
  const frames = [...scene.marked].flatMap(([operation, number]) => {
    const box = frameOf(sheet, scene, rows, operation);
    return box === undefined ? [] : [{ box, number }];
  });
  // The numbers come last, so that no frame covers one.
  for (const { box } of frames) drawFrame(box, "--violated");
  for (const { box, number } of frames) drawBadge(sheet, box, number);

  const selected = frameOf(sheet, scene, rows, scene.selected);
  if (selected !== undefined) drawFrame(selected, "--ink");
}

/** A box just around an operation's bar; undefined if the operation is out of view or filtered out. */
function frameOf(
  { width, height }: Sheet,
  { lanes, window }: Scene,
  { first, top, laneHeight }: VisibleRows,
  operation: number,
): Box | undefined {
  // Without a selection, the operation is `noRow`, which has no entry.
  const lane = lanes.laneOf[operation] ?? noLane;
  const y = top + (lane - first) * laneHeight;
  if (lane === noLane || y < -laneHeight || y > height) return undefined;
  const at = positionOf(lanes, operation);
  if (lanes.end[at]! < window.from || lanes.start[at]! > window.to) return undefined;

  const { x } = axisOf(window, width);
  const left = Math.max(gutterOf(width), x(lanes.start[at]!)) - edgeWidth / 2;
  const right = Math.min(width + overhang, x(lanes.end[at]!));
  return {
    x: left,
    y: y + edgeWidth / 2,
    width: Math.max(frameWidthMin, right - left),
    height: laneHeight - edgeWidth,
  };
}

/** A number on the left of a frame. */
function drawBadge({ context, colour }: Sheet, frame: Box, number: number): void {
  const left = frame.x - edgeWidth / 2 - badgeWidth;
  context.save();
  context.fillStyle = colour("--violated");
  context.fillRect(left, frame.y, badgeWidth, frame.height);
  context.fillStyle = colour("--card");
  context.textAlign = "center";
  context.font = "600 10.5px system-ui, sans-serif";
  context.fillText(String(number), left + badgeWidth / 2, frame.y + frame.height / 2);
  context.restore();
}

/** Diagonal stripes in the colour of the background. */
function hatchingOf({ context, colour }: Sheet): CanvasPattern {
  const size = 6;
  const tile = new OffscreenCanvas(size, size);
  const pen = tile.getContext("2d")!;
  pen.strokeStyle = colour("--card");
  pen.lineWidth = 1.5;
  // The stripes of the neighbouring tiles touch the corners of this one.
  for (const x of [-size, 0, size]) {
    pen.moveTo(x, size);
    pen.lineTo(x + size, 0);
  }
  pen.stroke();
  return context.createPattern(tile, "repeat")!;
}
