/** A straight line, in pixels. */
export interface LineSegment {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

/** An arrow that stands for `count` messages. */
type LabelledArrow = LineSegment & { readonly text: string; readonly count: number };

/** The label of a message, and its place. */
export interface Label<M> {
  readonly message: M;
  readonly text: string;
  readonly box: Box;
}

/** `x` and `y` are its middle. */
interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** The size of a character in the labels' monospaced font, and of an event's mark, in pixels. */
const characterWidth = 6.4;
const lineHeight = 13;
const markSize = 20;
const laneWidth = 8;
/** A label goes just above its arrow, or else just below. */
const offsetsY = [-8, 8];
/**
 * Places along an arrow, the best first. Near its end, a label is in the row of the step that receives it.
 */
const labelPositions = [0.62, 0.5, 0.75, 0.38, 0.85, 0.25, 0.15];

/**
 * Puts a label on each arrow so that it covers no other label, no mark and no lane. An arrow without such a
 * place gets a shorter label, or none; its title still says what it is.
 */
export function placeLabels<M extends LabelledArrow>(
  messages: readonly M[],
  marks: readonly { readonly x: number; readonly y: number }[],
  lanes: readonly number[],
  width: number,
): readonly Label<M>[] {
  const takenBoxes: Box[] = [
    ...marks.map(({ x, y }) => ({ x, y, width: markSize, height: markSize })),
    ...lanes.map((x) => ({ x, y: 0, width: laneWidth, height: Infinity })),
  ];
  const isFree = (box: Box): boolean =>
    isInside(box, width) && takenBoxes.every((other) => areApart(box, other));
  return messages.flatMap((message) => {
    for (const text of textsOf(message)) {
      const size = { width: text.length * characterWidth + 2, height: lineHeight };
      const box = candidatePoints(message, lanes)
        .map((point) => ({ ...point, ...size }))
        .find(isFree);
      if (box === undefined) continue;
      takenBoxes.push(box);
      return [{ message, text, box }];
    }
    return [];
  });
}

/** Where the middle of an arrow's label may go, the best place first. `lanes` has their x coordinates. */
function candidatePoints(
  { x1, y1, x2, y2 }: LineSegment,
  lanes: readonly number[],
): readonly Pick<Box, "x" | "y">[] {
  // A wide label fits only midway between two lanes. Like `labelPositions`, these are shares of the arrow's
  // length.
  const midways = lanes.slice(1).map((x, index) => (lanes[index]! + x) / 2);
  const between = midways.map((x) => (x - x1) / (x2 - x1)).filter((share) => share > 0 && share < 1);
  return [...between.toReversed(), ...labelPositions].flatMap((share) =>
    offsetsY.map((offset) => ({ x: x1 + (x2 - x1) * share, y: y1 + (y2 - y1) * share + offset })),
  );
}

/** True if a box is within the left, right and top edges of the diagram. */
function isInside({ x, y, width, height }: Box, diagramWidth: number): boolean {
  return x > width / 2 && x + width / 2 < diagramWidth && y > height / 2;
}

function areApart(a: Box, b: Box): boolean {
  return 2 * Math.abs(a.x - b.x) >= a.width + b.width || 2 * Math.abs(a.y - b.y) >= a.height + b.height;
}

/** "PROPOSAL 1:2", then "PROPOSAL". A bundle says how many more it has: "DIFF +3". */
function textsOf({ text, count }: LabelledArrow): readonly string[] {
  const [, type = "", zxid] = /^([^\s,(;]{0,24})( \d+:\d+)?/.exec(text) ?? [];
  if (count > 1) return [`${type} +${count - 1}`];
  return zxid === undefined ? [type] : [type + zxid, type];
}
