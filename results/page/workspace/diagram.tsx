import type { ComponentChild } from "preact";
import type { MessageArrow } from "../../../checkers/models/index.ts";
import type { PicturePart } from "../../../model/index.ts";
import type { Storyboard } from "../../election/index.ts";
import { mentions, visible } from "../common/text.tsx";
import "./diagram.css";
import { placeLabels, type LineSegment } from "./labels.ts";
import { capital, type DiagramRow } from "./path.ts";

/** Where the diagram and its rows are, in pixels. */
export interface Geometry {
  readonly width: number;
  /** The top of each row, and then the bottom of the last one. */
  readonly tops: readonly number[];
}

// Sizes in pixels.
const radius = 9;
/** An arrow ends this far before the middle of its event's dot. */
const dotGap = 7;
/** A message that never arrives points this far down. */
const inFlightDrop = 40;
/** One step may deliver a message and send the reply. The reply leaves a little lower. */
const replyDrop = 5;

/** How much of the way to its receiver an arrow covers if it does not arrive. */
const drawnShares = { waiting: 0.62, lost: 0.72 };

interface DiagramProps {
  readonly board: Storyboard;
  readonly rows: readonly DiagramRow[];
  readonly step: number;
  readonly geometry: Geometry;
}

/**
 * The space-time diagram (Lamport 1978): a lane for each actor, time from top to bottom, messages as arrows.
 * A lane has the colour of its role, and shows each new epoch. What comes after the chosen step is pale.
 */
export function Diagram(props: DiagramProps): ComponentChild {
  const layer = { ...props, layout: layOut(props) };
  return (
    <svg
      class="space-time"
      xmlns="http://www.w3.org/2000/svg"
      width={props.geometry.width}
      height={layer.layout.height}
      role="img"
      aria-label="Space-time diagram. The list of steps says the same in words."
    >
      {arrowhead}
      <Lanes {...layer} />
      <Arrows {...layer} />
      <Events {...layer} />
      <Epochs {...layer} />
      <Culprits {...layer} />
      <Labels {...layer} />
    </svg>
  );
}

/**
 * Computes the position of everything in the diagram:
 *
 * - `x(lane)` and `y(step)` are the coordinates of a lane and of a step's row.
 * - `partAt(step, lane)` is the lane's box in the picture after that step. It has the lane's role and epoch.
 * - `events` has the dot of each step, and `epochs` the badge of each step that changes a lane's epoch.
 * - `messages` has the arrows, and `labels` has their texts, where there is space.
 */
function layOut({ board: { lanes, arrows, frames }, rows, geometry: { width, tops } }: DiagramProps) {
  const pictures = frames.map(({ picture }) => picture);
  // Frame 0 is the initial state, and frame n follows step n. So `steps` and `events` have step n at n - 1.
  const steps = frames.slice(1);
  const laneWidth = width / Math.max(1, lanes.length);
  const height = tops.at(-1) ?? 0;
  const x = (lane: string): number => laneWidth * (Math.max(0, lanes.indexOf(lane)) + 0.5);
  // Remarks and gaps have rows too, so a step's number is not the index of its row.
  const middles = new Map<number, number>();
  for (const [index, row] of rows.entries())
    if ("step" in row) middles.set(row.step, (tops[index]! + tops[index + 1]!) / 2);
  // The step after the last one has no row. It lies at the bottom edge, where the lanes end.
  const y = (wanted: number): number => middles.get(wanted) ?? height;

  const partAt = (at: number, lane: string): PicturePart | undefined =>
    pictures[at]?.find(({ name }) => name === lane);
  const epochs = pictures.flatMap((_, at) =>
    lanes.flatMap((lane) => {
      const part = partAt(at, lane);
      const isNew = part?.epoch !== undefined && part.epoch !== (partAt(at - 1, lane)?.epoch ?? 0);
      return isNew ? [{ at, part, x: x(lane), y: y(at) }] : [];
    }),
  );

  const events = steps.map(({ lane }, index) => ({ x: x(lane), y: y(index + 1) }));
  const messages = bundleArrows(arrows).map((arrow, at, all) => {
    const isCaused = all
      .slice(0, at)
      .some(({ to, sent, taken }) => to === arrow.from && sent === arrow.sent && taken === sent);
    return { ...arrow, ...segmentOf(arrow, isCaused ? replyDrop : 0, x, y, height) };
  });
  const labels = placeLabels(messages, [...events, ...epochs], lanes.map(x), width);
  return { height, x, y, partAt, epochs, events, messages, labels };
}

