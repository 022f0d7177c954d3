import { firstThat } from "../../../../checkers/ascending.ts";
import { kinds, type Kind } from "../../../columns/operation-table.ts";
import { axisOf, drawText, gutterOf, type Sheet } from "./drawing.ts";
import type { Lanes } from "./lanes.ts";
import type { TimeWindow } from "./time-window.ts";

/** Operations to highlight, by their rows in the table. */
export interface Emphasis {
  /** The operations of the violation, with their numbers. */
  readonly marked: ReadonlyMap<number, number>;
  readonly selected: number;
  /** 1 for each operation that the search has found; undefined if there is no search. All others are pale. */
  readonly found?: Uint8Array | undefined;
}

/** What a bar looks like besides its colour, so that the page does not rely on colour. */
const shapes: {
  readonly [kind in Kind]: { readonly top: number; readonly isHollow?: true; readonly isHatched?: true };
} = {
  read: { top: 0.4 },
  write: { top: 0 },
  other: { top: 0.65 },
  fail: { top: 0, isHollow: true },
  info: { top: 0, isHatched: true },
};
const pale = kinds.length;
/** When several operations share a pixel, the highest rank is drawn: an unknown outcome beats a failure. */
const ranks = [1, 2, 0, 3, 4, -1];
/** A narrower operation shares its pixels with others. */
const widthOfBarMin = 3;

/** The rows from `first` on, each `laneHeight` pixels high; the first one begins at `top`. */
export function drawOperations(
  sheet: Sheet,
  lanes: Lanes,
  window: TimeWindow,
  rows: { readonly first: number; readonly top: number; readonly laneHeight: number },
  emphasis: Emphasis,
  textOf: (operation: number) => string,
): void {
  const { context, width, height, colour } = sheet;
  const gutter = gutterOf(width);
  const colours = [...kinds.map((kind) => colour(`--${kind}`)), colour("--line")];
  const hatching = hatchingOf(context, colour("--card"));
  const { x } = axisOf(window, width);
  const pixels = new Int8Array(Math.ceil(width));
  const bar = rows.laneHeight - (rows.laneHeight > 10 ? 4 : 1);
  context.save();
  context.beginPath();
  context.rect(gutter, 0, width - gutter, height);
  context.clip();
  for (
    let lane = rows.first, y = rows.top + 2;
    lane < lanes.labels.length && y < height;
    lane++, y += rows.laneHeight
  ) {
    const until = lanes.begins[lane + 1]!;
    pixels.fill(-1);
    let isShared = false;
    for (let at = firstEndingFrom(lanes, lane, window.from); at < until; at++) {
      if (lanes.start[at]! > window.to) break;
      const operation = lanes.operations[at]!;
      const kind = emphasis.found?.[operation] === 0 ? pale : lanes.kind[at]!;
      const left = x(lanes.start[at]!);
      const right = x(lanes.end[at]!);
      if (right - left >= widthOfBarMin) {
        const a = Math.max(gutter - 4, left);
        const b = Math.min(width + 4, right);
        drawBar(context, { kind, x: a, y, width: b - a - 1, height: bar, colours, hatching });
        if (rows.laneHeight >= 15 && b - a > 24) {
          const a = Math.max(gutter, left);
          context.fillStyle =
            kind === pale || shapes[kinds[kind]!].isHollow ? colour("--soft") : colour("--ink");
          drawText(context, textOf(operation), a + 4, y + bar / 2 + 1, Math.min(width, right) - a - 8);
        }
        continue;
      }
      isShared = true;
      for (let px = Math.max(0, Math.floor(left)); px <= Math.min(pixels.length - 1, right); px++) {
        const present = pixels[px]!;
        if (present === -1 || ranks[kind]! > ranks[present]!) pixels[px] = kind;
      }
    }
    if (isShared) drawPixels(context, pixels, y, bar, colours);
  }
  context.restore();
  drawMarks(sheet, lanes, window, rows, emphasis);
}

/** The first operation of a lane that ends at this time or later. */
function firstEndingFrom({ begins, end }: Lanes, lane: number, time: number): number {
  const begin = begins[lane]!;
  return begin + firstThat(begins[lane + 1]! - begin, (at) => end[begin + at]! >= time);
}

interface Bar {
  readonly kind: number;
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly colours: readonly string[];
  readonly hatching: CanvasPattern | string;
}