interface LayerProps extends DiagramProps {
  readonly layout: ReturnType<typeof layOut>;
}

/** The CSS class of an element that belongs to `step`. */
function timeClass(selectedStep: number, step: number): string {
  if (step === selectedStep) return "now";
  return step > selectedStep ? "later" : "";
}

const arrowhead = (
  <defs>
    <marker
      id="tip"
      viewBox="0 0 8 8"
      refX="7"
      refY="4"
      markerWidth="8"
      markerHeight="8"
      markerUnits="userSpaceOnUse"
      orient="auto"
    >
      <path d="M0 0.5 L8 4 L0 7.5 z" fill="context-stroke" />
    </marker>
  </defs>
);

/**
 * Each lane is one line for each frame, from its step to the next, so that its colour can follow its role.
 */
function Lanes({ board: { lanes, frames }, layout: { x, y, partAt }, step }: LayerProps): ComponentChild {
  return lanes.flatMap((lane) =>
    frames.map((_, index) => (
      <line
        key={`${lane} ${index}`}
        class={`lane tone-${partAt(index, lane)?.tone ?? "none"} ${index > step ? "later" : ""}`}
        x1={x(lane)}
        x2={x(lane)}
        y1={index === 0 ? 0 : y(index)}
        y2={y(index + 1) + 0.5}
      />
    )),
  );
}

const titleEndings = { waiting: ", still in flight at the end", lost: ", lost", received: "" };

/** An arrow is highlighted in the step that sends it, and in the step that takes it. */
function Arrows({ board: { marked }, layout: { messages }, step }: LayerProps): ComponentChild {
  return messages.map(({ x1, y1, x2, y2, kind, sent, taken, text }, index) => (
    <g
      key={index}
      class={`message ${kind} ${taken === step ? "now" : timeClass(step, sent)} ${mentions(text, marked) ? "marked" : ""}`}
    >
      <title>{visible(capital(text)) + titleEndings[kind]}</title>
      <line x1={x1} y1={y1} x2={x2} y2={y2} {...(kind === "lost" ? {} : { "marker-end": "url(#tip)" })} />
      {kind === "lost" ? <path class="cut" d={cross(x2, y2, 4)} /> : null}
    </g>
  ));
}

/** A dot for each step. A step that cuts the connection between two lanes is a broken line between them. */
function Events({ board: { frames, cuts = [] }, layout: { x, events }, step }: LayerProps): ComponentChild {
  return frames.slice(1).map(({ isFault, title }, index) => {
    const { x: cx, y: cy } = events[index]!;
    const cut = cuts.find((each) => each.step === index + 1);
    return (
      <g key={index} class={`event ${timeClass(step, index + 1)}`}>
        <title>{`${index + 1}. ${title}`}</title>
        {cut !== undefined ? (
          <path class="cut link" d={brokenLink(x(cut.from), x(cut.to), cy)} />
        ) : (
          <EventDot cx={cx} cy={cy} isFault={isFault} />
        )}
      </g>
    );
  });
}

function EventDot({
  cx,
  cy,
  isFault,
}: {
  readonly cx: number;
  readonly cy: number;
  readonly isFault: boolean;
}): ComponentChild {
  return isFault ? (
    <>
      <circle class="fault" cx={cx} cy={cy} r={radius} />
      <path class="fault" d={cross(cx, cy, 3.5)} />
    </>
  ) : (
    <circle cx={cx} cy={cy} r="4.5" />
  );
}

function Epochs({ layout: { epochs }, step }: LayerProps): ComponentChild {
  return epochs.map(({ at, part, x: cx, y: cy }) => (
    <g key={`${part.name} ${at}`} class={`epoch tone-${part.tone ?? "none"} ${timeClass(step, at)}`}>
      <title>{`${part.name}: epoch ${part.epoch}`}</title>
      <circle cx={cx} cy={cy} r={radius + 1} />
      <text x={cx} y={cy + 4}>
        {part.epoch}
      </text>
    </g>
  ));
}

/** A ring at the step of the violation, on each lane that it is about. */
function Culprits({
  board: { lanes, marked, frames, violatedAt },
  layout: { x, y },
  step,
}: LayerProps): ComponentChild {
  const at = violatedAt ?? frames.length - 1;
  return lanes
    .filter((lane) => marked.includes(lane))
    .map((lane) => (
      <circle key={lane} class={`culprit ${timeClass(step, at)}`} cx={x(lane)} cy={y(at)} r={radius + 5} />
    ));
}

function Labels({ board: { marked }, layout: { labels }, step }: LayerProps): ComponentChild {
  return labels.map(({ message, text, box }, index) => (
    <g key={index} class={`label ${timeClass(step, message.sent)} ${mentions(text, marked) ? "marked" : ""}`}>
      <rect
        x={box.x - box.width / 2}
        y={box.y - box.height / 2}
        width={box.width}
        height={box.height}
        rx="3"
      />
      <text x={box.x} y={box.y + 4}>
        {visible(text)}
      </text>
    </g>
  ));
}

type Bundle = MessageArrow & { readonly count: number };

/** Messages that take the same way at the same time are one arrow. */
function bundleArrows(arrows: readonly MessageArrow[]): readonly Bundle[] {
  const groups = Map.groupBy(arrows, ({ from, to, sent, taken, lost }) =>
    JSON.stringify([from, to, sent, taken, lost]),
  );
  return [...groups.values()].map((sameArrows) => ({
    ...sameArrows[0]!,
    text: sameArrows.map(({ text }) => text).join("; "),
    count: sameArrows.length,
  }));
}

type Fate = "waiting" | "lost" | "received";

function fateOf(taken: MessageArrow["taken"], lost: boolean): Fate {
  if (taken === null) return "waiting";
  return lost ? "lost" : "received";
}

/**
 * A message that is lost or still in flight ends on its way. One that arrives ends before the event's dot.
 * `sent` and `taken` are steps; `taken` is null if the message is still in flight at the end.
 */
function segmentOf(
  { from, to, sent, taken, lost }: MessageArrow,
  drop: number,
  x: (lane: string) => number,
  y: (step: number) => number,
  height: number,
): LineSegment & { readonly kind: Fate } {
  const x1 = x(from);
  const y1 = y(sent) + drop;
  const dx = x(to) - x1;
  const dy = (taken === null ? Math.min(height, y1 + inFlightDrop) : Math.max(y1, y(taken))) - y1;
  const kind = fateOf(taken, lost);
  // The minimum keeps a very short arrow from pointing backwards, and avoids a division by 0.
  const length = Math.max(dotGap, Math.hypot(dx, dy));
  const part = kind === "received" ? 1 - dotGap / length : drawnShares[kind];
  return { x1, y1, x2: x1 + dx * part, y2: y1 + dy * part, kind };
}

function cross(x: number, y: number, size: number): string {
  return `M${x - size} ${y - size} L${x + size} ${y + size} M${x + size} ${y - size} L${x - size} ${y + size}`;
}

/**
 * A line between two lanes with a gap and two slashes. The gap is beside the first lane, so it never falls on
 * a third lane.
 */
function brokenLink(x1: number, x2: number, y: number): string {
  const side = Math.sign(x2 - x1);
  const near = x1 + 14 * side;
  const far = x1 + 22 * side;
  return `M${x1} ${y} H${near} m-3 7 l6 -14 M${x2} ${y} H${far} m-3 7 l6 -14`;
}