/** Wide bars carry text, so their colour is pale. */
function drawBar(
  context: CanvasRenderingContext2D,
  { kind, x, y, width, height, colours, hatching }: Bar,
): void {
  const shape = kind === pale ? { top: 0.8 } : shapes[kinds[kind]!];
  const top = y + height * shape.top;
  const high = height * (1 - shape.top);
  context.fillStyle = colours[kind]!;
  const isWide = width > 24;
  if (isWide || "isHollow" in shape) {
    context.globalAlpha = "isHollow" in shape ? 0.15 : 0.35;
    context.fillRect(x, y, width, height);
    context.globalAlpha = 1;
    if ("isHollow" in shape) {
      context.strokeStyle = colours[kind]!;
      context.lineWidth = 1;
      context.strokeRect(x + 0.5, y + 0.5, Math.max(1, width - 1), height - 1);
      return;
    }
    // A foot in the full colour. Its height shows the kind.
    const foot = Math.max(2, Math.round(high * 0.22));
    context.fillRect(x, y + height - foot, width, foot);
    context.fillRect(x, y, 2, height);
  } else context.fillRect(x, top, width, high);
  if ("isHatched" in shape) {
    context.fillStyle = hatching;
    context.fillRect(x, y, width, height);
  }
}

function drawPixels(
  context: CanvasRenderingContext2D,
  pixels: Int8Array,
  y: number,
  height: number,
  colours: readonly string[],
): void {
  colours.forEach((colour, kind) => {
    const top = kind === pale ? 0.8 : shapes[kinds[kind]!].top;
    context.fillStyle = colour;
    for (let px = 0; px < pixels.length;) {
      const begin = px;
      while (pixels[px] === kind) px++;
      if (px > begin) context.fillRect(begin, y + height * top, px - begin, height * (1 - top));
      else px++;
    }
  });
}

/** Frames around the operations of the violation, with their numbers, and around the selected one. */
function drawMarks(
  { context, width, height, colour }: Sheet,
  lanes: Lanes,
  window: TimeWindow,
  { first, top, laneHeight }: { readonly first: number; readonly top: number; readonly laneHeight: number },
  { marked, selected }: Emphasis,
): void {
  const { x } = axisOf(window, width);
  const gutter = gutterOf(width);
  const frame = (
    operation: number,
    name: string,
  ): { readonly left: number; readonly y: number } | undefined => {
    const lane = lanes.laneOf[operation] ?? -1;
    const y = top + (lane - first) * laneHeight;
    if (lane === -1 || y < -laneHeight || y > height) return undefined;
    const at = positionOf(lanes, operation);
    const left = x(lanes.start[at]!);
    const right = x(lanes.end[at]!);
    if (right < gutter || left > width) return undefined;
    context.strokeStyle = colour(name);
    context.lineWidth = 2;
    const seen = Math.max(gutter, left);
    context.strokeRect(seen - 1, y + 1, Math.max(5, Math.min(width + 4, right) - seen + 1), laneHeight - 2);
    return { left: seen, y };
  };
  const placed = [...marked].flatMap(([operation, number]) => {
    const place = frame(operation, "--violated");
    return place === undefined ? [] : [{ ...place, number }];
  });
  context.textAlign = "center";
  context.font = "600 10.5px system-ui, sans-serif";
  for (const { left, y, number } of placed) {
    context.fillStyle = colour("--violated");
    context.fillRect(left - 17, y + 1, 15, laneHeight - 2);
    context.fillStyle = colour("--card");
    context.fillText(String(number), left - 9.5, y + laneHeight / 2 + 0.5);
  }
  context.textAlign = "left";
  if (selected !== -1) frame(selected, "--ink");
}

/** The position of an operation in the lanes' lists. */
export function positionOf({ begins, operations, laneOf }: Lanes, operation: number): number {
  const begin = begins[laneOf[operation]!]!;
  return (
    begin + firstThat(begins[laneOf[operation]! + 1]! - begin, (at) => operations[begin + at]! >= operation)
  );
}

/** The operation at a place, or the nearest one within a few pixels; -1 if there is none. */
export function operationAt(lanes: Lanes, lane: number, time: number, reachNs: number): number {
  if (lane < 0 || lane >= lanes.labels.length) return -1;
  const at = firstEndingFrom(lanes, lane, time);
  const until = lanes.begins[lane + 1]!;
  const far = (position: number): number =>
    position < lanes.begins[lane]! || position >= until
      ? Infinity
      : Math.max(0, lanes.start[position]! - time, time - lanes.end[position]!);
  const nearest = far(at - 1) < far(at) ? at - 1 : at;
  return far(nearest) <= reachNs ? lanes.operations[nearest]! : -1;
}

function hatchingOf(context: CanvasRenderingContext2D, colour: string): CanvasPattern | string {
  const tile = new OffscreenCanvas(6, 6);
  const drawn = tile.getContext("2d")!;
  drawn.strokeStyle = colour;
  drawn.lineWidth = 1.5;
  for (const at of [-6, 0, 6]) {
    drawn.moveTo(at, 6);
    drawn.lineTo(at + 6, 0);
  }
  drawn.stroke();
  return context.createPattern(tile, "repeat") ?? "transparent";
}
